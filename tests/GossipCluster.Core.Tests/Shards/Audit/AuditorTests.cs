using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Audit;

namespace GossipCluster.Core.Tests.Shards.Audit;

public sealed class AuditorTests
{
    private static readonly Key Counted = Key.Of("counters", "b", "c");
    private static readonly DamageKind[] Kinds = [DamageKind.LoseItem, DamageKind.LoseKey, DamageKind.FlipPayload];

    [Fact]
    public void Equal_replicas_are_found_equal_and_all_views_are_released()
    {
        var world = Filled(nodes: 3, keys: 500);

        var report = world.Audit();

        Assert.Equal((AuditResult.Equal, 500, 0, 2), (report.Result, report.Keys, report.Differences, report.Peers.Length));
        Assert.All(world.Nodes, node => Assert.False(node.Auditor.IsBusy));
        Assert.All(world.Nodes, node => Assert.NotNull(node.Replica.Views.Open()));
    }

    [Slow]
    [Fact]
    public void Peers_keep_their_views_while_the_audit_reads_for_minutes()
    {
        var world = new AuditorWorld(keysPerStep: 1, options: new ReplicaOptions { SliceBytes = 100 });
        for (var number = 0; number < 5_000; number++) world.Write(0, Named(0), Operation.AddToSet($"{number,4000}"));

        var report = world.Audit(stepsMax: 50_000);

        Assert.InRange(world.Now, TimeSpan.FromMinutes(1.5), TimeSpan.MaxValue);
        Assert.Equal((AuditResult.Equal, 2), (report.Result, report.Peers.Length));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void The_differing_one_of_three_replicas_is_repaired_whichever_node_audits(int damaged)
    {
        var world = Filled(nodes: 3, keys: 300);
        world.Write(0, Counted, new Operation.Increment(1_000));
        (Key Key, DamageKind Kind)[] damage = [(Named(0), DamageKind.LoseItem), (Named(1), DamageKind.LoseKey), (Counted, DamageKind.FlipPayload)];
        foreach (var (key, kind) in damage) Assert.True(DamageInjector.Spoil(world.Nodes[damaged].Replica, key, kind));

        var report = world.Audit();

        Assert.Equal((AuditResult.Repaired, 3, 3), (report.Result, report.Differences, report.Repaired));
        Assert.Equal(damage.Select(one => one.Key).ToHashSet(), [.. world.Nodes[0].Found.Select(found => found.Key)]);
        Assert.All(world.Nodes[0].Found, found => Assert.True(found.HasMajority && found.Odd.Single() == world.Nodes[damaged].Name));
        Assert.Equal(3, world.Nodes[damaged].Corrupt.Count);
        Assert.Equal(3, world.Nodes[damaged].Disk.Count(record => record.Kind == RecordKind.AuditRepair));
        Assert.All(world.Nodes.Where(node => node != world.Nodes[damaged]), node => Assert.Empty(node.Disk));
        world.AssertSame();
        Assert.Equal(AuditResult.Equal, world.Audit(by: 1).Result);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 0)]
    [InlineData(3, 1)]
    public void A_large_key_is_repaired_in_slices(int nodes, int damaged)
    {
        var world = new AuditorWorld(nodes, options: new ReplicaOptions { SliceBytes = 2_000 });
        world.Write(0, Named(0), Operation.AddToSet([.. Enumerable.Range(0, 3_000).Select(number => $"{number}")]));
        var before = world.Nodes[0].Replica.LiveDots(Named(0));
        Assert.True(DamageInjector.Spoil(world.Nodes[damaged].Replica, Named(0), DamageKind.LoseItem));

        Assert.Equal(AuditResult.Repaired, world.Audit().Result);

        Assert.All(world.Nodes.Take(2), node => Assert.InRange(node.Pauses, 10, 1_000));
        Assert.Equal(before, world.Nodes[damaged].Replica.LiveDots(Named(0)));
        world.AssertSame();
    }

    [Fact]
    public void A_deleted_item_that_returned_on_one_of_three_replicas_is_removed()
    {
        var world = Filled(nodes: 3, keys: 50);
        var state = world.Nodes[2].Replica.StateOf(Named(7));
        world.Write(0, Named(7), Operation.Delete.Instance);
        Assert.True(DamageInjector.Resurrect(world.Nodes[2].Replica, Named(7), state));

        var report = world.Audit(by: 1);

        Assert.Equal(AuditResult.Repaired, report.Result);
        Assert.False(world.Nodes[2].Replica.Has(Named(7)));
        world.AssertSame();
    }

    [Fact]
    public void With_two_replicas_everything_that_is_live_on_either_is_kept()
    {
        var world = Filled(nodes: 2, keys: 50);
        var before = world.Nodes[0].Replica.Value(Named(3));
        Assert.True(DamageInjector.Spoil(world.Nodes[0].Replica, Named(3), DamageKind.LoseKey));
        Assert.True(DamageInjector.Spoil(world.Nodes[1].Replica, Named(4), DamageKind.LoseItem));

        var report = world.Audit();

        Assert.Equal((AuditResult.Repaired, 2), (report.Result, report.Repaired));
        Assert.All(world.Nodes[0].Found, found => Assert.False(found.HasMajority));
        Assert.Equal(before, world.Nodes[0].Replica.Value(Named(3)));
        world.AssertSame();
    }

    [Fact]
    public void Without_a_majority_a_replica_whose_state_does_not_arrive_is_not_overwritten()
    {
        var world = Filled(nodes: 2, keys: 50);
        var before = world.Nodes[1].Replica.Value(Named(3));
        Assert.True(DamageInjector.Spoil(world.Nodes[0].Replica, Named(3), DamageKind.LoseKey));
        world.Loses = (_, _, message) => message is AuditProtocol.State;

        Assert.Equal(AuditResult.Differs, world.Audit().Result);

        Assert.Equal(before, world.Nodes[1].Replica.Value(Named(3)));
    }

    [Fact]
    public void If_three_replicas_all_differ_everything_that_is_live_on_any_is_kept()
    {
        var world = Filled(nodes: 3, keys: 50);
        var before = world.Nodes[2].Replica.Value(Named(3));
        Assert.True(DamageInjector.Spoil(world.Nodes[0].Replica, Named(3), DamageKind.LoseKey));
        Assert.True(DamageInjector.Spoil(world.Nodes[1].Replica, Named(3), DamageKind.LoseItem));

        Assert.Equal(AuditResult.Repaired, world.Audit(by: 2).Result);

        Assert.Equal(before, world.Nodes[0].Replica.Value(Named(3)));
        world.AssertSame();
    }

    [Fact]
    public void Any_damage_of_one_replica_is_repaired_exactly() => Property.ForAll(
        Gen.Select(Gen.Int[0, 2_000], Gen.Int[0, 2], Gen.Int[0, 100_000]), (keys, damaged, seed) =>
        {
            var world = Filled(nodes: 3, keys, seed);
            var random = new Random(seed);
            var spoiled = Enumerable.Range(0, keys).Where(_ => random.Next(20) == 0).ToList();
            foreach (var number in spoiled) Assert.True(DamageInjector.Spoil(world.Nodes[damaged].Replica, Named(number), Kinds[random.Next(2)]));

            var report = world.Audit(by: random.Next(3));

            Assert.Equal((spoiled.Count, spoiled.Count), (report.Differences, report.Repaired));
            world.AssertSame();
        }, times: 8);

    [Fact]
    public void A_repair_is_written_to_disk_and_survives_a_restart()
    {
        var world = Filled(nodes: 3, keys: 20);
        DamageInjector.Spoil(world.Nodes[1].Replica, Named(5), DamageKind.LoseItem);
        Record[] damagedDisk = [.. world.Nodes[1].Replica.Snapshot(10_000)];
        world.Audit();

        var restarted = TestReplicas.New(9);
        TestReplicas.Feed(restarted, [.. damagedDisk, .. world.Nodes[1].Disk]);

        TestReplicas.AssertSame(world.Nodes[0].Replica, restarted);
        TestReplicas.AssertAuditIsTrue(restarted);
    }

    [Slow]
    [Fact]
    public void During_writes_the_states_of_one_moment_are_compared_and_no_write_is_lost()
    {
        var world = Filled(nodes: 3, keys: 4_000, keysPerStep: 1);
        for (var number = 0; number < 40; number++) DamageInjector.Spoil(world.Nodes[1].Replica, Named(100 * number), DamageKind.LoseItem);
        var writes = 0;

        var report = world.Audit(meanwhile: () =>
        {
            for (var i = 0; i < 20; i++, writes++) world.Write(i % 3, Named(1 + (writes * 7 % 5_000)), Operation.AddToSet($"w{writes}"));
        });

        // Keys that were written during the audit cannot be repaired now. The next audit repairs them.
        Assert.Equal(40, report.Differences);
        Assert.True(report.Repaired is > 0, report.ToString());
        if (report.Result != AuditResult.Repaired) Assert.Equal(AuditResult.Repaired, world.Audit(by: 2).Result);
        world.AssertSame();
        Assert.All(Enumerable.Range(0, writes), write => Assert.Contains($"w{write}", Texts(world, 1 + (write * 7 % 5_000))));
    }

    [Fact]
    public void Nothing_is_compared_if_clocks_are_never_equal()
    {
        var world = Filled(nodes: 3, keys: 10);
        world.Write(0, Named(1), Operation.AddToSet("news"), everywhere: false);

        var report = world.Audit();

        Assert.Equal(AuditResult.ClocksDiffer, report.Result);
        Assert.True(report.Took >= RunningAudit.AgreementTimeout);
        Assert.Empty(world.Nodes[0].Found);
    }

    [Fact]
    public void A_replica_that_is_behind_does_not_prevent_comparison_of_the_others()
    {
        var world = Filled(nodes: 3, keys: 10);
        world.Write(2, Named(1), Operation.AddToSet("news"), everywhere: false);
        DamageInjector.Spoil(world.Nodes[1].Replica, Named(2), DamageKind.LoseKey);

        var report = world.Audit();

        Assert.Equal((AuditResult.Repaired, 1), (report.Result, report.Peers.Length));
        Assert.Equal(world.Nodes[0].Replica.Value(Named(2)), world.Nodes[1].Replica.Value(Named(2)));
    }

    [Fact]
    public void A_silent_peer_is_left_out_and_the_others_are_compared()
    {
        var world = Filled(nodes: 3, keys: 10);
        world.Loses = (from, to, _) => from == world.Nodes[2].Name || to == world.Nodes[2].Name;

        Assert.Equal([world.Nodes[1].Name], world.Audit().Peers);

        world.Loses = (_, _, _) => true;
        Assert.Equal(AuditResult.NoPeer, world.Audit().Result);
    }

    [Fact]
    public void Lost_messages_cause_delays_but_no_wrong_repairs() => Property.ForAll(Gen.Int[0, 100_000], seed =>
    {
        var world = Filled(nodes: 3, keys: 200, seed);
        var random = new Random(seed);
        for (var number = 0; number < 30; number++) DamageInjector.Spoil(world.Nodes[random.Next(2)].Replica, Named(number * 6), Kinds[random.Next(3)]);
        world.Loses = (_, _, _) => random.Next(10) == 0;
        world.Audit();

        world.Loses = (_, _, _) => false;
        for (var round = 0; round < 3; round++) world.Audit(by: 2);
        world.AssertSame();
    }, times: 10);

    [Slow]
    [Fact]
    public void A_view_that_falls_behind_is_dropped_and_needs_no_memory()
    {
        var world = Filled(nodes: 1, keys: 0);
        var replica = world.Nodes[0].Replica;
        for (var batch = 0; batch < 11; batch++) Write(batch, "a");
        var view = replica.Views.Open()!;
        for (var batch = 0; batch < 10; batch++) Write(batch, "b");
        Assert.False(view.IsBroken);

        Write(10, "b");

        Assert.True(view.IsBroken);

        void Write(int batch, string element)
        {
            for (var number = 0; number < AuditView.KeptKeysMax / 10; number++) replica.Stage(DataType.Set, Named((batch * 10_000) + number), Operation.AddToSet(element), default);
            replica.CommitAll();
        }
    }

    [Fact]
    public void The_number_of_views_is_limited_and_they_are_released()
    {
        var replica = Filled(nodes: 1, keys: 1).Nodes[0].Replica;
        AuditView?[] views = [.. Enumerable.Range(0, AuditViews.CountMax + 1).Select(_ => replica.Views.Open())];

        Assert.Null(views[^1]);
        replica.Views.Release(views[0]!);
        Assert.NotNull(replica.Views.Open());
    }

    [Slow]
    [Fact]
    public void One_damaged_key_among_forty_thousand_needs_only_kilobytes_of_messages()
    {
        var world = Filled(nodes: 3, keys: 40_000);
        DamageInjector.Spoil(world.Nodes[1].Replica, Named(7_777), DamageKind.LoseItem);

        Assert.Equal(1, world.Audit().Repaired);

        Assert.InRange(world.MessageBytes, 1, 6_000);
    }

    [Slow]
    [Fact]
    public void A_leaf_with_more_keys_than_fit_into_a_message_is_compared_in_parts()
    {
        var world = Filled(nodes: 3, keys: 0);
        var start = new string('-', 1_000);
        Key[] keys = [.. Enumerable.Range(0, int.MaxValue).Select(number => Key.Of("sets", "b", $"{start}{number}")).Where(key => MerkleTree.LeafOf(key.Hash) == 5).Take(150)];
        foreach (var key in keys) world.Write(0, key, Operation.AddToSet("x"));
        foreach (var key in keys) Assert.True(DamageInjector.Spoil(world.Nodes[0].Replica, key, DamageKind.LoseKey));

        Assert.Equal(150, world.Audit().Repaired);

        // 64 KiB of keys fit into a message, so each of the two peers sends three.
        Assert.Equal(6, world.Messages.OfType<AuditProtocol.Keys>().Count());
        world.AssertSame();
    }

    [Fact]
    public void An_answer_that_does_not_match_its_request_ends_the_comparison()
    {
        var world = Filled(nodes: 1, keys: 10);
        var view = world.Nodes[0].Replica.Views.Open()!;
        view.Walk(10);
        var (a, b) = ((Named(1), (UInt128)1), (Named(2), (UInt128)2));

        var comparison = new TreeComparison(view, (_, _) => { });
        Assert.False(comparison.TryReceive(new AuditProtocol.Refused()));
        Assert.False(comparison.TryReceive(new AuditProtocol.Keys(true, [])));
        Assert.False(comparison.TryReceive(new AuditProtocol.Hashes([1, 2])));
        Assert.True(comparison.TryReceive(new AuditProtocol.Hashes([1])));
        Assert.True(comparison.TryReceive(new AuditProtocol.Hashes([.. Enumerable.Repeat((UInt128)1, 32)])));
        Assert.True(comparison.TryReceive(new AuditProtocol.Hashes([.. Enumerable.Repeat((UInt128)1, 1_024)])));

        // Without progress, the same keys would be requested forever.
        Assert.False(comparison.TryReceive(new AuditProtocol.Keys(false, [])));
        Assert.True(comparison.TryReceive(new AuditProtocol.Keys(false, [a, b])));
        Assert.False(comparison.TryReceive(new AuditProtocol.Keys(false, [a])));
        Assert.True(comparison.TryReceive(new AuditProtocol.Keys(true, [])));
    }

    private static AuditorWorld Filled(int nodes, int keys, int seed = 1, int keysPerStep = 4_096)
    {
        var world = new AuditorWorld(nodes, seed, keysPerStep);
        var first = world.Nodes[0].Replica;
        for (var number = 0; number < keys; number++)
        {
            Assert.Null(first.Stage(DataType.Set, Named(number), Operation.AddToSet($"x{number}", $"y{number}"), default).Error);
            if (number % 500 == 499) first.Commit(first.Seal());
        }

        first.Commit(first.Seal());
        var state = TestReplicas.Everything(first, 5, bytesMax: 100_000);
        foreach (var node in world.Nodes.Skip(1)) TestReplicas.Feed(node.Replica, state);
        return world;
    }

    private static IEnumerable<string> Texts(AuditorWorld world, int number) => ((DataValue.Elements)world.Nodes[2].Replica.Read(Named(number))!).Texts;

    private static Key Named(int number) => Key.Of("sets", "b", $"k{number}");
}
