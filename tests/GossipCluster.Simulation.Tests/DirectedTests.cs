using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <summary>Scenarios that once failed or were in doubt.</summary>
public sealed class DirectedTests
{
    public static TheoryData<Mutant> Chains => [.. DirectedChains.All.Keys];

    [Theory]
    [MemberData(nameof(Chains))]
    public void Every_scenario_succeeds_if_no_rule_is_broken(Mutant withoutWhich)
    {
        DirectedChains.All[withoutWhich].Run(Mutant.None);
    }

    /// <summary>
    /// A client repeats an add, and only knows the answer of the first node, which the others cannot reach. Its remove there must also take what the second node did.
    /// </summary>
    [Fact]
    public void A_remove_in_a_split_covers_all_copies_of_a_write()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.Cut(a, b);
        world.Cut(a, c);
        var add = world.AddOnce(a, "p");
        var token = world.Read(a);
        world.AddOnce(b, "p", again: add);

        var remove = world.Remove(b, "p", token);

        Assert.IsType<WriteOutcome.Written>(remove.Outcome);
        world.End();
        Assert.Equal("{}", world.Value(b));
    }

    /// <summary>On one side of a split the key expires. It must be kept there, because the other side has renewed it.</summary>
    [Fact]
    public void A_key_that_was_renewed_on_the_other_side_of_a_split_is_kept()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2, expires: true);
        var (a, b) = (world[0], world[1]);
        world.WriteFor(a, TimeSpan.FromSeconds(5), Operation.AddToSet("p"));
        world.Cut(a, b);
        world.WriteFor(b, TimeSpan.FromMinutes(2));

        world.PassExpiry(TimeSpan.FromSeconds(30));

        Assert.Equal(("nothing", "{p}"), (world.Value(a, world.OtherSet), world.Value(b, world.OtherSet)));
        world.Heal();
        world.Sync(a, b);
        Assert.Equal("{p}", world.Value(a, world.OtherSet));
        world.End();
    }

    [Fact]
    public void What_has_expired_is_deleted_although_a_member_has_been_away_for_an_hour()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, expires: true);
        world.WriteFor(world[1], TimeSpan.FromSeconds(5), Operation.AddToSet("p"));
        world.Crash(world[0]);
        world.PassExpiry(TimeSpan.FromSeconds(30));
        Assert.Equal(1, world.KeyCount(world[1]));

        world.PassExpiry(TimeSpan.FromHours(1));

        Assert.All((SimNode[])[world[1], world[2]], node => Assert.Equal(0, world.KeyCount(node)));
        world.End();
        Assert.Equal(0, world.KeyCount(world[0]));
    }

    [Fact]
    public void What_has_expired_is_deleted_once_all_members_agree()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, expires: true);
        world.WriteFor(world[0], TimeSpan.FromSeconds(5), Operation.AddToSet("p"));
        Assert.Equal(1, world.KeyCount(world[1]));

        world.PassExpiry(TimeSpan.FromSeconds(30));

        Assert.All((SimNode[])[world[0], world[1], world[2]], node => Assert.Equal(0, world.KeyCount(node)));
        world.End();
    }

    [Fact]
    public void A_write_whose_only_disk_was_lost_returns_with_a_later_write()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 1);
        var (primary, b) = (world[0], world[1]);
        world.CopyDisk(b);
        var former = b.Disk.Id!.Value;
        world.Unheard(() => world.Add(b, "q"));
        var late = world.Late(() => world.Add(b, "s"));
        world.PutCopyBack(b);
        world.Start(b);
        Assert.NotEqual(former, b.Disk.Id);
        Assert.True(b.ClockOf(0).IsEmpty);

        late.Deliver();
        world.Settle();
        Assert.Equal("{q s}", world.Value(primary));
        Assert.True(primary.ClockOf(0).LastOf(former) > 0);

        // From now on it behaves like any other write.
        world.Add(b, "r");
        world.Remove(primary, "q", world.Read(primary));
        world.End();
        Assert.Equal("{r s}", world.Value(primary));
    }

    [Fact]
    public void Lost_writes_return_completely_although_an_older_copy_has_some_of_them()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 1);
        var (primary, b) = (world[0], world[1]);
        var increment = Operation.UpdateField(DataType.Counter, "n", new Operation.Increment(1));
        world.Unheard(() => world.UpdateMap(b, increment));
        world.CopyDisk(b);
        var copied = b.ClockOf(0);
        world.Unheard(() => world.UpdateMap(b, increment));
        var late = world.Late(() => world.UpdateMap(b, Operation.UpdateField(DataType.Set, "s", Operation.AddToSet("r"))));
        var lost = b.ClockOf(0);
        world.PutCopyBack(b);
        world.Start(b);
        Assert.Equal(copied, b.ClockOf(0));

        late.Deliver();
        world.Settle();
        Assert.Equal(lost, primary.ClockOf(0));
        var value = world.Value(primary, world.Map);
        Assert.Contains("=2", value, StringComparison.Ordinal);

        world.End();
        Assert.Equal(value, world.Value(primary, world.Map));
        Assert.True(b.ClockOf(0).IsEmpty);
    }

    [Fact]
    public void Two_requests_for_a_full_transfer_do_not_restart_each_other_forever()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2, logEntriesMax: 1, partBytesMax: 1);
        var (a, b) = (world[0], world[1]);
        world.Crash(b);
        world.Add(a, "q", world.Set);
        world.Add(a, "q", world.OtherSet);
        world.Start(b);

        var asks = world.Hold<PeerMessage.TransferRequest>(b, a);
        world.Sync(b, a);
        world.Sync(b, a);
        Assert.Equal(2, asks.Count);
        asks.Release();
        world.Settle();

        Assert.Equal(a.ClockOf(0), b.ClockOf(0));
        world.End();
    }

    [Fact]
    public void The_end_of_an_empty_transfer_does_not_complete_another_one()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2, logEntriesMax: 1, partBytesMax: 1);
        var (a, b) = (world[0], world[1]);
        world.Crash(b);
        world.Add(a, "q", world.Set);
        world.Add(a, "q", world.OtherSet);
        world.Start(b);
        var asks = world.Hold<PeerMessage.TransferRequest>(b, a);
        world.Sync(b, a);
        asks.Deliver();
        world.Settle();

        // b has one of two keys. The source loses its disk and has nothing left to send.
        world.LoseDisk(a);
        world.Start(a);
        asks.Release();
        world.Settle();

        Assert.True(b.ClockOf(0).IsEmpty);
        Assert.Empty(b.Protocols[0].Replica.Keys);
        world.End();
    }

    [Fact]
    public void A_delta_that_is_no_longer_in_the_log_still_needs_earlier_writes()
    {
        // The log has no room for deltas, so a cannot tell whether the earlier writes are complete unless the receiver has them.
        var world = new Scenario(Mutant.None, nodes: 3, n: 2, logDeltaBytesMax: 1);
        var (a, b, fallback) = (world[0], world[1], world[2]);
        world.Unheard(() => world.Add(a, "q"));

        // b stores the write, but its acknowledgement does not count. a no longer knows what b has, and asks the fallback instead.
        var second = world.WithoutCatchUp(() => world.Add(a, "r"));

        Assert.Equal("{r}", world.Value(b));
        Assert.Equal("{r}", world.Value(fallback));
        Assert.False(second.IsAcknowledged);
        world.End();
    }

    [Fact]
    public void An_emptied_fallback_does_not_build_on_its_old_counter_share()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 2);
        var (one, two, fallback, other) = (world[0], world[1], world[2], world[3]);
        world.Crash(one);
        world.Crash(two);
        world.Increment(fallback);
        Assert.Equal("1", world.Value(other, world.Counter));
        world.Start(one);
        world.Start(two);
        world.Increment(fallback);
        world.Offer(fallback, to: one);
        world.Offer(fallback, to: two);
        Assert.True(fallback.ClockOf(0).IsEmpty);

        // The other fallback has the first share but not the second.
        world.Crash(one);
        world.Crash(two);
        world.Increment(other);
        Assert.Equal("2", world.Value(fallback, world.Counter));
        world.Increment(fallback);

        world.End();
        Assert.Equal("4", world.Value(one, world.Counter));
    }

    [Fact]
    public void A_write_is_sent_again_after_an_answer_that_does_not_count()
    {
        // b's log records only the key of the changes that came with a's repair, and b does not know what a has.
        var world = new Scenario(Mutant.None, nodes: 2, n: 2);
        var (a, b) = (world[0], world[1]);
        world.Unheard(() => world.Add(a, "p"));
        world.Unheard(() => world.Add(a, "q"));
        world.Repair(behind: b, by: a);
        Assert.Equal("{p q}", world.Value(b));

        var remove = world.Remove(b, "p", world.Read(b));

        Assert.Equal(new WriteOutcome.Written(2, 2, 2, false), remove.Outcome);
        world.End();
    }

    [Fact]
    public void A_read_waits_for_slow_primaries_if_a_new_primary_is_behind()
    {
        var world = new Scenario(Mutant.None, nodes: 5, n: 3);
        var (a, b, c, newcomer) = (world[0], world[1], world[2], world[3]);
        world.Add(a, "o");
        world.Unheard(() => world.Add(a, "p"), by: b);
        var ring = world.PreferredFromHereOn(newcomer);
        for (var place = 0; place < world.MemberCount; place++) world[place].See(ring);
        var fromA = world.HoldAnswers(a, b);
        var fromC = world.HoldAnswers(c, b);

        var read = world.ReadWith(b, r: 2);
        Assert.Null(read.Outcome);
        fromA.Release();
        world.Settle();

        Assert.Equal("{o p}", Simulation.Render(read.Joined!.Value));
        fromC.Release();
        world.End();
    }

    [Fact]
    public void A_watcher_receives_everything_although_its_first_data_is_lost_on_the_way()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 1, isWatched: true);
        var (primary, other) = (world[0], world[1]);
        world.Add(primary, "p");
        var parts = world.Hold<CoordinationMessage.FeedPart>(primary, other);
        world.WatchAt(other);

        // The first part contains the position of the source. The watcher then requests all values, and the reply is lost.
        parts.Deliver();
        world.Settle();
        Assert.Equal(1, parts.Count);
        parts.Close();

        world.End();
    }

    [Fact]
    public void A_watcher_receives_everything_although_its_source_hands_its_data_off_meanwhile()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 1, isWatched: true);
        var (primary, fallback, other) = (world[0], world[1], world[2]);
        world.Crash(primary);
        world.Add(fallback, "p");
        var requests = world.Hold<CoordinationMessage.FeedRequest>(other, fallback);
        world.WatchAt(other);
        requests.Deliver();
        world.Settle();
        Assert.Equal(1, requests.Count);

        // The fallback has reported its position. Before the watcher's request for all values arrives, it delivers its hints and deletes them.
        world.Cut(other, primary);
        world.Start(primary);
        world.Offer(fallback, primary);
        Assert.Equal("nothing", world.Value(fallback));
        requests.Release();
        world.Settle();

        world.End();
    }

    /// <summary>
    /// A new node replaces c. It has synced with all members, but a and c still use the old ring. They are a majority there, so the copy on the new
    /// node must not count yet.
    /// </summary>
    [Fact]
    public void The_copy_of_a_new_primary_counts_once_a_majority_sees_its_ring()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 3);
        var (a, b, c, newcomer) = (world[0], world[1], world[2], world[3]);
        world.Add(a, "o");
        var ring = world.PreferredFromHereOn(newcomer);
        b.See(ring);
        newcomer.See(ring);
        foreach (var member in (SimNode[])[a, b, c]) world.Sync(newcomer, member);
        var toA = world.Hold<PeerMessage.Copies>(b, a);

        var add = world.Add(b, "p");
        Assert.Null(add.Outcome);
        Assert.Equal("{o}", Simulation.Render(world.ReadBeside(slow: b, at: c).Joined!.Value));

        toA.Release();
        world.Settle();
        Assert.IsType<WriteOutcome.Written>(add.Outcome);
        world.End();
    }

    /// <summary>
    /// The one case in which W + R > N is not sufficient (see <c>ReplicaRole</c>): R is a minority, and the reading node does not know the
    /// newest ring.
    /// </summary>
    [Fact]
    public void A_minority_read_includes_writes_of_new_primaries_once_its_node_sees_the_ring()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 2);
        var (stays, leaves, joins) = (world[0], world[1], world[3]);
        world.Add(stays, "o");
        var ring = world.PreferredFromHereOn(joins);
        foreach (var node in (SimNode[])[stays, world[2], joins]) node.See(ring);
        world.Sync(joins, stays);
        Assert.IsType<WriteOutcome.Written>(world.Add(stays, "p").Outcome);

        Assert.Equal("{o}", Simulation.Render(world.ReadWith(leaves, r: 1).Joined!.Value));
        leaves.See(ring);
        var read = world.ReadWith(leaves, r: 1);
        world.Settle();

        Assert.Equal("{o p}", Simulation.Render(read.Joined!.Value));
        world.End();
    }

    [Fact]
    public void A_read_repairs_a_primary_that_is_behind()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 2);
        var (a, b, client) = (world[0], world[1], world[2]);
        world.Unheard(() => world.Add(a, "p"), by: b);
        Assert.Equal("nothing", world.Value(b));

        var read = world.ReadWith(client, r: 2);
        world.Settle();

        Assert.IsType<ReadOutcome.Found>(read.Outcome);
        Assert.Equal("{p}", world.Value(b));
        world.End();
    }

    [Fact]
    public void A_counter_share_with_a_new_name_is_superseded_on_nodes_that_know_only_the_old_name()
    {
        // The log has room for one entry, so the next write removes the compaction from it.
        var world = new Scenario(Mutant.None, nodes: 2, n: 2, logEntriesMax: 1);
        var (a, b) = (world[0], world[1]);
        IncrementAndRestart(world, a);
        world.IdCompaction(a);

        world.Increment(a);

        Assert.Equal("2", world.Value(b, world.Counter));
        world.End();
    }

    [Fact]
    public void A_late_write_is_applied_on_an_older_disk_that_does_not_know_the_new_names()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2);
        var (a, b) = (world[0], world[1]);
        IncrementAndRestart(world, a);
        world.CopyDisk(b);
        world.IdCompaction(a);
        world.Sync(b, a);
        var late = world.Late(() => world.Increment(a), to: b);
        world.PutCopyBack(b);
        world.Start(b);

        late.Deliver();
        world.Settle();

        Assert.Equal("2", world.Value(b, world.Counter));
        world.End();
    }

    [Fact]
    public void A_late_part_of_a_sync_is_ignored_on_an_older_disk_that_does_not_know_the_new_names()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2);
        var (a, b) = (world[0], world[1]);
        IncrementAndRestart(world, a);
        world.CopyDisk(b);
        world.IdCompaction(a);
        world.Sync(b, a);
        world.Unheard(() => world.Increment(a), by: b);
        var parts = world.Hold<PeerMessage.SyncPart>(a, b);
        world.Sync(b, a);
        parts.Close();
        world.PutCopyBack(b);
        world.Start(b);

        parts.Deliver();
        world.Settle();

        Assert.Equal("1", world.Value(b, world.Counter));
        world.End();
    }

    [Fact]
    public void A_strict_read_does_not_return_the_second_copy_of_a_removed_add()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.CutOff(a);
        world.AddOnce(b, "p", again: world.AddOnce(a, "p"));
        Assert.True(world.Remove(c, "p", world.Read(a)).IsAcknowledged);

        Assert.IsType<Core.Shards.Requests.ReadReply.Unsatisfied>(world.ReadBy(b, world.Set, pr: 2));
        Assert.IsType<Core.Shards.Requests.ReadReply.Found>(world.ReadBy(b, world.Set));

        world.Heal();
        world.Settle();
        Assert.Equal("{}", Simulation.Render(Assert.IsType<Core.Shards.Requests.ReadReply.Found>(world.ReadBy(b, world.Set, pr: 2)).Value));
        world.End();
    }

    [Fact]
    public void A_fallback_is_not_sent_the_whole_past_of_a_busy_key_with_each_write()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 3);
        world.Crash(world[1]);
        world.Crash(world[2]);
        world.Settle();
        for (var i = 0; i < 200; i++) world.Add(world[0], $"element {i}");

        var last = world.Add(world[0], "last").Attempts[0];

        Assert.Equal(2, last.Written!.Copies);
        Assert.Empty(last.AskedAgain);

        // But it must have all of it, however old.
        world.LoseDisk(world[3]);
        world.Start(world[3]);
        Assert.Single(world.Add(world[0], "again").Attempts[0].AskedAgain);
        Assert.Equal(world.Value(world[0]), world.Value(world[3]));
    }

    [Fact]
    public void A_peer_that_lacks_one_old_write_of_a_busy_key_does_not_have_its_past()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        world.Crash(world[2]);
        var writes = Enumerable.Range(0, 200).Select(i => world.Add(world[0], $"element {i}")).ToList();
        var replica = world[0].ReplicaOf(0);

        Assert.True(replica.HasWithPast(world.Set, writes[^1].Delta, replica.Clock));
        Assert.All(writes, write => Assert.False(replica.HasWithPast(world.Set, writes[^1].Delta, replica.Clock.Except(write.Write!.Own))));
    }

    /// <summary>The node increments the counter once and restarts with a new id.</summary>
    private static void IncrementAndRestart(Scenario world, SimNode node)
    {
        world.Increment(node);
        world.Crash(node);
        world.Start(node);
    }
}
