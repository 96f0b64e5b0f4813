using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Benchmarks;

/// <summary>The live heap of an index entry, and the time that indexes add to a write in one replica.</summary>
internal static class IndexCost
{
    private const int OrderCount = 200_000;
    private const int ReplicaCount = 64;
    private const int Rounds = 21;
    private const int WritesOfRound = 3000;

    private static readonly Random Dice = new(1);

    public static void Run(TextWriter output)
    {
        MeasureMemory(output, "keys such as order-123456", number => $"order-{number}");
        MeasureMemory(output, "UUIDs as keys", _ => $"{Guid.NewGuid()}");
        MeasureWrites(output, "a put that changes both members", () => NewOrder(otherMembers: 16));
        MeasureWrites(output, "an edit of an indexed member", () => new DocumentStep.Enter([Member("total", Dice.Next(100_000) / 100m)]));
        MeasureWrites(output, "an edit of another member", () => new DocumentStep.Enter([Member("member0", Dice.Next())]));
    }

    private static void MeasureMemory(TextWriter output, string keys, Func<int, string> nameOf)
    {
        var replicas = Enumerable.Range(0, ReplicaCount).Select(_ => new BusyReplica()).ToList();
        for (var i = 0; i < OrderCount; i++) Write(replicas[i % ReplicaCount], nameOf(i), NewOrder(otherMembers: 0));
        foreach (var index in (string[])["/customer", "/total", "/placed", "/payment", IndexList.Keys])
        {
            var before = GC.GetTotalMemory(forceFullCollection: true);
            foreach (var replica in replicas) Build(replica, index);
            var bytes = (double)(GC.GetTotalMemory(forceFullCollection: true) - before) / OrderCount;
            var counted = (double)replicas.Sum(replica => ReplicaIndexes.Of(replica.Replica.Durable)[^1].Entries.Bytes) / OrderCount;
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{index}, {keys}: {bytes:F1} bytes, counted as {counted:F1}"));
        }
    }

    /// <summary>Alternates between two replicas, and reports the best round of each.</summary>
    private static void MeasureWrites(TextWriter output, string what, Func<DocumentStep> step)
    {
        BusyReplica plain = new(), indexed = new();
        Build(indexed, "/customer");
        Build(indexed, "/total");
        TimeOfWrite(plain, () => NewOrder(otherMembers: 16));
        TimeOfWrite(indexed, () => NewOrder(otherMembers: 16));

        var rounds = Enumerable.Range(0, Rounds)
            .Select(_ => (Plain: TimeOfWrite(plain, step), Indexed: TimeOfWrite(indexed, step))).ToList();
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{what}: {rounds.Min(round => round.Plain):F1} µs, and {rounds.Min(round => round.Indexed):F1} µs with two indexes"));
    }

    private static double TimeOfWrite(BusyReplica replica, Func<DocumentStep> step)
    {
        var writes = Enumerable.Range(0, WritesOfRound).Select(number => (Name: $"order-{number}", Step: step())).ToList();
        var watch = Stopwatch.StartNew();
        foreach (var write in writes) Write(replica, write.Name, write.Step);
        return watch.Elapsed.TotalMicroseconds / WritesOfRound;
    }

    private static void Build(BusyReplica replica, string name)
    {
        var durable = replica.Replica.Durable;
        var index = new ReplicaIndex(new IndexDefinition("documents", 3, name), durable.Table, IndexRules.Default);
        ReplicaIndexes.Declare(durable, [.. ReplicaIndexes.Of(durable), index]);
        while (!index.IsBuilt) index.BuildStep(durable.Keys);
    }

    private static void Write(BusyReplica replica, string name, DocumentStep step) =>
        replica.Write(DataType.Document, Key.Of("documents", "orders", name), new EditDocument(step));

    private static DocumentStep NewOrder(int otherMembers) => new DocumentStep.SetObject(
    [
        Member("customer", $"customer-{Dice.Next(OrderCount / 20)}"),
        Member("total", Dice.Next(100_000) / 100m),
        Member("placed", DateTimeOffset.UnixEpoch.AddTicks(Dice.NextInt64(365 * TimeSpan.TicksPerDay))),
        Member("payment", Guid.NewGuid()),
        .. Enumerable.Range(0, otherMembers).Select(number => Member($"member{number}", "eleven byte")),
    ]);

    private static MemberStep Member<T>(string name, T value) =>
        new(Encoding.UTF8.GetBytes(name), new DocumentStep.Set(JsonSerializer.SerializeToUtf8Bytes(value)));
}
