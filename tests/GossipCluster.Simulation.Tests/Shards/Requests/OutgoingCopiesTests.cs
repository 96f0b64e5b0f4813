using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

public sealed class OutgoingCopiesTests
{
    private const int Writes = 200;

    [Theory]
    [InlineData(DataType.Counter, 1, false)]
    [InlineData(DataType.Counter, 1, true)]
    [InlineData(DataType.Set, Writes, false)]
    [InlineData(DataType.Set, Writes, true)]
    public void The_writes_of_a_turn_to_one_key_reach_a_peer_in_one_message_and_none_twice(DataType type, int recordsMin, bool sendsEarly)
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, turnTime: TimeSpan.Zero, sendsEarly: sendsEarly);
        var copies = world.Hold<PeerMessage.Copies>(to: world[1]);

        var writes = Enumerable.Range(0, Writes).Select(number => type == DataType.Set
            ? world.AddBy(world[0], $"e{number}")
            : world.IncrementBy(world[0])).ToList();
        world.Settle();

        var message = Assert.IsType<PeerMessage.ReplicateAll>(Assert.Single(copies.Contents));
        Assert.Equal((Writes, true), (message.Ops.Count, message.IsWhole));
        Assert.InRange(message.Records.Count, recordsMin, recordsMin + 1);
        Assert.All(writes, write => Assert.IsType<WriteReply.Written>(write.Reply));
    }

    [Fact]
    public void A_node_that_has_just_become_the_only_primary_still_sends_every_write_of_its_batch()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 1, turnTime: TimeSpan.Zero);
        world.Hold<PeerMessage.SyncPart>();
        world.AddUnsettled(world[1], "p");
        world.AddUnsettled(world[1], "q");

        world[1].See(world.PreferredFromHereOn(world[1]));
        world.Settle();

        Assert.Equal("{p q}", world.Value(world[0]));
    }

    [Fact]
    public void Writes_that_travel_without_their_past_each_bring_the_new_names_of_what_they_supersede()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, logEntriesMax: 1, turnTime: TimeSpan.Zero);
        var (a, b) = (world[0], world[1]);
        world.Add(a, "x");
        world.Crash(a);
        world.Start(a);
        world.IdCompaction(a);

        // The log has room for one entry, so the remove is not in the past of the last add.
        world.BeginWrite(a, world.Set, Operation.RemoveFromSet("x"));
        world.AddBy(a, "p");
        world.AddBy(a, "q");
        world.Settle();

        Assert.Equal("{p q}", world.Value(b));
        world.End();
    }

    [Fact]
    public void Primaries_that_coordinate_nothing_shorten_their_logs_without_a_sync()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        world.Hold<PeerMessage.SyncRequest>();

        for (var number = 0; number < Writes; number++) world.Add(world[0], $"e{number}");

        Assert.All(world.Nodes, node => Assert.InRange(node.ReplicaOf(0).Log.EntryCount, 0, Writes / 2));
    }

    [Fact]
    public void A_key_whose_past_is_too_long_does_not_spoil_the_acknowledgement_of_the_others()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, turnTime: TimeSpan.Zero);
        world.Hold<PeerMessage.SyncRequest>();
        var missed = world.Hold<PeerMessage.Copies>(to: world[1]);
        for (var number = 0; number < Writes; number++) world.AddBy(world[0], $"e{number}");
        world.Settle();
        missed.Close();
        var copies = world.Hold<PeerMessage.Copies>(to: world[1]);

        world.AddBy(world[0], "p");
        world.IncrementBy(world[0]);
        world.AddBy(world[0], "q");
        world.Settle();

        var sent = copies.Contents.Cast<PeerMessage.Copies>()
            .Select(message => (message.Ops.Count, message.Records.Count, message.IsWhole));
        Assert.Equal([(1, 1, true), (2, 2, false)], sent.Order());
    }
}
