using System.Net;

namespace GossipCluster.Commands.Tests;

/// <summary>Exit code 0 means that the user got what they asked for.</summary>
public sealed class ExitCodeTests
{
    private const string RunningAudit = """{"partitions":[{"running":true}]}""";

    private readonly ScriptedCluster _cluster = new(new(1), new(2), new(3));

    [Theory]
    [InlineData("2", ExitCode.WithFailures)]
    [InlineData("3", ExitCode.Done)]
    public async Task A_token_is_revoked_only_when_all_nodes_refuse_it(string nodes, int expected)
    {
        Answer("/cluster/tokens", """{"tokens":[{"id":"a"}]}""");
        _cluster.Answers["/cluster/tokens/a"] = () => new(HttpStatusCode.OK) { Headers = { { "GossipCluster-Nodes", nodes } } };

        Assert.Equal(expected, (await _cluster.RunAsync("token revoke", ("ID", "a"))).Code);
    }

    [Fact]
    public async Task An_audit_that_outlasts_its_wait_is_no_success()
    {
        Answer("/cluster/audit", RunningAudit);

        Assert.Equal(ExitCode.Done, (await _cluster.RunAsync("audit")).Code);
        Assert.Equal(ExitCode.NotYet, (await _cluster.RunAsync("audit", ("--wait", "true"))).Code);
        Assert.Equal(ExitCode.Usage, (await _cluster.RunAsync("audit", ("--wait", "true"), ("--status", "true"))).Code);
    }

    [Fact]
    public async Task A_doctor_that_could_not_check_the_data_does_not_vouch_for_it()
    {
        Answer("/cluster/audit", RunningAudit);

        Assert.Equal(ExitCode.Done, (await _cluster.RunAsync("doctor", ("--quick", "true"))).Code);
        Assert.Equal(ExitCode.NotYet, (await _cluster.RunAsync("doctor")).Code);
        Assert.Equal(ExitCode.NotYet, (await _cluster.RunAsync("doctor", ("--quick", "true"), ("--audit", "true"))).Code);
    }

    [Fact]
    public async Task A_doctor_that_may_only_observe_says_so_and_still_serves_monitoring()
    {
        Answer("/cluster/invariants", "Forbidden.", HttpStatusCode.Forbidden);

        var (code, output) = await _cluster.RunAsync("doctor");

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains("needs a token with the permission admin", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_join_is_not_complete_while_the_node_is_unreachable()
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3) { Reachable = false });

        var (code, output) = await cluster.RunAsync("cluster join", ("NAME", "n3"), ("--timeout", "1ms"));

        Assert.Equal(ExitCode.NotYet, code);
        Assert.EndsWith("n3 is unreachable, so it does not get its data. Start it.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_type_is_not_created_with_one_of_two_data_types() => Assert.Equal(
        ExitCode.Usage,
        (await _cluster.RunAsync("types create", ("NAME", "t"), ("DATATYPE", "set"), ("PROPERTY=VALUE", "datatype=map"))).Code);

    private void Answer(string path, string body, HttpStatusCode status = HttpStatusCode.OK) =>
        _cluster.Answers[path] = () => new HttpResponseMessage(status) { Content = new StringContent(body) };
}
