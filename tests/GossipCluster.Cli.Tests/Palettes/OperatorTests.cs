using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Palettes;

[Collection(OperatedClusterTests.Name)]
public sealed class OperatorTests(OperatedCluster cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_operator_sees_the_actor_system_its_actors_and_the_leader()
    {
        Assert.Contains($"address: akka.tcp://gossip-cluster@{cluster.Nodes[0].Remote}", await cluster.RunAsync(ExitCode.Done, "actor", "system"), StringComparison.Ordinal);
        Assert.Equal(cluster.Nodes[0].ProcessId, (await cluster.JsonAsync("actor", "system")).GetProperty("process").GetInt32());

        var actors = (await cluster.RunAsync(ExitCode.Done, "actor", "hierarchy", "-s", "/user/gossip", "-d", "1")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal("/user/gossip", actors[0]);
        Assert.Contains("/user/gossip/links", actors);
        Assert.Contains("/user/gossip/pairwise-sync", actors);
        Assert.Contains("/user/gossip/hinted-handoff", actors);
        Assert.DoesNotContain("/user/gossip/metadata/replicator-bridge", actors);
        Assert.StartsWith("Not listed: ", actors[^1], StringComparison.Ordinal);
        Assert.Contains((await cluster.JsonAsync("actor", "hierarchy")).GetProperty("actors").EnumerateArray(), actor => actor.GetString() == "/user/gossip/metadata/replicator-bridge");
        Assert.Contains("There is no actor '/nobody'", await cluster.RunAsync(ExitCode.Failed, "actor", "hierarchy", "--start", "/nobody"), StringComparison.Ordinal);

        var leader = (await cluster.RunAsync(ExitCode.Done, "cluster", "leader")).Trim();
        Assert.Contains(cluster.Nodes, node => leader == $"akka.tcp://gossip-cluster@{node.Remote}");
        Assert.Equal(leader, (await cluster.JsonAsync("cluster", "leader")).GetProperty("leader").GetString());
        Assert.Contains("Count: 3 nodes", await cluster.RunAsync(ExitCode.Done, "cluster", "show", "--akka"), StringComparison.Ordinal);

        Assert.Matches(new Regex("\nn1 .*\nn2 .*\nn3 ", RegexOptions.None, TimeSpan.FromSeconds(1)), (await cluster.RunAsync(ExitCode.Done, "audit", "--all", "--wait")).ReplaceLineEndings("\n"));
        Assert.Equal("n1", (await cluster.JsonAsync("audit", "--status")).GetProperty("nodes")[0].GetProperty("node").GetString());
    }

    [Fact]
    public async Task Dead_and_hanging_nodes_can_be_downed_and_return_and_the_tail_shows_it()
    {
        LongTests.Require();
        var dead = cluster.Nodes[2];
        Assert.Contains("'n3' is reachable", await cluster.RunAsync(ExitCode.Failed, "cluster", "down", "n3"), StringComparison.Ordinal);
        Assert.Contains("nothing was done", await cluster.RunAsync(ExitCode.Done, "cluster", "down-unreachable"), StringComparison.Ordinal);
        Assert.Contains("Akka.Cluster has no member 'nobody'", await cluster.RunAsync(ExitCode.Failed, "cluster", "down", "nobody"), StringComparison.Ordinal);
        using var tail = new GossipProcess([cluster.First, "cluster", "tail"]);
        await HearAsync(tail, "leader-changed");

        await dead.KillAsync();
        var version = typeof(GossipCommand).Assembly.GetName().Version!.ToString(3);
        Assert.EndsWith(
            $"| member-unreachable | akka.tcp://gossip-cluster@{dead.Remote} | [node:n3] | up | unreachable | {version}",
            await HearAsync(tail, "member-unreachable"),
            StringComparison.Ordinal);
        var downed = await cluster.JsonAsync("cluster", "down", "n3");
        Assert.Equal("n3", Assert.Single(downed.GetProperty("members").EnumerateArray()).GetProperty("node").GetString());
        await HearAsync(tail, "member-removed");

        // The ring still has three members, and one of them is away.
        var shown = await cluster.RunAsync(ExitCode.Done, "cluster", "show");
        Assert.Contains("| [node:n3] | absent | unreachable |", shown, StringComparison.Ordinal);
        Assert.Contains("Count: 3 nodes", shown, StringComparison.Ordinal);
        await dead.RestartAsync();
        await cluster.WaitWholeAsync();

        // Downing a node that only hung excludes it from the cluster. When the node resumes, it rejoins by itself.
        await dead.PauseAsync();
        await HearAsync(tail, "member-unreachable");
        Assert.Contains("The ring and the data do not change", await cluster.RunAsync(ExitCode.Done, "cluster", "down-unreachable"), StringComparison.Ordinal);
        await HearAsync(tail, "member-removed");
        await dead.ResumeAsync();
        await cluster.WaitWholeAsync();
        await cluster.Nodes.WaitRingCompleteAsync(Patience, Cancel);
    }

    [Fact]
    public async Task A_script_stops_at_the_first_command_that_fails()
    {
        using var gossip = new GossipProcess([cluster.First]);
        await gossip.InputAsync("# who leads\n\ncluster leader\nnode nowhere\ncluster show\n");

        var ended = await gossip.EndAsync(Cancel);

        Assert.Equal(ExitCode.Usage, ended.Code);
        Assert.StartsWith("akka.tcp://", ended.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Count", ended.Output, StringComparison.Ordinal);
        Assert.Contains("'nowhere' is not an address", ended.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_can_be_operated_with_curl_alone()
    {
        using var list = JsonDocument.Parse(await cluster.GetAsync("/commands"));
        Assert.Equal(Commands.Catalog.Palettes.All.Select(palette => palette.Name), list.RootElement.GetProperty("palettes").EnumerateArray().Select(palette => palette.GetProperty("name").GetString()));

        var (status, text) = await cluster.PostAsync("/commands/cluster/show");
        Assert.Equal(200, status);
        Assert.EndsWith("Count: 3 nodes\n# exit 0\n", text, StringComparison.Ordinal);
        Assert.EndsWith("{\"exit\":0}\n", (await cluster.PostAsync("/commands/actor/hierarchy", """{"arguments":{"--depth":1,"start":"/user"}}""", "application/json")).Body, StringComparison.Ordinal);

        // A command that fails reports this in its last lines. An invalid request does not start a command.
        Assert.Matches(new Regex("^# No node with this name.*\n# exit 1\n$", RegexOptions.None, TimeSpan.FromSeconds(1)), (await cluster.PostAsync("/commands/cluster/join", """{"arguments":{"NAME":"nobody"}}""")).Body);
        Assert.Equal((400, "There is no argument 'deep'. NAME is missing.\n"), await cluster.PostAsync("/commands/cluster/join", """{"arguments":{"deep":true}}"""));
        Assert.Equal(400, (await cluster.PostAsync("/commands/cluster/join", """["a"]""")).Status);
        Assert.Equal(400, (await cluster.PostAsync("/commands/cluster/join", "{")).Status);
        Assert.Equal(404, (await cluster.PostAsync("/commands/cluster/dance")).Status);
    }

    [Fact]
    public async Task The_number_of_running_commands_is_limited_and_each_ends_when_its_client_disconnects()
    {
        // One client can use half of the 16 places.
        var watching = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => cluster.OpenAsync("/commands/cluster/tail")));
        Assert.All(watching, answer => Assert.Equal(200, (int)answer.StatusCode));
        Assert.Equal(429, (await cluster.PostAsync("/commands/cluster/leader")).Status);

        foreach (var answer in watching) answer.Dispose();

        await Eventually.EqualAsync(200, async _ => (await cluster.PostAsync("/commands/cluster/leader")).Status, TimeSpan.FromSeconds(30), Cancel);
        await Eventually.TrueAsync(
            async _ => (await cluster.PostAsync("/commands/actor/hierarchy", """{"arguments":{"--start":"/user","--depth":1}}""")).Body is var actors && actors.Contains("/user/$", StringComparison.Ordinal) ? actors : null,
            TimeSpan.FromSeconds(30),
            Cancel);
    }

    private static async Task<string> HearAsync(GossipProcess tail, string what)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(Patience);
        while (await tail.LineAsync(patience.Token) is { } line)
        {
            if (line.Contains($"| {what} |", StringComparison.Ordinal)) return line;
        }

        throw new InvalidOperationException($"The tail ended before '{what}': {(await tail.EndAsync(Cancel)).Errors}");
    }
}
