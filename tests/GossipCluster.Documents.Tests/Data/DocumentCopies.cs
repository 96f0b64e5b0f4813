using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Three replicas of one document. Each write is a millisecond later, and reaches others only when the test says so.</summary>
internal sealed class DocumentCopies
{
    public const string Missing = "nothing";

    public static readonly Key Order = Key.Of("documents", "orders", "order-100017");

    private ulong _idCount;

    public DocumentCopies(DocumentMutant mutant = DocumentMutant.None, OperationLimits? limits = null)
    {
        var options = new ReplicaOptions { Features = new(new BrokenDocumentRules(mutant)), Limits = limits ?? OperationLimits.Default };
        All = [.. Enumerable.Range(0, 3).Select(i => new Replica(TestReplicas.Id(i), options, now: () => Now.ToUnixTimeMilliseconds()))];
    }

    public Replica[] All { get; }

    public Replica A => All[0];

    public Replica B => All[1];

    public Replica C => All[2];

    public DateTimeOffset Now { get; set; } = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);

    /// <summary>The document, with ' in place of ".</summary>
    public static string TextAt(Replica replica) => replica.Value(Order).Replace('"', '\'');

    public static void Deliver(Replica to, params Delta[] deltas)
    {
        TestReplicas.Feed(to, deltas.Select(delta => delta.ToRecord()));
        AssertReadsAsBuilt(to);
    }

    /// <summary>A small document is read without the builder. Both ways must give the same bytes, or the ETag would change.</summary>
    public static void AssertReadsAsBuilt(Replica replica)
    {
        var tree = replica.Durable.TreeOf(Order);
        if (tree.IsEmpty || tree.ByteCount > TypeDefinition.Of(DataType.Document).FastReader!.BytesMax) return;

        var walk = new ValueWalk(tree, replica.Table, KeyNotes.Of(tree, replica.Table, replica.Now()));
        walk.Run(Slicer.Unlimited).GetResult();
        Assert.Equal(Show.Of(ValueReader.ValueOf(walk.Value)), Show.Of(ValueReader.Read(tree, replica.Table, replica.Now())));
    }

    public static void Sweep(Replica replica)
    {
        replica.Cleanup.StageSettled(keysMax: 10, deletes: true, Slicer.Unlimited).GetResult();
        replica.CommitAll();
    }

    public WriteId NewId() => new(Now.ToUnixTimeMilliseconds(), ++_idCount);

    public StageResult Try(Replica at, Operation operation, WriteId? id = null, TimeToLive? life = null)
    {
        Now += TimeSpan.FromMilliseconds(1);
        var result = at.Stage(DataType.Document, Order, operation, new WriteContext(Now, Id: id, TimeToLive: life));
        at.CommitAll();
        AssertReadsAsBuilt(at);
        return result;
    }

    public Delta Write(Replica at, Operation operation, WriteId? id = null, TimeToLive? life = null)
    {
        var result = Try(at, operation, id, life);
        Assert.Null(result.Error);
        return result.Delta!;
    }

    /// <summary>Gives all replicas the same document.</summary>
    public void Start(string json)
    {
        if (json != Missing) Write(A, DocumentSteps.Put(json));
        TestReplicas.SyncAll(All);
    }

    /// <summary>Syncs all replicas, and returns their document.</summary>
    public string Merged()
    {
        TestReplicas.SyncAll(All);
        TestReplicas.AssertSame(A, B);
        TestReplicas.AssertSame(A, C);
        return TextAt(A);
    }

    /// <summary>The same, after all notes and orphans are deleted. That must not change the value.</summary>
    public string Settled()
    {
        var before = Merged();
        foreach (var replica in All) replica.Settled.UpTo = Now.ToUnixTimeMilliseconds();
        A.Cleanup.FindExpired(keysMax: 10);
        if (A.Cleanup.FirstEnded is { } ended) A.Cleanup.StageEnded(ended, deletes: true, Slicer.Unlimited).GetResult();
        A.CommitAll();
        for (var round = 0; round < 4; round++) TestReplicas.AgreeAndCleanUp(All);

        Assert.Equal(before, Merged());
        if (before == Missing) Assert.Equal(0, A.ItemCount(Order));
        return before;
    }
}
