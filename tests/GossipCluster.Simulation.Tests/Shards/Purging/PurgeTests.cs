using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Purging;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Simulation.Tests.Shards.Purging;

/// <summary>When the steps of a purge are done, no snapshot would contain deleted data. A client keeps writing meanwhile.</summary>
[Slow]
public sealed class PurgeTests
{
    private static readonly Key Secret = Key.Of("things", "b", "secret");
    private static readonly Key Plain = Key.Of("things", "b", "plain");
    private static readonly Key Busy = Key.Of("things", "b", "busy");

    private readonly Scenario _world = new(nodes: 4, hasRealTimes: true);

    [Fact]
    public void Without_notes_a_purge_does_not_wait_for_the_retry_window()
    {
        Write(Secret, DataType.Register, Operation.AssignText("secret"));
        Write(Secret, DataType.Register, Operation.Delete.Instance);

        AssertPurged(secondsMax: 20, isBusy: false);
    }

    [Fact]
    public void It_outlasts_the_note_about_a_removed_element()
    {
        Write(Plain, DataType.Set, Operation.AddToSet("secret", "tea"), hasId: true);
        Write(Plain, DataType.Set, Operation.RemoveFromSet("secret"), hasId: true);

        AssertPurged(secondsMax: 360);
        Assert.True(_world[0].ReplicaOf(0).Has(Plain));
    }

    [Fact]
    public void It_outlasts_the_note_about_a_deleted_counter()
    {
        Write(Secret, DataType.Counter, new Operation.Increment(1));
        Write(Secret, DataType.Counter, Operation.Delete.Instance);

        AssertPurged(secondsMax: 360);
    }

    [Fact]
    public void It_waits_for_an_audit_that_delays_the_cleanup()
    {
        Write(Secret, DataType.Counter, new Operation.Increment(1));
        _world.Pass(1);
        _world.World.Write(_world[1], Secret, DataType.Counter, Operation.Delete.Instance);
        Write(Secret, DataType.Counter, new Operation.Increment(1));
        _world.Pass(120);
        Assert.Equal(1, Assert.IsType<DataValue.Counter>(_world[0].ReplicaOf(0).Read(Secret)).Sum);
        Write(Secret, DataType.Counter, Operation.Delete.Instance);
        var views = _world[0].ReplicaOf(0).Views;
        var audited = views.Open()!;
        Assert.False(RunStep(PurgeStep.Keys, _world.Now + TimeSpan.FromSeconds(400), isBusy: false));

        views.Release(audited);

        AssertPurged(secondsMax: 60, isBusy: false);
    }

    [Fact]
    public void It_outlasts_an_expired_key_and_the_note_that_this_leaves()
    {
        _world.WriteExpiring(_world[0], Secret, Operation.AssignText("secret"), TimeSpan.FromSeconds(1), hasId: true);
        _world.Pass(1);

        AssertPurged(secondsMax: 360);
    }

    [Fact]
    public void It_waits_for_a_node_that_has_missed_the_delete_and_for_the_hints()
    {
        Write(Plain, DataType.Register, Operation.AssignText("secret"));
        _world.Crash(_world[2]);
        Write(Secret, DataType.Register, Operation.AssignText("secret"));
        Write(Secret, DataType.Register, Operation.Delete.Instance);
        Write(Plain, DataType.Register, Operation.Delete.Instance);
        Assert.False(RunStep(PurgeStep.Keys, _world.Now + TimeSpan.FromSeconds(60), isBusy: false));

        _world.Start(_world[2]);

        AssertPurged(secondsMax: 60, isBusy: false);
    }

    [Theory]
    [InlineData("DEL k", 60)]
    [InlineData("GETDEL k", 3700)]
    public void It_outlasts_only_those_kept_replies_that_have_data(string delete, int secondsMax)
    {
        RunInBucket("SET k secret");
        RunInBucket(delete);

        AssertPurged(secondsMax, isBusy: false);
    }

    [Fact]
    public void A_former_voter_gives_up_its_last_proposal()
    {
        var leaving = _world[1];
        RunInBucket("SET k secret");
        _world.Hold<VoteRequest>(to: leaving);
        _world.Change(ring => ring.Without(leaving.Name));
        _world.Pass(60);
        RunInBucket("DEL k");
        Assert.Contains(leaving.ReplicaOf(0).Ballots.All, ballot => ballot.Slot?.Records.Count > 0);

        AssertPurged(secondsMax: 60, isBusy: false);
    }

    private void AssertPurged(int secondsMax, bool isBusy = true)
    {
        Assert.Contains(_world.Nodes, HasSecret);
        var end = _world.Now + TimeSpan.FromSeconds(secondsMax);

        Assert.True(RunStep(PurgeStep.Keys, end, isBusy));
        Assert.True(RunStep(PurgeStep.Copies, end, isBusy));

        Assert.DoesNotContain(_world.Nodes, HasSecret);
    }

    private bool RunStep(PurgeStep step, TimeSpan end, bool isBusy)
    {
        while (_world.Now < end)
        {
            if (isBusy)
            {
                Write(Busy, DataType.Set, Operation.AddToSet("x"), hasId: true);
                Write(Busy, DataType.Set, Operation.RemoveFromSet("x"), hasId: true);
            }

            List<PurgeWait> waits = [];
            foreach (var node in _world.Nodes.Where(node => node.IsAlive))
                node.Do(shard => waits.Add(shard.Parts.Purges.Advance("purge", step)));
            if (waits.Max() == PurgeWait.Nothing) return true;

            _world.Pass(1);
        }

        return false;
    }

    private static bool HasSecret(SimNode node) => node.Protocols
        .SelectMany(protocol => protocol.Replica.Snapshots.InSlices(bytesMax: 1 << 20))
        .Any(record => record?.Bytes.Span.IndexOf("secret"u8) >= 0);

    private void Write(Key key, DataType type, Operation operation, bool hasId = false)
    {
        var write = _world.World.Write(_world[0], key, type, operation, id: hasId ? _world.World.NewWriteId() : null);
        _world.SettleUntil(() => write.Reply is not null);
        Assert.True(write.IsAcknowledged, $"{write.Reply}");
    }

    private void RunInBucket(string words)
    {
        var run = new RunInBucket([Operation.Utf8(words.Split(' '))], Seed: 1, IsTransaction: true);
        var command = new WriteCommand(Key.OfAtomicBucket("redis-atomic", "16"), DataType.Map, run, new WriteQuorum(3, 2, 2, 0, 0))
        {
            Timeout = TimeSpan.FromSeconds(10), TimeToLive = new TimeToLive(TimeToLive.Never), Deciding = Deciding.Always,
        };
        var request = new Request();
        _world[0].Do(shard => shard.Write(request, command, new ReplicaAddress(3, 0), trace: null));
        _world.SettleUntil(() => request.Reply is not null);
        Assert.IsType<WriteReply.Written>(request.Reply);
    }

    private sealed class Request : IReply<WriteReply>
    {
        public WriteReply? Reply { get; private set; }

        public void Send(WriteReply reply) => Reply = reply;
    }
}
