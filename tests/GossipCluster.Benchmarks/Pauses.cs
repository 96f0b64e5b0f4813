using System.Diagnostics;
using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>How long work on a large partition or a large key holds the thread of its shard. Pauses of the garbage collector are left out.</summary>
internal static class Pauses
{
    private const int PartBytes = 64 << 10;
    private static readonly WriteContext Now = new(DateTimeOffset.UnixEpoch.AddDays(1));
    private static readonly Key Large = Key.Of("sets", "b", "large");

    public static void Run(TextWriter output, int size)
    {
        // The first round only compiles the code.
        foreach (var (writer, count) in new[] { (TextWriter.Null, 50_000), (output, size) })
        {
            writer.WriteLine(Invariant($"| {count:N0} keys or elements | all slices, ms | longest slice, ms |\n| --- | --- | --- |"));
            MeasurePartition(writer, count);
            MeasureKey(writer, count);
            MeasureRedis(writer, count);
        }
    }

    private static void MeasurePartition(TextWriter output, int keys)
    {
        var (source, empty) = (New("a"), New("b"));
        for (var i = 0; i < keys; i++) Write(source, DataType.Counter, Key.Of("counters", "b", Invariant($"key-{i}")), new Operation.Increment(1), Slicer.Unlimited).GetResult();
        Measure(output, "listing", async slicer => await source.FindKeys([], key => _ = key.Name, () => true, slicer));
        Measure(output, "snapshot, with a full log", slicer => Steps(source.Snapshots.InSlices(PartBytes), slicer));
        Measure(output, "start of a backup", async slicer =>
            await source.Snapshots.FreezeVisible(1, Enumerable.Range(0, MerkleTree.LeafCount).ToHashSet(), slicer));
        Measure(output, "full transfer, both sides", slicer => Transfer(source, empty, slicer));
        Measure(output, "compaction of retired ids", Compaction(source));
    }

    private static void MeasureKey(TextWriter output, int elements)
    {
        var (a, b) = (New("a"), New("b"));
        Operation[] adds = [.. Names(elements).Chunk(OperationLimits.Default.OperationItemsMax).Select(chunk => Operation.AddToSet(chunk))];
        Measure(output, "adds of 100,000 elements each", async slicer =>
        {
            foreach (var add in adds) await Write(a, DataType.Set, Large, add, slicer);
        });
        Measure(output, "sync of the whole key, both sides", slicer => Sync(a, b, slicer));
        Measure(output, "full transfer of the key, both sides", slicer => Transfer(a, New("c"), slicer));
        var remove = Operation.RemoveFromSet([.. Names(elements / 10)]);
        Measure(output, "remove of 100,000 elements", slicer => Write(b, DataType.Set, Large, remove, slicer));
        Measure(output, "snapshot of the key", slicer => Steps(a.Snapshots.InSlices(PartBytes), slicer));
        Measure(output, "audit of the key", slicer => Steps(Audit(a.Views.Open()!), slicer));
        Measure(output, "read of equal copies", async slicer => await a.SnapshotOf(Large).PrepareScan(withValue: true)(slicer));
        Measure(output, "read of different copies", slicer => Join([a, b], slicer));
        Measure(output, "repair of the key after an audit", slicer => Repair(a, b, slicer));
        Measure(output, "compaction of the key's ids", Compaction(a));
        Measure(output, "delete of the key", slicer => Write(a, DataType.Set, Large, Operation.Delete.Instance, slicer));
    }

    private static void MeasureRedis(TextWriter output, int elements)
    {
        var replica = New("a");
        Operation[] adds = [.. Names(elements).Chunk(50_000).Select(chunk => Command(["ZADD", .. chunk.SelectMany(name => new[] { name[^4..], name })]))];
        Measure(output, "`ZADD`s of 50,000 members each", async slicer =>
        {
            foreach (var add in adds) await Write(replica, DataType.Map, Large, add, slicer);
        });
        foreach (var (name, command) in new[] { ("first `ZCARD`", "ZCARD"), ("`ZRANGE` of 500,000", "ZRANGE 1 500000"), ("`ZPOPMIN` of 50,000", "ZPOPMIN 50000"), ("`DEL`", "DEL") })
        {
            Measure(output, name, slicer => Write(replica, DataType.Map, Large, Command(command.Split(' ')), slicer));
        }
    }

    private static Replica New(string node) => new(new ReplicaId(NodeName.Of(node), 1));

    // Not in order, like most real names.
    private static IEnumerable<string> Names(int count) => Enumerable.Range(0, count).Select(i => Invariant($"element-{i * 7_919L % 10_000_019:D7}"));

    private static RunCommands Command(string[] words) =>
        new([Array.ConvertAll(words, word => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes(word))], false, 1, 0);

    private static async Sliced Write(Replica replica, DataType type, Key key, Operation operation, Slicer slicer) =>
        Commit(replica, await replica.Stage(type, key, operation, Now, slicer) is { Error: null, Replies: not [RedisReply.Failure] });

    private static async Sliced Apply(Replica replica, Record record, Slicer slicer) => Commit(replica, await replica.Stage(record, slicer) is null);

    private static void Commit(Replica replica, bool isStaged) => replica.Commit(isStaged ? replica.Seal() : throw new InvalidOperationException("The replica refused a change."));

    private static async Sliced Sync(Replica from, Replica to, Slicer slicer)
    {
        foreach (var record in (await from.Missing(to.Clock, int.MaxValue, slicer)).Records) await Apply(to, record, slicer);
    }

    private static async Sliced Transfer(Replica from, Replica to, Slicer slicer)
    {
        var frozen = from.Freeze(1);
        for (var next = 0; next < frozen.PlaceCount;)
        {
            (var chunk, next) = await frozen.Chunk(next, PartBytes, slicer);
            await Apply(to, chunk, slicer);
        }

        await Apply(to, frozen.End(), slicer);
    }

    private static Func<Slicer, Sliced> Compaction(Replica replica)
    {
        replica.OwnRecords.StageIdentity(new ReplicaId(replica.Self.Node, 2));
        replica.Commit(replica.Seal());
        replica.Trim(replica.Clock);
        return slicer => Apply(replica, replica.Compactions.OfRetiredIds()!.Value, slicer);
    }

    private static IEnumerable<int> Audit(AuditView view)
    {
        while (!view.IsWalked) yield return view.Walk(new Core.Shards.Hosting.AuditOptions().KeysPerStep);
    }

    private static async Sliced Join(Replica[] replicas, Slicer slicer)
    {
        var reader = new KeyReader();
        foreach (var replica in replicas) await reader.Join(await replica.SnapshotOf(Large).Encode(slicer), DotSet.Empty, slicer);
        await reader.Scan(slicer);
    }

    private static async Sliced Repair(Replica from, Replica to, Slicer slicer)
    {
        var repair = await from.Repairs.Of(
            Large, [await from.SnapshotOf(Large).Encode(slicer), await to.SnapshotOf(Large).Encode(slicer)], slicer);
        await Apply(to, repair!.Value, slicer);
    }

    private static async Sliced Steps<T>(IEnumerable<T> steps, Slicer slicer)
    {
        foreach (var _ in steps) await slicer.EndSlice();
    }

    private static void Measure(TextWriter output, string name, Func<Slicer, Sliced> work)
    {
        var (slicer, ends) = (new Slicer(ReplicaOptions.Default.SliceBytes), new List<TimeSpan> { Time() });
        var running = work(slicer);
        for (; slicer.IsPaused; slicer.RunSlice()) ends.Add(Time());
        running.GetResult();
        ends.Add(Time());
        output.WriteLine(Invariant($"| {name} | {(ends[^1] - ends[0]).TotalMilliseconds:N0} | {ends.Skip(1).Zip(ends, (end, before) => end - before).Max().TotalMilliseconds:0} |"));

        static TimeSpan Time() => Stopwatch.GetElapsedTime(0) - GC.GetTotalPauseDuration();
    }
}
