using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Tests;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class CleanupQueuesTests
{
    private const long MadeAt = 1_700_000_000_000;

    private static readonly Key Datum = Key.Of("t", "b", "k");

    [Theory]
    [InlineData("SET a EX 60", "SET b EX 60")]
    [InlineData("SET a EX 60", "SET b")]
    [InlineData("SET a EX 60", "EXPIRE 10")]
    [InlineData("SET a EX 60", "PERSIST")]
    [InlineData("HSET a 1 b 2; EXPIRE 60", "HSET a 3; EXPIRE 60")]
    [InlineData("SADD a; EXPIRE 60", "DEL; SADD b")]
    public void Replacing_or_renewing_a_key_leaves_no_work_for_the_cleanup(string first, string second)
    {
        var replica = TestReplicas.New(0);
        replica.Run(first);
        var before = replica.Clock;

        replica.Run(second, at: 1000);

        Assert.NotEqual(before, replica.Clock);
        Assert.False(replica.Cleanup.HasNotes);
    }

    [Fact]
    public void A_note_about_a_write_is_due_when_that_write_is_settled()
    {
        var replica = WithRemovedElement();

        var (dueAt, _) = replica.Settled.Delete(Datum, replica.Durable.TreeOf(Datum), now: 0, null, Slicer.Unlimited).GetResult();

        Assert.Equal(MadeAt, dueAt);
    }

    [Fact]
    public void A_key_that_waits_loses_its_note_as_soon_as_the_write_is_settled()
    {
        var replica = WithRemovedElement();
        replica.Settled.UpTo = MadeAt - 1;
        Assert.False(CleanUp(replica));
        Assert.False(CleanUp(replica));

        replica.Settled.UpTo = MadeAt;

        Assert.True(CleanUp(replica));
    }

    [Fact]
    public void An_edit_ends_the_wait_of_a_key()
    {
        var queues = new CleanupQueues();
        queues.AddWithNotes(Datum, MadeAt);
        Assert.Equal((Datum, MadeAt), queues.FirstWithNotes);

        queues.NoteEdits(new KeyTable(), Datum, ItemTree.Empty, []);

        Assert.Equal((Datum, 0), queues.FirstWithNotes);
        Assert.Equal(1, queues.NoteCount);
    }

    private static Replica WithRemovedElement()
    {
        var replica = TestReplicas.New(0);
        replica.Stage(DataType.Set, Datum, Operation.AddToSet("x"), TestReplicas.Now with { Id = new WriteId(MadeAt, 1) });
        replica.CommitAll();
        replica.Write(DataType.Set, Datum, Operation.RemoveFromSet("x"));
        return replica;
    }

    private static bool CleanUp(Replica replica) => replica.Cleanup.StageSettled(keysMax: 10, deletes: true, Slicer.Unlimited).GetResult();
}
