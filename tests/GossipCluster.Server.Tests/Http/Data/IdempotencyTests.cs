namespace GossipCluster.Node.Tests.Http.Data;

public class IdempotencyTests(MemoryNode node) : IdempotencyContract(node), IClassFixture<MemoryNode>;

/// <summary>The header Idempotency-Key: a write takes effect once, however often it is sent.</summary>
public abstract class IdempotencyContract(IHttpNode node)
{
    private const string Header = "Idempotency-Key";

    [Fact]
    public async Task A_repeated_write_counts_once()
    {
        var path = node.PathOf("counters", node.NewKey());
        var id = Guid.CreateVersion7().ToString();

        foreach (var key in (string[])[id, id, $"\"{id}\"", Guid.CreateVersion7().ToString()])
        {
            Assert.Equal(204, (await node.PostAsync(path, """{"increment":5}""", (Header, key))).Status);
        }

        Assert.Equal("""{"type":"counter","value":10}""", (await node.GetAsync(path)).Body);
    }

    [Fact]
    public async Task A_key_that_comes_again_with_another_amount_is_refused()
    {
        var (path, id) = (node.PathOf("counters", node.NewKey()) + "?w=all", (Header, Guid.CreateVersion7().ToString()));
        Assert.Equal(204, (await node.PostAsync(path, "1", id)).Status);

        var reused = await node.PostAsync(path, "100", id);

        Assert.Equal("422 The idempotency key was used for another write. Nothing was changed. Use a new key.\n", reused.ToString());
    }

    [Fact]
    public async Task A_repeated_remove_succeeds_again()
    {
        var path = node.PathOf("sets", node.NewKey());
        var id = Guid.CreateVersion7().ToString();
        await node.PostAsync(path, """{"add_all":["a","b"]}""");

        Assert.Equal(204, (await node.PostAsync(path, """{"remove":"a"}""", (Header, id))).Status);
        Assert.Equal(204, (await node.PostAsync(path, """{"remove":"a"}""", (Header, id))).Status);
        Assert.Equal(412, (await node.PostAsync(path, """{"remove":"a"}""")).Status);
    }

    [Fact]
    public async Task A_repeated_create_makes_one_key()
    {
        var id = Guid.CreateVersion7().ToString();

        var first = await node.PostAsync("/types/counters/buckets/b/datatypes", "1", (Header, id));
        var second = await node.PostAsync("/types/counters/buckets/b/datatypes", "1", (Header, id));

        Assert.Equal((201, first.Header("Location")), (second.Status, second.Header("Location")));
    }

    [Fact]
    public async Task Each_operation_of_a_batch_has_its_own_key()
    {
        var (key, id) = (node.NewKey(), Guid.CreateVersion7());
        var batch = $$$"""{"operations":[{"type":"counters","bucket":"b","key":"{{{key}}}","op":2,"idempotency_key":"{{{id}}}"},{"type":"counters","bucket":"b","key":"{{{key}}}","op":1,"idempotency_key":"x"}]}""";

        await node.PostAsync("/batch", batch);
        var reply = await node.PostAsync("/batch", batch);

        Assert.Contains("\"status\":400", reply.Body, StringComparison.Ordinal);
        Assert.Equal(400, (await node.PostAsync("/batch", batch, (Header, Guid.CreateVersion7().ToString()))).Status);
        Assert.Equal("""{"type":"counter","value":2}""", (await node.GetAsync(node.PathOf("counters", key))).Body);
    }

    [Theory]
    [InlineData("x", "UUID of version 7")]
    [InlineData("f47ac10b-58cc-4372-a567-0e02b2c3d479", "UUID of version 7")]
    [InlineData("0190163d-8694-739b-aea5-966c26f8ad91", "older than 300 seconds")]
    [InlineData("ffffffff-ffff-7fff-bfff-ffffffffffff", "from the future")]
    public async Task A_key_that_cannot_work_is_refused(string id, string reason)
    {
        var path = node.PathOf("counters", node.NewKey());

        var reply = await node.PostAsync(path, "1", (Header, id));

        Assert.Equal(400, reply.Status);
        Assert.Contains(reason, reply.Body, StringComparison.Ordinal);
        Assert.Equal(404, (await node.GetAsync(path)).Status);
    }
}
