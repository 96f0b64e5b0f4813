namespace GossipCluster.Commands.Tests.Top;

public sealed class TopCommandTests
{
    private readonly ScriptedCluster _cluster = new(new ScriptedNode(1));

    [Fact]
    public async Task A_name_cannot_command_the_terminal_and_a_missing_node_is_named()
    {
        const string answer = """{"silent":["n3"],"big_keys":[{"type":"t","bucket":"b","key":"\u001b[2J\n","partition":7,"bytes":2048}]}""";
        _cluster.Answers["/cluster/top"] = () => new HttpResponseMessage { Content = new StringContent(answer) };

        var (code, output) = await _cluster.RunAsync("health top", ("VIEW", "big"));

        Assert.Equal(ExitCode.WithFailures, code);
        Assert.Equal(
            ["Big keys (one copy):", @"2 KiB 7 t/b/\u001b[2J\u000a", "The figures of n3 are missing. To see why: gossip doctor"],
            output.Split('\n'));
    }

    [Fact]
    public async Task A_slow_disk_shows_although_no_request_was_slow()
    {
        const string answer = """{"slow_ms":100,"disks":[{"node":"n2","write_ms":200.4},{"node":"n1","write_ms":1.5}]}""";
        _cluster.Answers["/cluster/top"] = () => new HttpResponseMessage { Content = new StringContent(answer) };

        var (_, output) = await _cluster.RunAsync("health top", ("VIEW", "slow"));

        Assert.Equal("Slow requests (100 ms or more): none.\nA write to disk takes (slowest node first): n2 200 ms, n1 1.5 ms", output);
    }

    [Theory]
    [InlineData("0", ExitCode.Usage, "--limit must be 1 to 1000")]
    [InlineData("5", ExitCode.Failed, "Ask a node of version 0.5 or later")]
    public async Task A_wrong_limit_and_an_old_node_get_clear_errors(string limit, int exitCode, string sentence)
    {
        var (code, output) = await _cluster.RunAsync("health top", ("--limit", limit));

        Assert.Equal(exitCode, code);
        Assert.Contains(sentence, output, StringComparison.Ordinal);
    }
}
