namespace GossipCluster.Extensions.Tests.Devices;

[Slow]
public sealed class OfflineStepSetTests : EndpointTest
{
    private const string Stored = """{"l":[{"id":7,"t":["a/b"]}]}""";

    private readonly List<string> _seen = [];

    [Theory]
    [InlineData("""{"set":{"/l/\u007e={\"id\":7}/n":2}}""", """Set k/l/*/n 2 at {"id":7}""")]
    [InlineData("""{"remove":["/l/~={}#1/t/~=\"a~1b\""],"expect_present":["/l"]}""", "Remove k/l/*/t/*  at {} a/b")]
    [InlineData("""{"increment":{"/n":1.50}}""", "Increment k/n 1.50 at ")]
    [InlineData("""{"replace":{"/box":{}}}""", "Set k/box {} at ")]
    [InlineData("""{"replace":{"":{}}}""", "Replace k {} at ")]
    [InlineData("""{"arrange":{"/l":[{"insert":1},{"move":"~={}"},{"insert":2}]}}""", "Move k/l/*  at {}; Insert k/l [1,2] at ")]
    public async Task An_extended_step_passes_only_rules_that_know_it(string op, string steps)
    {
        await MapAsync();
        await AskNodeAsync("PUT", "documents/k", Stored);
        var extended = OfflineAccess.Write.Refusing(OfflineStepSet.Extended, Record);

        // Without a rule the node gets the step, as it does from an endpoint of 0.5.
        Assert.Equal(["bad-operation"], (await UploadAsync("ann", op, isDeclared: false)).Outcomes);
        Access = extended.Refusing(Record).Refusing(OfflineStepSet.Extended, Record);
        Assert.Equal("400 bad-sync", (await UploadAsync("bob", op, isDeclared: true)).Summary);
        Assert.Equal(["bad-operation"], (await UploadAsync("bob", op, isDeclared: false)).Outcomes);
        Assert.Equal(Stored, await AskNodeAsync("GET", "documents/k"));

        Access = extended;
        Assert.Equal(["applied"], (await UploadAsync("eve", op, isDeclared: true)).Outcomes);
        Assert.Equal([steps], _seen);
    }

    [Theory]
    [InlineData("""{"remove":["/l/~={"]}""")]
    [InlineData("""{"remove":["/l/~=1#0"]}""")]
    [InlineData("""{"remove":["/l/~={\"id\":1,\"id\":7}"]}""")]
    [InlineData("""{"remove":["/l/~=\"\\ud800\""]}""")]
    [InlineData("""{"arrange":{"/l":[{"move":"id"}]}}""")]
    [InlineData("""{"arrange":{"/l":[{"move":"~=1","insert":1}]}}""")]
    [InlineData("""{"arrange":{"/l":[{"insert":1,"instead":"~={}"}]}}""")]
    [InlineData("""{"increment":{"/n":1e999999999}}""")]
    [InlineData("""{"increment":{"/n":99.0000000000000000000000000001}}""")]
    public async Task A_malformed_extended_step_reaches_no_rule(string op)
    {
        await MapAsync();
        Access = OfflineAccess.Write.Refusing(OfflineStepSet.Extended, Record);

        Assert.Equal(["bad-operation"], (await UploadAsync("ann", op, isDeclared: true)).Outcomes);
        Assert.Empty(_seen);
    }

    private async Task<Reply> UploadAsync(string user, string op, bool isDeclared)
    {
        var upload = Upload(await RegisterAsync(user), $$"""[{"key":"k","op":{{op}}}]""");
        return await SyncAsync(isDeclared ? upload.Insert(1, "\"extended\":true,") : upload, user);
    }

    private string? Record(OfflineChange change)
    {
        _seen.Add(string.Join("; ", change.Steps.Select(step => $"{step} {step.Value} at {string.Join(' ', step.Matches)}")));
        return null;
    }
}
