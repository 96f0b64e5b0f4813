using System.Collections.Immutable;
using GossipCluster.Commands.Doctor;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Tests.Doctor;

/// <summary>Snapshots written by hand. Each has one problem, and the doctor must find this problem and no other.</summary>
public sealed class CheckTests
{
    private static readonly string[] Names = ["n1", "n2", "n3"];
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_790_000_000);

    private static readonly SelfAnswer Well = new()
    {
        RingVersion = "a", Cluster = new("gossip", "1", "s"), Partitions = 64, Starts = [Now.AddDays(-1)], Disk = new("/data", string.Empty, 50L << 30, 100L << 30), HintBytesMax = 1000,
    };

    private static readonly ClusterSnapshot Healthy = new([Node("n1"), Node("n2"), Node("n3")], [new TypeAnswer("sets"), new TypeAnswer("counters")]) { At = Now };

    private static readonly ClusterSnapshot Voting =
        Healthy with { Types = [new("sets") { Home = "" }], Primaries = [["n1", "n2", "n3"], ["n3", "n1", "n2"]] };

    /// <summary>Findings that never come alone.</summary>
    private static readonly (string Cause, string Id, string Says, ClusterSnapshot Snapshot)[] Consequences =
    [
        ("node-down", "no-majority", "on n1 and n2 for 1 of 2 partitions of pairs:",
            Away(Voting with { Types = [.. Voting.Types, new("pairs", NVal: 2) { Home = "" }] }, "n3", isHanging: false)),
        ("link-down", "region-needed", "Writes to orders fail in region eu",
            Lags(CutRegions(Healthy), new RegionPair("eu", "us", Reachable: false, 0, 0, 0))
                with { Types = [new("orders", NVal: 1, Regions: "all")] }),
        ("not-ready", "none-ready", "No node is ready",
            Names.Aggregate(Healthy, (all, name) => Self(all, name, self => self with { Ready = false }))),
        ("memory-short", "writes-refused", "n2 refuses writes", Serves(Healthy, "n2", new() { MemoryIsFull = true })),
        ("node-down", "keys-away", "n1 and n2 cannot reach any node that stores them",
            Away(Voting with { Types = [new("single", NVal: 1)] }, "n3", isHanging: false)),
        ("version-differs", "decisions-off", "older version of n1 and n3",
            Change(CannotVote(Voting, "n2"), "n2",
                node => node with { Member = node.Member with { Capabilities = ["atomic-buckets"] } })),
    ];

    /// <summary>Changes that cause a problem, by the id of its finding.</summary>
    private static readonly (string Id, Func<ClusterSnapshot, ClusterSnapshot> Spoil)[] Ills =
    [
        ("node-down", snapshot => Away(snapshot, "n3", isHanging: false)),
        ("node-hangs", snapshot => Away(snapshot, "n3", isHanging: true)),
        ("slow-key", snapshot =>
            Change(snapshot, "n1", node => node with { Top = new() { SlowRequests = [SlowKeyCheckTests.LargeWrite] } })),
        ("costly-scan", snapshot => Change(snapshot, "n1", node => node with
        {
            Top = new() { Nodes = ["n1"], Scans = [new("documents", "desk", "where /state", "/state", Documents: 30, Budget: 100)] },
        })),
        ("value-damaged", snapshot => Change(snapshot, "n1", node => node with { Top = new() { Damaged = [new("n1", "a", "b", "k")] } })),
        ("disk-reads-fail", snapshot => Change(snapshot, "n1", node => node with { Top = new() { Cold = [new("n1", 900, 100, 50, 3)] } })),
        ("storage-ignored", snapshot => Self(
            snapshot with { Types = [.. snapshot.Types, new TypeAnswer("archive") { Storage = "disk" }] },
            "n2",
            self => self with { Disk = self.Disk with { TakesValues = false } })),
        ("node-silent", snapshot => Change(snapshot, "n3", node => node with { Self = null, Peers = [], Replicas = null, Error = "Connection refused" })),
        ("link-down", snapshot => Change(snapshot, "n1", node => node with { Peers = [new("n2"), new("n3", false)] })),
        ("token-refused", snapshot => Change(Away(snapshot, "n3", isHanging: false), "n3", node => node with { RefusesToken = true })),
        ("not-ready", snapshot => Self(snapshot, "n2", self => self with { Ready = false, WaitsFor = "Reads back what is on disk." })),
        ("outside-ring", snapshot => snapshot with
        {
            Nodes = [.. snapshot.Nodes, Node("n4") with { IsMember = false, Self = Well with { StartedOutsideRing = true } }],
        }),
        ("restart-loop", snapshot => Self(snapshot, "n2", self => self with { Starts = Starts(0) })),
        ("name-twice", snapshot => Change(Change(snapshot, "n1", node => node with { Peers = [new("n2"), new("n3") { Remote = "a:1" }] }), "n3", node => node with { Member = new("n3") { Remote = "b:1" } })),
        ("removal-planned", snapshot => Plans(snapshot, "n1", new(5, null, "It goes."))),
        ("removal-held", snapshot => Plans(snapshot, "n1", new(0, "handoff", "It stays."))),
        ("move-overfills", snapshot => snapshot with { Memory = new() { Memory = new([new("n2", 1000, 90) { Filled = true }]) } }),
        ("no-room-for-removal", snapshot => snapshot with { Memory = new() { TightRemovals = [new("n3", "n1", 80)] } }),
        ("ring-differs", snapshot => Self(snapshot, "n2", self => self with { RingVersion = "b" })),
        ("cluster-differs", snapshot => Self(snapshot, "n2", self => self with { Cluster = self.Cluster with { Id = "2" } })),
        ("secret-differs", snapshot => Self(snapshot, "n2", self => self with { Cluster = self.Cluster with { Secret = "t" } })),
        ("types-differ", snapshot => Change(snapshot, "n2", node => node with { Types = ["sets (set, n_val 3)"] })),
        ("version-differs", snapshot => Change(snapshot, "n2", node => node with { Member = new("n2") { Version = "1.1.0", Capabilities = ["more"] } })),
        ("clock-skew", snapshot => Change(snapshot, "n2", node => node with { Clock = (TimeSpan.FromSeconds(4), TimeSpan.FromMilliseconds(5)) })),
        ("removed-is-back", snapshot => Breaks(snapshot, new("superseded-is-gone", 3, "sets/b/k"))),
        ("items-differ", snapshot => Breaks(snapshot, new("equal-clocks-equal-items", 3, Peer: "n1"))),
        ("sent-too-early", snapshot => Breaks(snapshot, new("durable-before-sent", 3, Peer: "n1"))),
        ("id-used-twice", snapshot => Breaks(snapshot, new("one-item-a-dot", 3, "sets/b/k"))),
        ("clock-lacks", snapshot => Breaks(snapshot, new("clock-has-all", 3, "sets/b/k"))),
        ("voting-stopped", snapshot => Breaks(snapshot, new("votes-are-sound", 3))),
        ("log-hole", snapshot => Breaks(snapshot, new("log-is-whole", 3))),
        ("items-changed", snapshot => Breaks(snapshot, new("items-as-written", 3))),
        ("went-back", snapshot => Breaks(snapshot, new("counted-is-there", 3, Peer: "n1"))),
        ("audit-differs", snapshot => Change(snapshot, "n2", node => node with { Audits = (1, 0) })),
        ("entropy-stuck", snapshot => Replicas(snapshot, "n2", replicas => replicas with { Lacking = Lacking("n3", 7, 7) })),
        ("never-synced", snapshot => Replicas(snapshot, "n2", replicas => replicas with { Unsynced = 3 })),
        ("idempotency-full", snapshot => Replicas(snapshot, "n2", replicas => replicas with { Dropped = new(7, "counters/b/k", 30) })),
        ("hints-full", snapshot => Replicas(snapshot, "n2", replicas => replicas with { Hints = new(Bytes: 600) })),
        ("handoff-paused", snapshot => Replicas(snapshot, "n2", replicas => replicas with { Hints = new(Paused: true) })),
        ("too-few-nodes", snapshot => snapshot with { Types = [.. snapshot.Types, new TypeAnswer("five", NVal: 5)] }),
        ("region-behind", snapshot => Lags(snapshot, new RegionPair("eu", "us", Reachable: true, 7, SecondsBehind: 61, 0))),
        ("region-too-small", snapshot => snapshot with
        {
            Nodes = [.. snapshot.Nodes.Select(node => node with { Region = node.Name == "n3" ? "us" : "eu" })],
            Types = [new TypeAnswer("two", NVal: 2)],
        }),
        ("disk-fails", snapshot => Self(snapshot, "n2", self => self with { Disk = self.Disk with { Trouble = "It is full." } })),
        ("disk-full", snapshot => Self(snapshot, "n2", self => self with { Disk = self.Disk with { FreeBytes = 1L << 30 } })),
        ("memory-short", snapshot => Self(snapshot, "n2", self => self with { MemoryPercent = 66 })),
        ("log-shortened", snapshot => Self(snapshot, "n2", self => self with { LogShortenedAt = Now.AddDays(-6) })),
        ("restore-unfinished", snapshot => Self(snapshot, "n2", self => self with { UnfinishedRestore = "20270101T030000Z" })),
        ("backup-overdue", snapshot => Self(snapshot, "n2", self => self with { LastBackup = new(100_000, 26, Overdue: true) })),
        ("certificate-ends", snapshot => Self(snapshot, "n2", self => self with { CertificateEnd = Now.AddDays(9) })),
        ("open", snapshot => Self(snapshot, "n2", self => self with { Open = true })),
        ("too-few-voters", _ => CannotVote(CannotVote(Voting, "n1"), "n2")),
        ("node-slow", snapshot => Serves(snapshot, "n2", new() { SlowWriteMs = 1500 })),
        ("requests-fail", snapshot => Serves(snapshot, "n2", new() { RecentErrors = 10, Traffic = [new(WritesPerSecond: 100)] })),
        ("near-limit", snapshot => Change(snapshot, "n2", node => node with { Top = new() { NearLimits = [new("tokens", 9, 10, [])] } })),
        ("commands-refused", snapshot => Refuses(Refuses(snapshot, "n1", 5, secondsAgo: 3), "n2", 5, secondsAgo: 3)),
    ];

    [Fact]
    public void A_healthy_cluster_has_no_findings() => Assert.Empty(Check.CheckInvariants(Healthy));

    [Fact]
    public void A_backup_is_not_overdue_if_any_node_knows_a_recent_one()
    {
        var stale = Self(Healthy, "n1", self => self with { LastBackup = new(100_000, 26, Overdue: true) });

        Assert.Empty(Ids(Self(stale, "n2", self => self with { LastBackup = new(60, 26, Overdue: false) })));
    }

    [Fact]
    public void Each_problem_has_its_own_finding_with_an_explanation_and_a_remedy()
    {
        foreach (var (id, spoil) in Ills)
        {
            var findings = Check.CheckInvariants(spoil(Healthy));

            Assert.True(findings is [{ } only] && only.Id == id, $"{id}: found {string.Join(", ", findings.Select(finding => $"{finding.Id} ({finding.What})"))}");
            Assert.All([findings[0].What, findings[0].Means, .. findings[0].Remedy], sentence => Assert.NotEqual(string.Empty, sentence));
            Assert.NotEmpty(findings[0].Remedy);
        }
    }

    [Fact]
    public void Every_check_has_its_own_problem() => Assert.Equal(
        Check.All.Select(check => check.Id).Order(StringComparer.Ordinal),
        Ills.Select(ill => ill.Id).Concat(Consequences.Select(one => one.Id)).Concat([Backlog.Check.Id, PartitionCheck.Instance.Id])
            .Order(StringComparer.Ordinal));

    [Fact]
    public void What_clients_cannot_do_is_told_first_and_belongs_to_its_cause() => Assert.All(Consequences, one =>
    {
        var problems = Problem.AllOf(one.Snapshot);
        var effect = problems[0].Effects[0];

        Assert.All(problems, problem => Assert.Equal(one.Cause, problem.Cause.Id));
        Assert.Equal(one.Id, effect.Id);
        Assert.Contains(one.Says, effect.What, StringComparison.Ordinal);
        Assert.StartsWith(effect.Headline!.Text, problems[0].What, StringComparison.Ordinal);
    });

    [Fact]
    public void A_guard_on_one_node_is_told_with_the_dead_member_although_another_node_plans_its_removal()
    {
        var planned = Plans(Away(Healthy, "n3", isHanging: false), "n1", new(5, null, "It goes."));

        var problem = Assert.Single(Problem.AllOf(Plans(planned, "n2", new(0, "handoff", "It stays."))));

        Assert.Equal(["node-down", "removal-held"], problem.Findings.Select(finding => finding.Id));
        Assert.StartsWith("It stays.", problem.Means[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_cut_between_regions_is_one_problem_and_comes_before_those_that_clients_do_not_notice()
    {
        RegionPair[] pairs = [new("eu", "us", Reachable: false, 7, 3, 0), new("us", "eu", Reachable: false, 0, 0, 0)];
        var cut = Lags(CutRegions(Voting), pairs) with { Types = [new("sets", NVal: 1) { Home = "eu" }] };

        var problems = Problem.AllOf(Breaks(cut, new("items-as-written", 3)));

        Assert.Equal(["link-down", "items-changed"], problems.Select(problem => problem.Cause.Id));
        Assert.Equal("Region us refuses locks and other decisions. Region us is cut off from region eu.", problems[0].What);
        Assert.Equal(["no-majority", "region-behind", "region-behind"], problems[0].Effects.Select(effect => effect.Id));
        Assert.Contains("Changes of eu that us has not confirmed: 7", problems[0].Means[^1], StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\bn\d", string.Concat([.. problems[0].Means, .. problems[0].Remedy]));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void A_lower_weight_is_advised_only_if_another_member_can_take_the_data(int copies, bool isAdvised)
    {
        var full = Serves(Healthy with { Types = [new("sets", NVal: copies)] }, "n2", new() { MemoryIsFull = true });

        var remedy = string.Concat(Problem.AllOf(full)[0].Remedy);

        Assert.Equal(isAdvised, remedy.Contains("ring weight", StringComparison.Ordinal));
    }

    [Fact]
    public void The_error_of_a_node_that_is_down_ends_its_sentence()
    {
        var away = Change(Away(Healthy, "n3", isHanging: false), "n3", node => node with { Error = "No route to host" });

        Assert.EndsWith("No route to host.", Problem.AllOf(away)[0].What, StringComparison.Ordinal);
    }

    [Fact]
    public void A_region_that_does_not_answer_may_be_cut_off()
    {
        var away = Change(Away(CutRegions(Healthy), "n3", isHanging: false), "n3", node => node with { Region = "us" });

        Assert.StartsWith("Region us is down or cut off", Problem.AllOf(away)[0].What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30, "The fullest node now uses 0 %.")]
    [InlineData(3600, "At this rate, n1 reaches that limit in about 11 h.")]
    public void The_finding_about_a_member_that_is_away_says_what_waits_for_it(int awaySeconds, string forecast)
    {
        var means = Assert.Single(Check.CheckInvariants(Keeps(noteMegabytes: 20, awaySeconds))).Means;

        Assert.Matches("20 MiB of missed changes and 10 MiB of hints, .* about 20 MiB of notes .* 75 % of its memory", means);
        Assert.EndsWith(forecast, means, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_has_just_started_does_not_shorten_the_time_since_the_last_contact()
    {
        // n2 reports one second.
        var down = Assert.Single(Check.CheckInvariants(Keeps(noteMegabytes: 0, awaySeconds: 36)));

        Assert.Contains("last contact 36 s ago", down.What, StringComparison.Ordinal);
    }

    [Fact]
    public void A_large_backlog_is_an_effect_of_the_member_that_is_away()
    {
        var problem = Assert.Single(Problem.AllOf(Keeps(noteMegabytes: 120, awaySeconds: 3600)));

        Assert.Equal(["node-down", "backlog-large"], problem.Findings.Select(finding => finding.Id));
        Assert.Equal("The backlog for n3 takes 150 MiB on n1, 15 % of its memory.", problem.Means[^1]);
    }

    [Fact]
    public void A_slow_node_and_a_full_one_are_named()
    {
        var full = Self(Healthy, "n3", self => self with { Disk = self.Disk with { Trouble = "No space left.", FreeBytes = 0 } });

        var problems = Problem.AllOf(Serves(full, "n2", new() { SlowWriteMs = 1500 }));

        Assert.Equal(
            ["n2 is slow: a write to its disk takes 1.5 s.", "n3 cannot write to its disk, which is full. No space left."],
            problems.Select(problem => problem.What));
    }

    [Fact]
    public void A_primary_without_a_disk_counts_as_away()
    {
        var full = Self(Voting, "n2", self => self with { Disk = self.Disk with { Trouble = "It is full." } });

        Assert.Equal(["disk-fails"], Ids(full));
        Assert.Equal(["node-down", "too-few-voters", "disk-fails"], Ids(Away(full, "n3", isHanging: false)));
    }

    [Fact]
    public void Decisions_need_only_a_majority_of_voters()
    {
        var oneAway = Away(Voting, "n3", isHanging: false);

        Assert.Equal(["node-down"], Ids(oneAway));
        Assert.Empty(Ids(CannotVote(Voting, "n1")));
        Assert.Equal(["node-down", "too-few-voters"], Ids(CannotVote(oneAway, "n1")));
    }

    [Theory]
    [InlineData("eu", false)]
    [InlineData("us", true)]
    public void Only_the_home_region_needs_a_majority(string home, bool isLost)
    {
        var nodes = Away(Voting, "n3", isHanging: false).Nodes.Select(node => node with { Region = node.Name == "n3" ? "us" : "eu" });

        Assert.Equal(isLost, Ids(Voting with { Nodes = [.. nodes], Types = [new("sets") { Home = home }] }).Contains("no-majority"));
    }

    [Fact]
    public void Regions_that_are_cut_off_get_one_finding_for_each_home()
    {
        var cut = CutRegions(Voting) with { Types = [new("sets") { Home = "eu" }, new("redis") { Home = "us" }] };

        Assert.Collection(
            Said(cut),
            eu => Assert.Matches(@"in region us for .* of sets \(home region eu\).* Repair the network to region eu\.", eu),
            us => Assert.Matches(@"in region eu for .* of redis \(home region us\).* Repair the network to region us\.", us));
        Assert.All(Said(cut), text => Assert.DoesNotContain("Start", text, StringComparison.Ordinal));
        Assert.Contains(
            "Start n1, or repair the network. Repair the network to region eu.",
            Said(Change(Away(cut, "n1", isHanging: false), "n1", node => node with { Region = "eu" })).First(), StringComparison.Ordinal);

        static IEnumerable<string> Said(ClusterSnapshot snapshot) => Check.CheckInvariants(snapshot)
            .Where(finding => finding.Id == "no-majority").Select(finding => $"{finding.What} {string.Join(' ', finding.Remedy)}");
    }

    [Fact]
    public void A_primary_that_cannot_vote_needs_only_the_nodes_that_it_does_not_reach()
    {
        var nodes = CannotVote(Voting, "n2").Nodes.Select(node => node with
        {
            Peers = [.. node.Peers.Select(peer => peer with { Reachable = node.Name != "n1" && peer.Name != "n1" })],
        });

        var finding = Check.CheckInvariants(Voting with { Nodes = [.. nodes] }).Single(finding => finding.Id == "too-few-voters");

        Assert.Equal("Repair the network to n1.", finding.Remedy[0]);
    }

    [Fact]
    public void Few_or_old_refusals_of_a_command_are_not_a_finding() =>
        Assert.Empty(Ids(Refuses(Refuses(Healthy, "n1", 9, secondsAgo: 3), "n2", 500, secondsAgo: 601)));

    [Fact]
    public void One_refusal_of_a_command_that_an_atomic_database_has_is_a_finding()
    {
        var snapshot = Change(Healthy, "n2", node => node with { RefusedCommands = [new("LMOVE", 1, 3, "Use 16.", NeedsAtomic: true)] });

        var finding = Assert.Single(Check.CheckInvariants(snapshot));

        Assert.StartsWith("Change the database in the connection string", finding.Remedy[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Divergence_that_shrinks_or_is_recent_and_an_uncertain_clock_are_not_findings()
    {
        Assert.Empty(Check.CheckInvariants(Replicas(Healthy, "n2", replicas => replicas with { Lacking = Lacking("n3", 700, 500) })));
        Assert.Empty(Check.CheckInvariants(Replicas(Healthy, "n2", replicas => replicas with { Lacking = [new("n3", (7, 9), TimeSpan.FromSeconds(1))] })));
        Assert.Empty(Check.CheckInvariants(Change(Healthy, "n2", node => node with { Clock = (TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(4)) })));
    }

    [Fact]
    public void A_cause_is_reported_without_its_consequences()
    {
        var stuck = Replicas(Healthy, "n2", replicas => replicas with { Lacking = Lacking("n3", 7, 7) });
        Assert.Equal(["disk-fails"], Ids(Self(stuck, "n3", self => self with { Disk = self.Disk with { Trouble = "It is full." } })));
        Assert.Equal(["disk-fails"], Ids(Self(stuck, "n2", self => self with { Disk = self.Disk with { Trouble = "It is full." } })));
        Assert.Equal(["never-synced"], Ids(Replicas(stuck, "n3", replicas => replicas with { Unsynced = 3 })));
        Assert.Empty(Ids(Replicas(stuck, "n3", replicas => replicas with { TransferKeys = (100, 200) })));
        Assert.Equal(["entropy-stuck"], Ids(Replicas(stuck, "n3", replicas => replicas with { TransferKeys = (100, 100) })));
    }

    [Fact]
    public void A_node_that_is_alone_is_told_why_it_may_sell_no_stock()
    {
        var findings = Check.CheckInvariants(Healthy with { Nodes = [Healthy.Nodes[0]] });

        Assert.Contains("sells no stock", findings.Single(finding => finding.Id == "too-few-nodes").Remedy[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_clocks_of_the_nodes_are_used_and_not_the_clock_of_the_operator()
    {
        var snapshot = Names.Aggregate(Healthy with { At = Now.AddDays(-40) }, (all, name) => Change(all, name, node => node with { Clock = (TimeSpan.FromDays(40), TimeSpan.Zero) }));

        Assert.Equal(["certificate-ends"], Ids(Self(snapshot, "n2", self => self with { CertificateEnd = Now.AddDays(9) })));
        Assert.Equal(["restart-loop"], Ids(Self(snapshot, "n2", self => self with { Starts = Starts(9) })));
    }

    [Fact]
    public void A_node_that_stays_up_is_no_longer_in_a_restart_loop() => Assert.Empty(Ids(Self(Healthy, "n2", self => self with { Starts = Starts(10) })));

    [Fact]
    public void Only_the_node_with_the_wrong_clock_is_named()
    {
        var behind = Change(Healthy, "n2", node => node with { Clock = (TimeSpan.FromSeconds(-4), TimeSpan.FromMilliseconds(5)) });

        var finding = Assert.Single(Check.CheckInvariants(behind));

        Assert.Equal(["n2"], finding.Nodes);
        Assert.Contains("n2 is 4.0 s behind.", finding.What, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_that_distrust_their_clocks_are_named_even_if_they_are_the_most()
    {
        var ahead = Names.Skip(1).Aggregate(Healthy, (all, name) => Change(all, name, node => node with
        {
            Clock = (TimeSpan.FromSeconds(4), TimeSpan.Zero),
            Self = node.Self! with { UsesClusterTime = true },
        }));

        var finding = Assert.Single(Check.CheckInvariants(ahead));

        Assert.Equal(Names.Skip(1), finding.Nodes);
        Assert.Contains("use the time of the cluster", finding.Means, StringComparison.Ordinal);
    }

    [Fact]
    public void A_jump_that_no_majority_confirms_is_reported_although_the_clocks_are_equal()
    {
        var jumped = Names.Aggregate(Healthy, (all, name) => Self(all, name, self => self with { UsesClusterTime = true }));

        Assert.Contains("no majority", Assert.Single(Check.CheckInvariants(jumped)).What, StringComparison.Ordinal);
    }

    [Fact]
    public void The_worst_finding_comes_first_and_hints_for_a_node_that_is_down_are_not_a_finding()
    {
        var snapshot = Replicas(Away(Change(Healthy, "n1", node => node with { Member = new("n1") { Version = "2" } }), "n3", isHanging: false), "n2", replicas => replicas with { Hints = new(Bytes: 10) });

        Assert.Equal(["node-down", "version-differs"], Check.CheckInvariants(snapshot).Select(finding => finding.Id));
    }

    [Fact]
    public void A_region_that_is_briefly_behind_is_a_finding_only_if_no_node_reaches_it()
    {
        var cut = new RegionPair("eu", "us", Reachable: false, 7, SecondsBehind: 3, 0);

        Assert.Empty(Ids(Lags(Healthy, cut, cut with { Reachable = true })));
        Assert.Equal(
            "Region eu cannot reach us. Changes that us has not confirmed: 14, for at least 3.0 s.",
            Assert.Single(Check.CheckInvariants(Lags(Healthy, cut, cut))).What);
    }

    [Theory]
    [InlineData("ring-differs")]
    [InlineData("types-differ")]
    [InlineData("never-synced")]
    [InlineData("hints-full")]
    [InlineData("too-few-voters")]
    [InlineData("region-behind")]
    public void What_a_full_disk_causes_is_blamed_on_the_disk(string id)
    {
        var ill = Ills.Single(one => one.Id == id).Spoil(Healthy);
        if (id == "region-behind") ill = Change(ill, "n2", node => node with { Region = "us" });
        var full = Self(ill, "n2", self => self with { Disk = self.Disk with { Trouble = "It is full." } });

        var remedy = Check.CheckInvariants(full).First(finding => finding.Id == id).Remedy;

        Assert.StartsWith("n2 cannot write to disk", remedy[0], StringComparison.Ordinal);
        Assert.DoesNotMatch("reach each other|connections|bandwidth", string.Concat(remedy));
    }

    [Theory]
    [InlineData(null, "too-few-nodes")]
    [InlineData("eu", "region-too-small")]
    public void Too_few_members_are_blamed_on_a_removed_node_that_runs(string? region, string id)
    {
        var nodes = Healthy.Nodes.Select(node => node with { Region = region, IsMember = node.Name != "n3" });

        var finding = Assert.Single(Check.CheckInvariants(Healthy with { Nodes = [.. nodes] }));

        Assert.Equal((id, "Running outside the ring: n3. To add one again: gossip cluster join n3"), (finding.Id, finding.Remedy[0]));
    }

    /// <summary>n3 is the region us, and reaches no other node.</summary>
    private static ClusterSnapshot CutRegions(ClusterSnapshot snapshot) => snapshot with
    {
        Nodes =
        [
            .. snapshot.Nodes.Select(node => node with
            {
                Region = node.Name == "n3" ? "us" : "eu",
                Peers = [.. node.Peers.Select(peer => peer with { Reachable = node.Name != "n3" && peer.Name != "n3" })],
            }),
        ],
    };

    /// <summary>n3 is down. n1 uses 200 of 1,000 MiB, and keeps logs, hints and notes for it.</summary>
    private static ClusterSnapshot Keeps(int noteMegabytes, int awaySeconds) =>
        Change(Away(Healthy, "n3", isHanging: false), "n1", node => node with
        {
            Self = Well with { HintBytesMax = 512 << 20 },
            Peers = [new("n2"), new("n3", Reachable: false) { Load = new(1000 * awaySeconds) }],
            Service = new() { Memory = new(200 << 20, 1000 << 20) },
            Replicas = new() { LogBytes = 20 << 20, Hints = new(Bytes: 10 << 20), UnsettledBytes = noteMegabytes << 20 },
        });

    private static ClusterSnapshot Serves(ClusterSnapshot snapshot, string name, ServiceAnswer service) =>
        Change(snapshot, name, node => node with { Service = service });

    /// <summary>Gives a node a plan for n3.</summary>
    private static ClusterSnapshot Plans(ClusterSnapshot snapshot, string name, RemovalAnswer plan) =>
        Change(snapshot, name, node => node with
        {
            Peers = [.. node.Peers.Select(peer => peer.Name == "n3" ? peer with { Removal = plan } : peer)],
        });

    private static ClusterSnapshot CannotVote(ClusterSnapshot snapshot, string name) =>
        Replicas(snapshot, name, replicas => replicas with { NonVoters = [(3, 1)] });

    private static ClusterSnapshot Refuses(ClusterSnapshot snapshot, string name, int count, int secondsAgo) =>
        Change(snapshot, name, node => node with { RefusedCommands = [new("XADD", count, secondsAgo, "No streams.")] });

    private static ClusterSnapshot Lags(ClusterSnapshot snapshot, params RegionPair[] pairs) =>
        Replicas(snapshot, "n2", replicas => replicas with { Regions = [.. pairs] });

    private static IEnumerable<string> Ids(ClusterSnapshot snapshot) => Check.CheckInvariants(snapshot).Select(finding => finding.Id);

    /// <summary>Four starts, a minute apart. The last one was <paramref name="minutesAgo"/> minutes ago.</summary>
    private static DateTimeOffset[] Starts(int minutesAgo) => [.. Enumerable.Range(0, 4).Select(start => Now.AddMinutes(start - 3 - minutesAgo))];

    private static ImmutableArray<LackingSnapshot> Lacking(string name, long before, long now) => [new(name, (before, now), TimeSpan.FromMinutes(5))];

    private static NodeSnapshot Node(string name) => new(name)
    {
        Self = Well,
        Member = new(name) { Version = "1.0.0" },
        Peers = [.. Names.Where(other => other != name).Select(other => new Member(other) { Load = new(1000) })],
        Replicas = new ReplicasSnapshot(),
        Rules = new InvariantsAnswer(1000, []),
        Types = ["sets (set, n_val 3)", "counters (counter, n_val 3)"],
    };

    private static ClusterSnapshot Away(ClusterSnapshot snapshot, string name, bool isHanging) => snapshot with
    {
        Nodes =
        [
            .. snapshot.Nodes.Select(node => node.Name == name
                ? new NodeSnapshot(name) { Error = "Connection refused.", IsHanging = isHanging }
                : node with { Peers = [.. node.Peers.Select(peer => peer.Name == name ? peer with { Reachable = false } : peer)] }),
        ],
    };

    private static ClusterSnapshot Change(ClusterSnapshot snapshot, string name, Func<NodeSnapshot, NodeSnapshot> change) =>
        snapshot with { Nodes = [.. snapshot.Nodes.Select(node => node.Name == name ? change(node) : node)] };

    private static ClusterSnapshot Self(ClusterSnapshot snapshot, string name, Func<SelfAnswer, SelfAnswer> change) => Change(snapshot, name, node => node with { Self = change(node.Self!) });

    private static ClusterSnapshot Breaks(ClusterSnapshot snapshot, BrokenRule broken) => Change(snapshot, "n2", node => node with { Rules = node.Rules! with { Breaches = [broken] } });

    private static ClusterSnapshot Replicas(ClusterSnapshot snapshot, string name, Func<ReplicasSnapshot, ReplicasSnapshot> change) =>
        Change(snapshot, name, node => node with { Replicas = change(node.Replicas!) });
}
