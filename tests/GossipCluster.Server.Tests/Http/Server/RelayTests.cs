using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Http.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>A node that is not ready forwards requests to another member.</summary>
public sealed class RelayTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly MemoryNode _starting = new(MemoryNode.Options with { TimeoutDefault = Patience }) { Replace = WaitForMembers };
    private readonly MemoryNode _other = new(MemoryNode.Options with { TimeoutDefault = Patience });

    public async ValueTask InitializeAsync()
    {
        await _starting.InitializeAsync();
        await _other.InitializeAsync();
        _starting.Store.Status = StatusOf("a", isReady: true);
        _starting.Members.Update();
        _starting.Store.Status = StatusOf("a", isReady: false);
    }

    public async ValueTask DisposeAsync()
    {
        await _starting.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("a%2Fb%20%C3%BC")]
    [InlineData("..")]
    [InlineData("%252e")]
    public async Task Data_requests_are_forwarded_to_another_member_with_unchanged_names(string key)
    {
        var path = $"/types/sets/buckets/relay/datatypes/{key}";

        var write = await _starting.TargetAsync("POST", path, """{"add":"milk"}""");
        var read = await _starting.TargetAsync("GET", path);

        Assert.Equal(204, write.Status);
        Assert.Equal(200, read.Status);
        Assert.Contains("milk", read.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await _other.TargetAsync("GET", path)).Status);
        Assert.NotEqual(200, (await _starting.GetAsync("/health/ready")).Status);
    }

    [Fact]
    public async Task A_batch_is_forwarded_too()
    {
        var batch = await _starting.PostAsync("/batch", """{"operations":[{"type":"counters","bucket":"relay","key":"batch","op":{"increment":2}}]}""");

        Assert.Equal(200, batch.Status);
        Assert.Equal(200, (await _other.GetAsync("/types/counters/buckets/relay/datatypes/batch")).Status);
    }

    [Fact]
    public async Task If_no_member_is_ready_the_response_is_503_and_says_what_the_node_is_doing()
    {
        _other.Store.Status = StatusOf("b", isReady: false);

        var reply = await _starting.GetAsync("/types/of-my-own/buckets/b/datatypes/k");

        Assert.Equal((503, "Reading the log.\n"), (reply.Status, reply.Body));
    }

    [Fact]
    public async Task Pages_of_the_starting_node_can_write()
    {
        var reply = await _starting.PostAsync(_starting.PathOf("counters"), "1", ("Origin", _starting.Address.GetLeftPart(UriPartial.Authority)));

        Assert.Equal(204, reply.Status);
    }

    [Fact]
    public async Task If_the_other_member_does_not_answer_the_request_times_out_and_may_have_been_applied()
    {
        var never = new TaskCompletionSource();
        _other.Store.OnWrite = _ =>
        {
            never.Task.Wait(TestContext.Current.CancellationToken);
            return new WriteReply.Unsatisfied("Too late.");
        };

        var reply = await _starting.PostAsync(_starting.PathOf("counters") + "?timeout=100", "1", ("Accept", "application/json, application/problem+json"));

        never.SetResult();
        Assert.Equal(503, reply.Status);
        Assert.Contains("\"relay-failed\"", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_forwarded_request_is_not_forwarded_again()
    {
        var reply = await _starting.GetAsync(_starting.PathOf("sets"), (RelayMiddleware.Header, "c"));

        Assert.Equal(503, reply.Status);
    }

    /// <summary>On a busy machine, the other node can need longer than a relay waits for a connection or for a health check.</summary>
    private static void WaitForMembers(IServiceCollection services)
    {
        services.AddSingleton(_ => new RelayClient(connectTimeout: Patience));
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ReadyMembers>(provider, new FakeTimeProvider()));
    }

    private NodeStatus StatusOf(string name, bool isReady) => new(
        name, RingKnown: isReady, Recovered: isReady, isReady ? string.Empty : "Reading the log.",
        [new MemberStatus("a", true, _starting.Address.ToString(), null), new MemberStatus("b", true, _other.Address.ToString(), null)]);
}
