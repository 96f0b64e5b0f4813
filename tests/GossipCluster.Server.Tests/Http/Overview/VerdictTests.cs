using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Node.Http.Cluster;
using GossipCluster.Node.Http.Overview;

namespace GossipCluster.Node.Tests.Http.Overview;

public sealed class VerdictTests
{
    private const string Served = "served: All reads and writes are served.";
    private static readonly string[] Names = ["n1", "n2", "n3", "n4", "n5"];

    [Fact]
    public void A_node_that_is_down_does_not_change_the_state() =>
        Assert.Equal(
            "served: n5 does not answer. All reads and writes are served.",
            Judge(Nodes(report => report.Node == "n5" ? null : report with { Reaches = Names[..4] })));

    [Fact]
    public void The_removal_that_the_majority_plans_is_announced_and_the_plans_of_a_minority_are_not()
    {
        var nodes = Nodes(report => report.Node == "n5"
            ? report with { Reaches = [], Removals = [.. Names[..4].Select(name => new PlannedRemoval(name, 0, "minority", "It stays."))] }
            : report with { Reaches = Names[..4], Removals = [new("n5", 5_000, null, "n5 goes in 5 s.")] });

        var statement = Assert.Single(VerdictOf(nodes).Statements, one => one.Id.StartsWith("removal", StringComparison.Ordinal));

        Assert.Equal(("removal-planned", "n5 goes in 5 s."), (statement.Id, statement.Text));
    }

    [Fact]
    public void A_node_that_others_reach_is_not_down() =>
        Assert.Equal("served: All reads and writes are served on the nodes that report. n5 is connected, but did not report over HTTP.", Judge(Nodes(report => report.Node == "n5" ? null : report)));

    [Fact]
    public void A_side_without_any_copy_of_some_keys_is_degraded() => Assert.Equal(
        "degraded: n4 and n5 are cut off from n1, n2 and n3. "
            + "Some keys may seem to be missing: n4 and n5 cannot reach any node that stores them. "
            + "n1, n2, n3 and 2 more refuse locks and other decisions for some keys.",
        Judge(Nodes(report => report with { Reaches = report.Node is "n4" or "n5" ? Names[3..] : Names[..3] })));

    [Fact]
    public void A_cut_comes_first_and_has_the_names_of_regions() => Assert.Equal(
        "degraded: Region us is cut off from region eu. Region us refuses locks and other decisions. "
            + "Other requests are served, unless they need another region.",
        Judge(CutRegions(failures: 0)));

    [Fact]
    public void A_region_that_is_cut_off_is_behind_as_a_whole()
    {
        var nodes = CutRegions(failures: 0).Select(node => node with { Behind = node.Region == "us" ? 7 : 0 });

        Assert.EndsWith(" Region us is up to 7 changes behind.", Judge([.. nodes]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_home_that_does_not_answer_is_named_as_a_region()
    {
        var nodes = CutRegions(failures: 0).Select(node => node.Region == "eu" ? node with { Report = null, Running = false } : node);

        Assert.Equal(
            "degraded: Region eu does not answer. Region us refuses locks and other decisions. "
                + "Other requests are served, unless they need another region.",
            Judge([.. nodes]));
    }

    [Theory]
    [InlineData(0, "at-risk")]
    [InlineData(4, "at-risk")]
    [InlineData(400, "failing")]
    public void A_few_refused_commands_do_not_change_the_colour_of_a_cut(int failures, string health) =>
        Assert.Equal(health, VerdictOf(CutRegions(failures)).Health);

    [Fact]
    public void Failures_from_before_a_heal_do_not_count() => Assert.Equal(
        Served, Judge(Nodes(report => report with { Traffic = [new(0) { WritesPerSecond = 9, ErrorsPerSecond = 9 }], RecentErrors = 0 })));

    [Fact]
    public void Primaries_that_cannot_vote_yet_refuse_locks() => Assert.StartsWith(
        "degraded: n1, n2, n3 and 2 more refuse locks and other decisions for some keys.",
        Judge(Nodes(report => report with { NonVoters = [new(3, 7)] })), StringComparison.Ordinal);

    [Fact]
    public void A_slow_disk_degrades_the_state() => Assert.Equal(
        "degraded: Writes to n2 are delayed by a slow disk.",
        Judge(Nodes(report => report with { SlowWriteMs = report.Node == "n2" ? 1500 : null })));

    [Fact]
    public void A_change_that_several_nodes_report_counts_once_and_the_speed_gives_the_time()
    {
        var nodes = NodeOverview.Compare(Lacking(1200), Lacking(1620), TimeSpan.FromSeconds(2));

        Assert.Equal($"{Served} n3 is 1,204 changes behind and will be equal in about 6 s.", Judge(nodes));
        Assert.Equal($"{Served} n3 is 1,204 changes behind.", Judge(NodeOverview.Compare(nodes, Lacking(1000), TimeSpan.FromSeconds(2))));

        static NodeOverview[] Lacking(long changes) => Nodes(report => report.Node == "n3" ? report : report with { Lags = [new("n3", 3, 0, changes), new("n3", 3, 1, 4)] });
    }

    [Fact]
    public void An_upgrade_is_a_state_of_its_own() => Assert.Equal(
        "upgrading: All reads and writes are served. An upgrade is in progress: n1 runs 0.2.0; n2, n3, n4 and n5 run 0.1.0.",
        Judge([.. Nodes(report => report).Select(node => node with { Version = node.Name == "n1" ? "0.2.0" : "0.1.0" })]));

    [Theory]
    [InlineData(0, Served)]
    [InlineData(0.5, "served: More than 99% of reads and writes are served.")]
    [InlineData(3, "degraded: 150 of 5,000 recent requests failed.")]
    [InlineData(60, "failing: 3,000 of 5,000 recent requests failed.")]
    public void Failed_requests_decide_the_state(double errors, string verdict) =>
        Assert.Equal(verdict, Judge(Nodes(report => report with { Traffic = [new(0) { ErrorsPerSecond = 100 }, new(10) { WritesPerSecond = 100, ErrorsPerSecond = errors }] })));

    [Fact]
    public void Full_disks_matter_when_no_node_can_write()
    {
        Assert.Equal($"{Served} n1 cannot write to disk.", Judge(Nodes(report => report with { DiskRefusesWrites = report.Node == "n1" })));
        Assert.Equal(
            "failing: n1, n2, n3 and 2 more cannot write to disk. Reads are served, but no node can write. "
                + "n1, n2, n3 and 2 more refuse locks and other decisions.",
            Judge(Nodes(report => report with { DiskRefusesWrites = true })));
    }

    [Fact]
    public void One_failure_on_an_idle_cluster_is_no_outage() => Assert.Equal(
        "degraded: 1 of 1 recent requests failed.", Judge(Nodes(report => report.Node == "n1" ? report with { Traffic = [new(0) { WritesPerSecond = 0.1, ErrorsPerSecond = 0.1 }] } : report)));

    [Fact]
    public void A_shard_that_hangs_degrades_the_state() =>
        Assert.Equal("degraded: Requests to n2 are delayed.", Judge(Nodes(report => report with { Stalled = report.Node == "n2" })));

    [Fact]
    public void Nodes_that_are_starting_do_not_count_as_copies() =>
        Assert.StartsWith(
            "degraded: n3, n4 and n5 are not ready. Some keys",
            Judge(Nodes(report => report.Node is "n1" or "n2" ? report : report with { NotReady = "Starting." })),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("nothing", "healthy")]
    [InlineData("no report", "healthy")]
    [InlineData("down", "at-risk")]
    [InlineData("not ready", "at-risk")]
    [InlineData("disk fails", "at-risk")]
    [InlineData("disk is short", "at-risk")]
    [InlineData("memory is short", "at-risk")]
    [InlineData("receiving", "at-risk")]
    [InlineData("behind", "at-risk")]
    [InlineData("stalled", "at-risk")]
    [InlineData("one error", "at-risk")]
    [InlineData("many errors", "failing")]
    [InlineData("memory is full", "failing")]
    [InlineData("cut off from its keys", "failing")]
    public void The_trouble_of_one_node_decides_the_health(string trouble, string health)
    {
        var nodes = Nodes(report => (trouble, report.Node) switch
        {
            ("no report" or "down", "n5") => null,
            ("down", _) => report with { Reaches = Names[..4] },
            ("not ready", "n5") => report with { NotReady = "Starting." },
            ("disk fails", "n5") => report with { DiskRefusesWrites = true },
            ("disk is short", "n5") => report with { Disk = new(95, 100, IsShort: true) },
            ("memory is short", "n5") => report with { Memory = new(70, 100, IsShort: true) },
            ("receiving", "n5") => report with { Receiving = [7] },
            ("behind", "n1") => report with { Lags = [new("n5", 3, 0, 800)] },
            ("stalled", "n5") => report with { Stalled = true },
            ("one error", "n5") => report with { Traffic = [new(0) { WritesPerSecond = 0.1, ErrorsPerSecond = 0.1 }] },
            ("many errors", "n5") => report with { Traffic = [new(0) { WritesPerSecond = 100, ErrorsPerSecond = 3 }] },
            ("memory is full", "n5") => report with { MemoryIsFull = true },
            ("cut off from its keys", "n5") => report with { Reaches = [] },
            _ => report,
        });

        Assert.Equal(health, VerdictOf(nodes).Health);
    }

    [Fact]
    public void A_node_that_is_cut_off_is_a_risk_and_refuses_locks()
    {
        var verdict = VerdictOf([.. Nodes(report => report with { Reaches = report.Node == "n3" ? [] : Names[..2] }).Take(3)]);

        Assert.Equal(("degraded", "at-risk"), (verdict.State, verdict.Health));
        Assert.Equal("n3 refuses locks and other decisions.", verdict.Statements[1].Text);
        Assert.Equal("Writes to n3 get 1 of 3 copies. Writes to n1 and n2 get 2 of 3 copies.", verdict.Risk);
    }

    [Theory]
    [InlineData(false, false, "Reads and writes are served.")]
    [InlineData(true, false, "n3 refuses locks and other decisions. Other requests are served.")]
    [InlineData(false, true, "Limits can refuse sales and deletes. Other requests are served.")]
    [InlineData(null, null, "n3 refuses locks and other decisions. Limits can refuse sales and deletes. Other requests are served.")]
    public void A_cut_mentions_only_the_features_that_clients_use(bool? decisions, bool? limits, string effects)
    {
        var nodes = Nodes(report => report.Node == "n1"
            ? report with { Reaches = Names[..2], UsesDecisions = decisions, UsesLimits = limits }
            : report with { Reaches = report.Node == "n3" ? [] : Names[..2], UsesDecisions = false, UsesLimits = false })[..3];

        var verdict = Verdict.Of(nodes, RingOf(nodes), [new("sets") { Home = "" }, new("limits", "limit") { Home = "" }]);

        Assert.Equal($"n3 is cut off from n1 and n2. {effects}", string.Join(' ', verdict.Statements.Select(one => one.Text)));
        Assert.Equal("degraded", verdict.State);
    }

    [Fact]
    public void Writes_get_all_copies_if_fallbacks_take_them_or_the_cluster_is_smaller()
    {
        Assert.Null(VerdictOf(Nodes(report => report.Node == "n5" ? null : report with { Reaches = Names[..4] })).Risk);
        Assert.Null(VerdictOf([.. Nodes(report => report).Take(2)]).Risk);
    }

    [Fact]
    public void Nodes_of_another_region_do_not_count_as_copies()
    {
        var nodes = Nodes(report => report).Select(node => node with { Region = node.Name is "n4" or "n5" ? "us" : "eu" }).ToArray();
        Assert.Null(VerdictOf(nodes).Risk);

        nodes = [.. nodes.Select(node => node with { Report = node.Name == "n1" ? null : node.Report! with { Reaches = Names[1..] } })];

        Assert.Equal("Writes to n2 and n3 get 2 of 3 copies.", VerdictOf(nodes).Risk);
    }

    private static Verdict VerdictOf(NodeOverview[] nodes) =>
        Verdict.Of(nodes, RingOf(nodes), [new("sets") { Home = nodes[0].Region ?? string.Empty }]);

    private static Ring RingOf(NodeOverview[] nodes) =>
        Ring.Of(nodes.Select(node => new RingMember(NodeName.Of(node.Name)) { Region = node.Region ?? string.Empty }));

    /// <summary>n4 and n5 are the region us, and reach only each other. Each node has counted some failures in 10 seconds.</summary>
    private static NodeOverview[] CutRegions(int failures) =>
    [
        .. Nodes(report => report with { Reaches = report.Node is "n4" or "n5" ? Names[3..] : Names[..3], RecentErrors = failures })
            .Select(node => node with { Region = node.Name is "n4" or "n5" ? "us" : "eu" }),
    ];

    private static NodeOverview[] Nodes(Func<NodeReport, NodeReport?> change) =>
        NodeOverview.Compare([.. Names.Select(name => new NodeOverview(name, change(new NodeReport(name) { Reaches = Names })))], [], default);

    private static string Judge(NodeOverview[] nodes)
    {
        var verdict = VerdictOf(nodes);
        return $"{verdict.State}: {string.Join(' ', verdict.Statements.Select(statement => statement.Text))}";
    }
}
