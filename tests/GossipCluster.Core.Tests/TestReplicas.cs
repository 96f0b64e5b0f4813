using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests;

/// <summary>Steps that many tests of replicas need.</summary>
internal static class TestReplicas
{
    public static readonly WriteContext Now = new(new DateTimeOffset(1_000, TimeSpan.Zero));

    /// <summary>The id of the replica with this index: nodes a, b, c and so on.</summary>
    public static ReplicaId Id(int index) => new(NodeName.Of(((char)('a' + index)).ToString()), 0x1000UL + (ulong)index);

    public static Replica New(int index, ReplicaOptions? options = null) => new(Id(index), options);

    /// <summary>Stages an operation that must be accepted, and commits it.</summary>
    public static Delta? Write(this Replica replica, DataType type, Key key, Operation operation, DotSet? observed = null)
    {
        var result = replica.Stage(type, key, operation, Now with { Observed = observed });
        Assert.True(result.Error is null, result.Error?.Sentence);
        replica.CommitAll();
        return result.Delta;
    }

    /// <summary>Like <see cref="Write"/>, with shares as 0.3 stored them.</summary>
    public static Delta? WriteOldForm(this Replica replica, DataType type, Key key, Operation operation)
    {
        var context = Now with { StageOldShare = type == DataType.SortedSet ? OldShares.StageScore : OldShares.StageCount };
        var result = replica.Stage(type, key, operation, context);
        Assert.True(result.Error is null, result.Error?.Sentence);
        replica.CommitAll();
        return result.Delta;
    }

    /// <summary>Seals and commits what is gathered. No other batch may be in flight.</summary>
    public static Batch CommitAll(this Replica replica)
    {
        var batch = replica.Seal();
        replica.Commit(batch);
        return batch;
    }

    /// <summary>Stages and commits each record in its own batch, as recovery does.</summary>
    public static void Feed(Replica replica, IEnumerable<Record> records)
    {
        foreach (var record in records)
        {
            Assert.True(replica.Stage(record, out var error), $"{record.Kind}: {error}");
            replica.CommitAll();
        }
    }

    /// <summary>Sends everything that is missing, in any form. Returns how often each form was used.</summary>
    public static (int Deltas, int KeyStates, int Transfers) Sync(Replica to, Replica from, int bytesMax = 10_000, Action<IReadOnlyList<Record>>? onCommit = null)
    {
        var (deltas, states, transfers) = (0, 0, 0);
        while (true)
        {
            var answer = from.Missing(to.Clock, bytesMax);
            if (answer.Need == SyncNeed.Nothing) return (deltas, states, transfers);
            var records = answer.Need == SyncNeed.Records ? answer.Records : Everything(from, (ulong)transfers + 77, bytesMax);
            transfers += answer.Need == SyncNeed.FullTransfer ? 1 : 0;
            Assert.NotEmpty(records);
            var before = to.Clock;
            foreach (var record in records)
            {
                deltas += record.Kind is RecordKind.Delta or RecordKind.JoinedDelta ? 1 : 0;
                states += record.Kind == RecordKind.KeyStates ? 1 : 0;
                Feed(to, [record]);
                onCommit?.Invoke([record]);
            }

            if (before.Equals(to.Clock)) Assert.Fail($"The sync of {before} from {from.Clock} makes no progress.");
        }
    }

    /// <summary>Gives every replica everything that the others have.</summary>
    public static void SyncAll(params Replica[] replicas)
    {
        foreach (var other in replicas[1..]) Sync(replicas[0], other);
        foreach (var other in replicas[1..]) Sync(other, replicas[0]);
    }

    /// <summary>Syncs the replicas, and lets each know that all have everything.</summary>
    public static void Agree(params Replica[] replicas)
    {
        SyncAll(replicas);
        foreach (var replica in replicas)
        {
            replica.Settled.Agreed = replica.Clock;
            replica.Settled.CompleteSince = replica.Clock;
        }
    }

    /// <summary>After <see cref="Agree"/>, the first replica deletes the notes that nobody needs, and the others receive that.</summary>
    public static void AgreeAndCleanUp(params Replica[] replicas)
    {
        Agree(replicas);
        replicas[0].Cleanup.StageSettled(1000, deletes: true, Slicer.Unlimited).GetResult();
        replicas[0].CommitAll();
        SyncAll(replicas);
    }

    /// <summary>Gives the replica its next id, and compacts the last one. The other replicas must have all its dots.</summary>
    public static Record RestartAndCompact(this Replica replica)
    {
        replica.OwnRecords.StageIdentity(new ReplicaId(replica.Self.Node, replica.Self.Generation + 0x100));
        replica.CommitAll();
        Assert.True(replica.TryStageCompaction());
        return replica.CommitAll().Records[0];
    }

    /// <summary>The number of items that a key has, including notes.</summary>
    public static int ItemCount(this Replica replica, Key key) => replica.Durable.TreeOf(key).Count();

    /// <summary>Returns the records of a full transfer.</summary>
    public static List<Record> Everything(Replica from, ulong transfer, int bytesMax = 10_000)
    {
        var frozen = from.Freeze(transfer);
        var records = new List<Record>();
        for (var next = 0; next < frozen.PlaceCount;) records.Add(frozen.Chunk(next, bytesMax, out next));
        records.Add(frozen.End());
        return records;
    }

    /// <summary>The dots of a key's live items.</summary>
    public static DotSet LiveDots(this Replica replica, Key key)
    {
        var reader = new KeyReader();
        Assert.True(reader.TryJoin(replica.StateOf(key), out var error), error.ToString());
        return reader.LiveDots;
    }

    /// <summary>Compares the clocks, the items, the values and the audit roots.</summary>
    public static void AssertSame(Replica expected, Replica actual)
    {
        Assert.Equal(expected.Clock, actual.Clock);
        Assert.Equal(expected.KeyCount, actual.KeyCount);
        foreach (var key in expected.Keys)
        {
            Assert.Equal(expected.Value(key), actual.Value(key));
            Assert.Equal(expected.LiveDots(key), actual.LiveDots(key));
            Assert.True(actual.Clock.Dominates(actual.LiveDots(key)));
        }

        Assert.Equal(expected.HashTree.Root, actual.HashTree.Root);
    }

    /// <summary>Checks that the audit tree matches the items.</summary>
    public static void AssertAuditIsTrue(Replica replica)
    {
        var view = replica.Views.Open()!;
        view.Walk(int.MaxValue);
        replica.Views.Release(view);

        Assert.Equal(view.Tree.Root, replica.HashTree.Root);
    }

    /// <summary>The state that a refused change must not affect.</summary>
    public static (DotSet, UInt128, bool, DotSet) Print(this Replica replica) =>
        (replica.Clock, replica.HashTree.Root, replica.HasPending, replica.Pending.Clock.ToSet());

    public static bool TryStageCompaction(this Replica replica) =>
        replica.Compactions.OfRetiredIds() is { } compaction && replica.Stage(compaction, out _);
}
