using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>How long work on a large partition or a large key holds the thread of its shard. Pauses of the garbage collector are left out.</summary>
internal static class Pauses
{
    private const int PartBytes = 64 << 10;
    private static readonly WriteContext Now = new(DateTimeOffset.UnixEpoch);
    private static readonly Key Large = Key.Of("sets", "b", "large");

    public static void Run(TextWriter output, int size)
    {
        // The first round only compiles the code.
        foreach (var (writer, count) in new[] { (TextWriter.Null, 20_000), (output, size) })
        {
            writer.WriteLine(Invariant($"| {count:N0} keys or elements | all slices, ms | longest slice, ms |\n| --- | --- | --- |"));
            MeasurePartition(writer, count);
            MeasureKey(writer, count);
        }
    }

    private static void MeasurePartition(TextWriter output, int keys)
    {
        var (source, empty) = (New("a"), New("b"));
        for (var i = 0; i < keys; i++) Write(source, DataType.Counter, Key.Of("counters", "b", Invariant($"key-{i}")), new Operation.Increment(1));
        Measure(output, "listing", () => source.FindKeys([], key => _ = key.Name));
        Measure(output, "snapshot, with a full log", () => source.SnapshotInSlices(PartBytes));
        Measure(output, "start of a backup", () => source.Freeze(1, Enumerable.Range(0, MerkleTree.LeafCount).ToHashSet(), _ => { }));
        var frozen = source.Freeze(1);
        for (var next = 0; next < frozen.KeyCount;) Apply(empty, frozen.Chunk(next, PartBytes, out next));
        Measure(output, "end of a full transfer", () => Rewrite(empty, frozen.End()));
        source.StageIdentity(new ReplicaId(source.Self.Node, 2));
        source.Commit(source.Seal());
        source.Trim(source.Clock);
        Measure(output, "compaction of retired ids", () => Rewrite(source, source.CompactionOfRetiredIds()!.Value));
    }

    private static void MeasureKey(TextWriter output, int elements)
    {
        var (a, b) = (New("a"), New("b"));
        Operation[] adds = [.. Enumerable.Range(0, elements).Select(i => Invariant($"element-{i}")).Chunk(OperationLimits.Default.OperationItemsMax).Select(chunk => Operation.AddToSet(chunk))];
        Measure(output, "adds of 100,000 elements each", () => adds.Select(add => Write(a, DataType.Set, Large, add)));
        Measure(output, "join of the whole key from a peer", () => Enumerable.Range(0, 1).Select(_ => Apply(b, StateOf(a))));
        Write(b, DataType.Set, Large, Operation.AddToSet("other"));
        Measure(output, "snapshot of the key", () => a.SnapshotInSlices(PartBytes));
        Measure(output, "audit of the key", () => Audit(a.View()!));
        Measure(output, "read of equal copies", () => a.SnapshotOf(Large).Scan(withValue: true, _ => { }));
        Measure(output, "read of different copies", () => Join(a, b));
    }

    private static Replica New(string node) => new(new ReplicaId(NodeName.Of(node), 1));

    private static Record StateOf(Replica replica)
    {
        var states = new KeyStates.Builder(replica.Table, replica.Clock, DotSet.Empty);
        states.Add(Large, replica.TreeOf(Large), replica.Clock);
        return states.Build();
    }

    private static bool Write(Replica replica, DataType type, Key key, Operation operation) => Commit(replica, replica.Stage(type, key, operation, Now).Error is null);

    private static bool Apply(Replica replica, Record record) => Commit(replica, replica.Stage(record, out _));

    private static bool Commit(Replica replica, bool isStaged)
    {
        replica.Commit(replica.Seal());
        return isStaged ? true : throw new InvalidOperationException("The replica refused a change.");
    }

    private static IEnumerable<Pause> Rewrite(Replica replica, Record record)
    {
        foreach (var pause in replica.Prepare(record)) yield return pause;
        Apply(replica, record);
    }

    private static IEnumerable<int> Audit(AuditView view)
    {
        while (!view.IsWalked) yield return view.Walk(new Core.Shards.AuditOptions().KeysPerStep);
    }

    private static IEnumerable<Pause> Join(params Replica[] replicas)
    {
        var (reader, slicer, state) = (new KeyReader(), replicas[0].NewSlicer(), default(Record));
        foreach (var replica in replicas)
        {
            foreach (var pause in replica.SnapshotOf(Large).Encode(slicer, encoded => state = encoded)) yield return pause;
            foreach (var pause in reader.Join(state, DotSet.Empty, slicer)) yield return pause;
        }

        foreach (var pause in reader.Scan(slicer)) yield return pause;
    }

    private static void Measure<T>(TextWriter output, string name, Func<IEnumerable<T>> start)
    {
        List<TimeSpan> ends = [Time()];
        ends.AddRange(start().Select(_ => Time()));
        ends.Add(Time());
        output.WriteLine(Invariant($"| {name} | {(ends[^1] - ends[0]).TotalMilliseconds:N0} | {ends.Skip(1).Zip(ends, (end, before) => end - before).Max().TotalMilliseconds:0.0} |"));

        static TimeSpan Time() => Stopwatch.GetElapsedTime(0) - GC.GetTotalPauseDuration();
    }
}
