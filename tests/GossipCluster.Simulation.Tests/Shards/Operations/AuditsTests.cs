using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Invariants;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Operations;

/// <summary>When audits and invariant checks run, and what they report.</summary>
public sealed class AuditsTests
{
    private const int KeyCount = 100;

    [Fact]
    public void An_audit_reports_and_repairs_damage_of_one_replica()
    {
        var world = Filled();
        var odd = world.Nodes[1];
        int[] lost = [3, 17, 60];
        foreach (var number in lost) world.Damage(odd, Scenario.KeyOf(number), DamageKind.LoseKey);
        world.Damage(odd, Scenario.KeyOf(30), DamageKind.FlipPayload);

        var statuses = world.Audit(world.Nodes[0]);

        Assert.Equal((4, 4, KeyCount), (statuses.Sum(status => status.Differences), statuses.Sum(status => status.Repaired), statuses.Sum(status => status.Keys)));
        Assert.All(statuses, status => Assert.True(status is { IsRunning: false, At: not null, Bytes: > 0, With: ["B", "C"] }));
        Assert.Equal([.. lost.Append(30).Select(Scenario.KeyOf)], world.Nodes[0].Journal.Findings.Select(finding => finding.Key).ToHashSet());
        Assert.All(world.Nodes[0].Journal.Findings, finding => Assert.True(finding.HasMajority && finding.Odd.Single() == odd.Name));
        Assert.Equal(4, odd.Journal.RepairedCount);
        Assert.NotEmpty(odd.Journal.CorruptLeaves);
        world.AssertFilled(KeyCount);
        Assert.All(world.Audit(world.Nodes[2]), status => Assert.Equal(AuditResult.Equal, status.Result));
    }

    [Fact]
    public void Audits_start_by_themselves_at_an_interval()
    {
        var world = Filled(new AuditOptions { Interval = TimeSpan.FromSeconds(20) });
        world.Damage(world.Nodes[2], Scenario.KeyOf(5), DamageKind.LoseKey);

        world.Pass(25);

        Assert.Single(world.Nodes.SelectMany(node => node.Journal.Findings));
        world.AssertFilled(KeyCount);

        // One replica audits for all three, so there is about one audit for each partition and interval.
        Assert.InRange(world.Nodes.Sum(node => node.Journal.Reports.Count), 4, 9);
    }

    [Fact]
    public void If_audits_are_disabled_only_an_operator_can_start_one()
    {
        var world = Filled(new AuditOptions { Interval = TimeSpan.FromSeconds(1), Enabled = false });
        world.Pass(10);
        Assert.All(world.Nodes, node => Assert.Empty(node.Journal.Reports));

        Assert.Equal(4, world.Audit(world.Nodes[0]).Count);
    }

    [Fact]
    public void If_a_disk_fails_the_next_audit_makes_the_repair()
    {
        var world = Filled();
        world.Damage(world.Nodes[1], Scenario.KeyOf(3), DamageKind.LoseKey);
        world.Nodes[1].DiskFault = DiskFault.RefusesWrites;
        Assert.Equal(0, world.Audit(world.Nodes[0]).Sum(status => status.Repaired));
        Assert.False(Assert.Single(world.Nodes[0].Journal.Findings).IsRepaired);

        world.Nodes[1].DiskFault = DiskFault.None;

        Assert.Equal(1, world.Audit(world.Nodes[0]).Sum(status => status.Repaired));
        world.AssertFilled(KeyCount);
    }

    [Fact]
    public void An_audit_without_reachable_peers_ends_and_reports_the_reason()
    {
        var world = Filled();
        world.CutOff(world.Nodes[0]);

        Assert.All(world.Audit(world.Nodes[0]), status => Assert.Equal(AuditResult.NoPeer, status.Result));
    }

    [Fact]
    public void An_audit_also_checks_invariants_and_reports_broken_rules()
    {
        var world = Filled();
        var (node, key) = (world.Nodes[0], Scenario.KeyOf(5));
        world.Damage(node, key, kind: null);

        // The rule is checked against the log, which is trimmed at every full second.
        world.Pass(1.1 - (world.Now.TotalSeconds % 1));
        Assert.IsType<WriteReply.Written>(world.WriteBy(node, key, Operation.Delete.Instance));
        world.Damage(node, key, DamageKind.Resurrect);

        world.Audit(node);
        world.Pass(5);

        Assert.Contains(node.Journal.Violations, violation => violation.Rule == KernelRule.SupersededIsGone && violation.Key == key);
    }

    [Fact]
    public void An_invariant_check_of_correct_replicas_finds_nothing()
    {
        var world = Filled();

        var invariants = CheckInvariants(world);

        Assert.Equal((4, KeyCount), (invariants.Count, invariants.Sum(replica => replica.Items)));
        Assert.All(invariants, replica => Assert.Equal((2, 2, 0L), (replica.PeersAnswered, replica.PeersCompared, replica.ViolationCount)));
    }

    [Fact]
    public void An_invariant_check_that_is_requested_during_another_one_includes_later_changes()
    {
        var world = Filled();
        var first = world.Nodes[0].Ask(CheckInvariants);
        world.Damage(world.Nodes[0], Scenario.KeyOf(3), DamageKind.LoseKey);

        var second = CheckInvariants(world);

        Assert.True(first.IsAnswered);
        Assert.Equal(KernelRule.ItemsAsWritten, Assert.Single(second.SelectMany(replica => replica.Violations)).Rule);
    }

    [Slow]
    [Theory]
    [InlineData(4)]
    [InlineData(64)]
    public void An_invariant_check_does_not_wait_long_for_a_silent_peer(int partitions)
    {
        var world = Filled(partitions: partitions);
        world.Silence(world.Nodes[1]);
        var before = world.Now;

        Assert.All(CheckInvariants(world), replica => Assert.Equal(1, replica.PeersAnswered));

        Assert.InRange(world.Now - before, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));
    }

    [Fact]
    public void Invariant_checks_beyond_the_limit_are_refused_at_once()
    {
        var world = Filled();

        var checks = Enumerable.Range(0, 40).Select(_ => world.Nodes[0].Ask(CheckInvariants)).ToList();
        Assert.Contains(checks, check => check is { IsAnswered: true, Reply: null });
        world.SettleUntil(() => checks.TrueForAll(check => check.IsAnswered));

        Assert.Contains(checks, check => check.Reply is not null);
    }

    private static Scenario Filled(AuditOptions? audit = null, int partitions = 4)
    {
        var world = new Scenario(partitions: partitions, options: new ShardOptions { Audit = audit ?? new AuditOptions() });
        world.Fill(KeyCount);
        world.Settle();
        return world;
    }

    private static IReadOnlyList<ReplicaInvariants> CheckInvariants(Scenario world) => world.Ask<IReadOnlyList<ReplicaInvariants>>(world.Nodes[0], CheckInvariants);

    private static void CheckInvariants(Shard shard, SimRequest request) => shard.Parts.Invariants.Begin(request, TimeSpan.FromMinutes(2));
}
