using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Folds the oldest increments with ids of a counter into its <see cref="Subtotal"/> (see <see cref="Fold"/>).</summary>
/// <remarks>Any replica may do it. Each folds all increments up to some id, so the newer of two subtotals includes the other.</remarks>
internal sealed class SubtotalStaging(KeyCursor cursor, ItemWriter writer, SettledItems settled, ReplicaTable table)
{
    // Bounds the work of one write.
    private const int FoldedMax = 1024;

    private readonly List<ItemView> _ready = [];

    public void FoldSettled()
    {
        if (FindReady() >= Fold.IncrementsMin) Replace();
        _ready.Clear();
    }

    /// <summary>Lists the oldest increments while they are settled, and all members have all their copies. Returns how many ids.</summary>
    private int FindReady()
    {
        var count = 0;
        var copies = 0;
        using var increments = cursor.Enter(ItemPath.Write);
        foreach (ref readonly var item in cursor.ItemsBelow)
        {
            if (!settled.IsSettled(IdOf(item))) break;
            if (item.Payload.IsEmpty || cursor.IsRemoved(item)) continue;
            var isCopy = _ready.Count > 0 && _ready[^1].Path.SequenceEqual(item.Path);
            if (!isCopy && count == FoldedMax) break;
            if (!isCopy) count++;
            copies = isCopy ? copies + 1 : 1;
            _ready.Add(item);
            if (settled.AskIfAgreed(item)) continue;
            _ready.RemoveRange(_ready.Count - copies, copies);
            return count - 1;
        }

        return count;
    }

    private void Replace()
    {
        using var value = cursor.Enter(ItemPath.Value);
        var before = new FoldedIncrements();
        foreach (ref readonly var item in cursor.Items)
        {
            if (Subtotal.Is(item.Payload) && !cursor.IsRemoved(item)) before.Add(item);
        }

        var clock = table.Resolve(settled.Agreed).Union(before.ClockIn(table));
        if (cursor.Notes?.HidesFold(cursor.Path, clock) == true || Add(before) is not { } subtotal) return;
        foreach (var item in _ready) writer.Delete(item);
        foreach (ref readonly var item in cursor.Items)
        {
            if (Subtotal.Is(item.Payload) && !cursor.IsKept(item)) writer.Supersede(item);
        }

        subtotal.Write(writer.Payload, clock);
        writer.Add();
    }

    /// <summary>Null if the sum needs more than 64 bits. The increments then stay as they are.</summary>
    private Subtotal? Add(FoldedIncrements before)
    {
        var increments = default(SingleIncrements);
        foreach (var item in _ready)
        {
            if (!before.Includes(item, table)) increments.Add(item, table);
        }

        var last = before.Newest.GetValueOrDefault();
        var sum = last.Sum + increments.Sum;
        var upTo = UInt128.Max(last.UpTo, WriteId.NumberOf(IdOf(_ready[^1])));
        return sum == (long)sum ? new Subtotal(upTo, last.Folds + 1, (long)sum) : null;
    }

    private static ReadOnlySpan<byte> IdOf(in ItemView increment) => increment.Path[^WriteId.ByteCount..];
}

/// <summary>The newest subtotal of a counter, and which single increments it includes.</summary>
internal sealed class FoldedIncrements
{
    private ReadOnlyMemory<byte> _payload;
    private DotSet? _clock;

    public Subtotal? Newest { get; private set; }

    public void Add(in ItemView item)
    {
        var subtotal = Subtotal.Of(item.Payload);
        if (Newest is { } newest && !subtotal.IsNewerThan(newest)) return;
        Newest = subtotal;
        _payload = item.PayloadMemory;
    }

    public DotSet ClockIn(ReplicaTable table) => Newest is null ? DotSet.Empty : _clock ??= table.Resolve(Subtotal.ClockOf(_payload.Span));

    /// <summary>True if the delta that superseded this increment has not arrived.</summary>
    /// <remarks>An old increment outside the clock comes from a node that was removed and has returned. It is not included.</remarks>
    public bool Includes(in ItemView increment, ReplicaTable table)
    {
        if (!(WriteId.NumberOf(increment.Path[^WriteId.ByteCount..]) <= Newest?.UpTo)) return false;
        var (slot, counter) = (increment.Slot, increment.Counter);
        table.Resolve(ref slot, ref counter);
        return ClockIn(table).Contains(table[slot], counter);
    }
}

/// <summary>Adds up increments with ids, which must come in the order of their paths.</summary>
internal struct SingleIncrements
{
    private ReadOnlyMemory<byte> _last;
    private Dot _lastDot;
    private long _lastAmount;

    public Int128 Sum { get; private set; }

    public readonly bool IsEmpty => _last.IsEmpty;

    public void Add(in ItemView item, ReplicaTable table)
    {
        // The same path is the same increment, applied on several nodes. If a client has used an id twice, the least dot counts.
        var dot = new Dot(table[item.Slot], item.Counter);
        if (item.Path.SequenceEqual(_last.Span))
        {
            if (_lastDot < dot) return;
            Sum -= _lastAmount;
        }

        _last = item.PathMemory;
        _lastDot = dot;
        _lastAmount = new WireReader(item.Payload).ReadSigned();
        Sum += _lastAmount;
    }
}
