using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Builds one delta from several operations on a map. Each operation sees the effects of those before it.</summary>
/// <remarks>The steps are applied to a copy of the key, with provisional dots. The delta has only the difference between the first and the last state.</remarks>
internal sealed class OperationSequence(ReplicaTable table, DeltaBuilder delta, ItemTreeEditor editor, OperationStager stager, OperationLimits limits)
{
    private readonly SortedDictionary<long, ItemEdit> _added = [];
    private readonly List<ItemEdit> _dropped = [];
    private Key _key;
    private ItemTree _tree;
    private int _self;
    private long _ownSince;
    private long _next;
    private bool _hasSteps;

    public ReplicaTable Table => table;

    /// <summary>The items after all operations so far.</summary>
    public ItemTree Tree
    {
        get
        {
            ApplyStep();
            return _tree;
        }
    }

    /// <summary>Begins a delta. <paramref name="next"/> is the replica's next counter. For the others see <see cref="OperationStager.Stage"/>.</summary>
    public void Start(Key key, ItemTree tree, int self, long ownSince, long next)
    {
        (_key, _tree, _self, _ownSince, _next, _hasSteps) = (key, tree, self, ownSince, next, false);
        Clear();
        delta.Start(self);
    }

    /// <summary>Adds an operation. If it is refused, the earlier ones stay.</summary>
    public OperationError? Add(Operation operation, in WriteContext context)
    {
        ApplyStep();
        var grows = !operation.OnlyRemoves && operation is not Operation.Delete;
        var error = OperationValidator.Check(DataType.Map, operation, limits)
            ?? (grows && _tree.ByteCount > limits.KeyBytesMax ? OperationError.KeyTooLarge(_tree.ByteCount, limits, DataType.Map) : null)
            ?? stager.Stage(_tree, DataType.Map, operation, context, _self, _ownSince, DotSet.Empty);
        if (error is not null) delta.Start(_self);
        return error;
    }

    /// <summary>Leaves the effect of all operations in the delta builder.</summary>
    public void End()
    {
        // The effect of a single operation is there already.
        if (!_hasSteps) return;
        ApplyStep();
        foreach (var item in _dropped)
        {
            delta.Supersede(item.Slot, item.Counter);
            delta.EndGroup(item.Path.Span, isBelow: false);
        }

        foreach (var item in _added.Values) delta.Add(item.Path.Span, item.Payload.Span);
        Clear();
    }

    private void Clear()
    {
        _added.Clear();
        _dropped.Clear();
    }

    private void ApplyStep()
    {
        if (delta.IsEmpty) return;
        var step = delta.Build(_key, _next);
        var edits = SupersededBy(step);
        foreach (var item in edits)
        {
            if (item.Slot != _self || !_added.Remove(item.Counter)) _dropped.Add(item);
        }

        for (var items = step.Items; items.MoveNext(); _next++) edits.Add(_added[_next] = ItemEdit.Add(items.Path, _self, _next, items.Payload));
        edits.Sort(static (a, b) => a.Path.Span.SequenceCompareTo(b.Path.Span));
        (_tree, _hasSteps) = (editor.Apply(_tree, CollectionsMarshal.AsSpan(edits)), true);
        delta.Start(_self);
    }

    private List<ItemEdit> SupersededBy(Delta step)
    {
        var (edits, dots) = (new List<ItemEdit>(), new DotSet.Builder());
        for (var groups = step.Groups; groups.MoveNext(); dots.Clear())
        {
            while (groups.MoveNextRun(out var index, out var count))
            {
                for (long previous = -1; count > 0; count--)
                {
                    var range = groups.ReadRange(ref previous);
                    dots.Add(table[step.Slots[index]], range.First, range.Last);
                }
            }

            foreach (ref readonly var item in groups.IsBelow ? _tree.Below(groups.Path) : _tree.At(groups.Path))
            {
                if (dots.Contains(table[item.Slot], item.Counter)) edits.Add(ItemEdit.Drop(item));
            }
        }

        return edits;
    }
}
