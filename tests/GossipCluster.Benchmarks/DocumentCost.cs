using System.Diagnostics;
using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Benchmarks;

/// <summary>The live heap of orders with 20 members, and the size and time of one edit, on one replica.</summary>
internal sealed class DocumentCost(TextWriter output, bool hasIds, bool canExpire)
{
    private const int OrderCount = 10_000;
    private const int TimedCount = 50_000;
    private const int LineCount = 20;
    private const int ListRounds = 100_000;

    private static readonly string[] Texts =
        ["customer", "email", "status", "street", "city", "country", "carrier", "tracking", "payment", "coupon", "note", "created"];

    private static readonly string[] Numbers = ["number", "subtotal", "shipping", "tax", "total", "views"];

    private readonly Random _random = new(1);
    private BusyReplica _replica = new();
    private DateTimeOffset _now = DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_000);

    public static void Run(TextWriter output)
    {
        // Memory comes first, because buffers of the thread keep the large keys of the other measurement for a while.
        (bool, bool)[] cases = [(false, false), (true, false), (true, true)];
        foreach (var (hasIds, canExpire) in cases) Begin(output, hasIds, canExpire).MeasureMemory();
        Begin(output, hasIds: true, canExpire: false).MeasureList();
        foreach (var (hasIds, canExpire) in cases) Begin(output, hasIds, canExpire).MeasureEdits();
    }

    private static DocumentCost Begin(TextWriter output, bool hasIds, bool canExpire)
    {
        output.WriteLine($"idempotency keys: {hasIds}, bucket type with ttl: {canExpire}");
        return new DocumentCost(output, hasIds, canExpire);
    }

    private static Key KeyOf(int number) => Key.Of("documents", "orders", $"order-{100_000 + number}");

    private void MeasureEdits()
    {
        Write(0, Put($"{{{string.Join(',', Enumerable.Range(0, 100).Select(i => $"'member{i}':{i}"))}}}"));
        Write(1, Put(NewOrder()));
        var edit = Edit("/member50", Set("'shipped'"));
        var update = Operation.UpdateField(DataType.Register, "member50", Operation.AssignText("shipped"));
        output.WriteLine($"  delta of an edit among 100 members: {Write(0, edit).Bytes.Length} bytes");
        Time("that edit", () => Write(0, edit));
        Time("an update of a map", () => Write(2, update));
        Time("a read of an order", () => _replica.Replica.Read(KeyOf(1)));
    }

    private void MeasureMemory()
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < OrderCount; i++) Write(i, Put(NewOrder()));
        Settle();
        Report("new", before);

        foreach (var name in (string[])["status", "payment", "status", "tracking"])
        {
            for (var i = 0; i < OrderCount; i++) Write(i, Edit($"/{name}", Set(NewText())));
        }

        for (var i = 0; i < OrderCount; i++) Write(i, Edit("/views", Increment(1)));
        if (hasIds) Report("after five edits, within the retry window", before);
        Settle();
        Report("after five edits", before);
        Restart();
        Report("after a restart", before);

        // The next case must not find these keys in its first measurement.
        _replica = new BusyReplica();
    }

    /// <summary>Each round appends a line, edits one, and removes one.</summary>
    private void MeasureList()
    {
        List<int> ids = [.. Enumerable.Range(0, LineCount)];
        Write(0, Put($"{{'lines':[{string.Join(',', ids.Select(NewLine))}]}}"));
        for (var id = LineCount; id < LineCount + ListRounds; id++)
        {
            ids.Add(id);
            Write(0, Edit("/lines", Append(NewLine(id))));
            Write(0, Edit($"/lines/~={{'id':{ids[_random.Next(ids.Count)]}}}/count", Set($"{_random.Next(10)}")));

            var removed = ids[_random.Next(ids.Count)];
            ids.Remove(removed);
            Write(0, Edit($"/lines/~={{'id':{removed}}}", Remove));
            if (id % 1_000 == 0) Settle();
        }

        Write(1, Put(NodeOf(_replica.Replica.Read(KeyOf(0)))!.ToJsonString()));
        Settle();
        var used = _replica.Replica.Durable.TreeOf(KeyOf(0)).ByteCount;
        var fresh = _replica.Replica.Durable.TreeOf(KeyOf(1)).ByteCount;
        output.WriteLine($"  items of a list of {LineCount} after {ListRounds} rounds: {used} bytes; of a new one: {fresh} bytes");
    }

    private string NewLine(int id) => $"{{'id':{id},'sku':{NewText()},'count':1,'price':3.50}}";

    private void Settle()
    {
        _replica.Replica.Settled.UpTo = _now.ToUnixTimeMilliseconds();
        while (_replica.Replica.Cleanup.HasNotes)
        {
            _replica.Replica.Settled.CompleteSince = _replica.Replica.Clock;
            _replica.Replica.Cleanup.StageSettled(keysMax: 100, deletes: true, Slicer.Unlimited).GetResult();
            _replica.CommitOnly();
        }
    }

    private void Restart()
    {
        var records = _replica.Replica.Snapshot(bytesMax: 64 << 10);
        _replica = new BusyReplica();
        foreach (var record in records)
        {
            _replica.Stage(record);
            _replica.CommitOnly();
        }
    }

    private void Report(string when, long before)
    {
        var replica = _replica.Replica;
        replica.Trim(replica.Clock);
        var heap = (GC.GetTotalMemory(forceFullCollection: true) - before) / OrderCount;
        var json = Enumerable.Range(0, OrderCount).Average(i => ((DocumentValue)replica.Read(KeyOf(i))!).Json.Length);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {when}: {heap} bytes for {json:F0} of JSON ({heap / json:F2})"));
    }

    private void Time(string what, Action action)
    {
        for (var i = 0; i < TimedCount; i++) action();
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < TimedCount; i++) action();
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {what}: {clock.Elapsed.TotalMicroseconds / TimedCount:F1} µs"));
    }

    private Delta Write(int number, Operation operation)
    {
        WriteId? id = hasIds ? new WriteId(_now.ToUnixTimeMilliseconds() + 1, (ulong)_random.NextInt64(1L << 47)) : null;
        _now += TimeSpan.FromMilliseconds(1 + (_random.NextDouble() * 10));
        var context = new WriteContext(_now, Id: id, TimeToLive: canExpire ? new TimeToLive(TimeSpan.FromDays(30)) : null);
        var result = _replica.Replica.Stage(operation.Type!.Value, KeyOf(number), operation, context);
        _replica.CommitOnly();
        return result.Delta ?? throw new InvalidOperationException(result.Error?.Sentence);
    }

    private string NewOrder()
    {
        var members = Texts.Select(name => $"'{name}':{NewText()}").Concat(Numbers.Select(name => $"'{name}':{_random.Next(20_000)}"));
        return $"{{{string.Join(',', members)},'paid':false,'lines':[{{'sku':{NewText()},'count':1}},{{'sku':{NewText()},'count':2}}]}}";
    }

    private string NewText() => $"'{_random.GetString("abcdefghijklmnopqrstuvwxyz", _random.Next(4, 25))}'";
}
