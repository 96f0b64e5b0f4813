using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Which increments the items of a counter stand for, and which ones its resets saw. It reads no number from any item.</summary>
/// <remarks>An item stands for the increment of its own write, and for those of the items that it has replaced.</remarks>
internal sealed class CounterHistory
{
    private readonly Oracle _oracle;
    private readonly Key _key;
    private readonly Dictionary<Dot, Write> _writeOf = [];
    private readonly Dictionary<Write, List<Oracle.LiveItem>> _superseded = [];
    private readonly Dictionary<Dot, HashSet<ClientOp>> _contents = [];

    public CounterHistory(Oracle oracle, Key key)
    {
        _oracle = oracle;
        _key = key;
        foreach (var write in oracle.WritesOf(key))
        {
            foreach (var item in write.Items.Where(IsAmount))
            {
                _writeOf[item.Dot] = write;
                foreach (var killer in oracle.KillersOf(item.Dot)) SupersededBy(killer).Add(item);
            }
        }
    }

    public static bool IsReset(Operation operation) =>
        operation is Operation.Delete or Operation.UpdateMap { Remove: [{ Type: DataType.Counter }] };

    public static long AmountOf(Operation operation) => operation switch
    {
        Operation.Increment increment => increment.By,
        Operation.UpdateMap { Update: [{ Operation: Operation.Increment increment }] } => increment.By,
        _ => 0,
    };

    /// <summary>The increments in the live items at a clock, also if a note has reset them.</summary>
    public HashSet<ClientOp> LiveAt(DotSet clock) => [.. _oracle.StateAt(clock, [_key]).Values.Where(IsAmount).SelectMany(ContentsOf)];

    /// <summary>The increments in all items that a clock has, live or not.</summary>
    public HashSet<ClientOp> KnownAt(DotSet clock)
    {
        var present = _oracle.Present(clock);
        var items = _oracle.WritesOf(_key).SelectMany(write => write.Items).Where(IsAmount);
        return [.. items.Where(item => present.Contains(_oracle.Present(item.Dot))).SelectMany(ContentsOf)];
    }

    /// <summary>What the client had read if it sent a context. Otherwise, what the coordinator had.</summary>
    public HashSet<ClientOp> SeenBy(WriteAttempt reset) => reset.Op.Observed is { } context
        ? LiveAt(context)
        : [.. SupersededBy(reset.Write!).SelectMany(ContentsOf)];

    public static bool HadDiskFault(Write write) => write.LostOn.Count > 0 || write.HasReturned;

    /// <summary>The writes in the clocks of those subtotals that have the increment, and dots that a context lacks.</summary>
    public IEnumerable<Write> FoldedBeyond(ClientOp increment, DotSet context) => _oracle.WritesOf(_key).SelectMany(write => write.Items)
        .Where(item => IsAmount(item) && KindOf(item) == Kind.Subtotal && ContentsOf(item).Contains(increment))
        .Select(item => _oracle.Present(Subtotal.ClockOf(item.Payload)))
        .Where(folded => !_oracle.Present(context).Dominates(folded))
        .SelectMany(folded => _oracle.WritesOf(_key, folded));

    /// <summary>True if a clock has a write of the key without an earlier one that its coordinator or client may have known.</summary>
    public bool HasGap(DotSet clock)
    {
        var missing = new List<Write>();
        foreach (var write in _oracle.WritesOf(_key))
        {
            if (!write.IsIn(clock, _oracle)) missing.Add(write);
            else if (missing.Exists(earlier => MayKnow(write.Attempt, earlier))) return true;
        }

        return false;
    }

    private bool MayKnow(WriteAttempt? attempt, Write earlier) =>
        attempt is null || earlier.IsIn(attempt.Found.Union(attempt.Op.Observed ?? DotSet.Empty), _oracle);

    private static bool IsAmount(Oracle.LiveItem item)
    {
        ItemPath.LastNodeOf(item.Path, out var type);
        return type == DataType.Counter && !item.IsNote;
    }

    private static bool IsSingle(Oracle.LiveItem item) => item.Path[ItemPath.LastNodeOf(item.Path, out _)] == ItemPath.Write;

    private static Kind KindOf(Oracle.LiveItem item) =>
        IsSingle(item) ? Kind.Single
        : Subtotal.Is(item.Payload) ? Kind.Subtotal
        : !Share.Is(item.Payload) || Fold.MergedOf(item.Payload) is null ? Kind.Share
        : Kind.Merged;

    private HashSet<ClientOp> ContentsOf(Oracle.LiveItem item)
    {
        if (_contents.TryGetValue(item.Dot, out var known)) return known;
        var write = _writeOf[item.Dot];
        var kind = KindOf(item);
        HashSet<ClientOp> contents = [.. SupersededBy(write).Where(part => FoldedInto(part, write) == kind).SelectMany(ContentsOf)];
        if (kind is Kind.Single or Kind.Share && write.Op is { } op) contents.Add(op.Repeats ?? op);
        return _contents[item.Dot] = contents;
    }

    private static Kind FoldedInto(Oracle.LiveItem part, Write next) => KindOf(part) switch
    {
        Kind.Single or Kind.Subtotal => Kind.Subtotal,
        Kind.Share when part.Dot.Replica == next.Writer || !Share.Is(part.Payload) => Kind.Share,
        _ => Kind.Merged,
    };

    private List<Oracle.LiveItem> SupersededBy(Write write)
    {
        if (!_superseded.TryGetValue(write, out var items)) _superseded[write] = items = [];
        return items;
    }

    private enum Kind
    {
        Single,
        Subtotal,
        Share,
        Merged,
    }
}
