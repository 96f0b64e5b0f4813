using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>Builds one delta from several operations on a map. Each operation sees the effects of those before it.</summary>
/// <remarks>The steps are applied to a copy of the key, with provisional dots. The delta has only the difference between the first and the last state.</remarks>
internal sealed class OperationSequence(ReplicaTable table, DeltaBuilder delta, OperationStager stager, OperationLimits limits)
{
    private const int KeptDropsMax = 4096;

    private readonly SortedDictionary<long, ItemEdit> _added = [];
    private readonly List<ItemEdit> _dropped = [];
    private readonly KeyEditor _editor = new();
    private Key _key;
    private ItemTree _tree;
    private DotSource _self;
    private Slicer _slicer = Slicer.Unlimited;
    private long _next;
    private long _droppedPathBytes;
    private int _startBytes;
    private bool _hasSteps;

    /// <summary>The items after all operations so far. If the last one may be large, await <see cref="ApplyStep()"/> first.</summary>
    public ItemTree Tree
    {
        get
        {
            if (!delta.IsEmpty) ApplyStep(Slicer.Unlimited).GetResult();
            return _tree;
        }
    }

    /// <summary>Begins a delta.</summary>
    public void Start(Key key, ItemTree tree, DotSource self, Slicer slicer)
    {
        Release();
        (_key, _tree, _self, _next, _slicer) = (key, tree, self, self.Next, slicer);
        _startBytes = tree.ByteCount;
        delta.Start(self.Slot);
    }

    /// <summary>Forgets the last key, which may be large and deleted.</summary>
    public void Release()
    {
        _tree = default;
        if (!_hasSteps) return;
        _editor.Start(default, Slicer.Unlimited);
        _added.Clear();
        _dropped.Clear();
        if (_dropped.Capacity > KeptDropsMax) _dropped.Capacity = 0;
        _droppedPathBytes = 0;
        _hasSteps = false;
    }

    /// <summary>Adds an operation. If it is refused, the earlier ones stay. Pass the notes of the key, if they were read.</summary>
    /// <remarks>With <paramref name="fitsFullKey"/>, the caller limits how much it adds to a key that has its greatest size.</remarks>
    public async Sliced<OperationError?> Add(Operation operation, WriteContext context, KeyNotes? notes, bool fitsFullKey = false)
    {
        await ApplyStep();
        var bytesMax = limits.HugeKeyBytesMax;
        var isTooLarge = _tree.ByteCount > bytesMax && !fitsFullKey && !operation.OnlyRemoves && operation is not Operation.Delete;
        var error = OperationValidator.Check(DataType.Map, operation, limits)
            ?? (isTooLarge ? OperationError.KeyTooLarge(_tree.ByteCount, bytesMax, DataType.Map) : null)
            ?? await stager.Stage(_tree, DataType.Map, operation, context, _self, DotSet.Empty, _slicer, notes);
        if (error is not null) delta.Start(_self.Slot);
        return error;
    }

    /// <summary>Applies the last operation to the copy of the key.</summary>
    public Sliced ApplyStep() => delta.IsEmpty ? default : ApplyStep(_slicer);

    /// <summary>Leaves the effect of all operations in the delta builder.</summary>
    public async Sliced End()
    {
        // The effect of a single operation is there already.
        if (!_hasSteps) return;
        await ApplyStep();
        var isInBulk = DeltaBuilder.IsBulk(_dropped.Count, _droppedPathBytes, _startBytes);
        var prefix = isInBulk ? _dropped[0].Path : default;
        foreach (var item in _dropped)
        {
            delta.Supersede(item.Slot, item.Counter);
            if (isInBulk) prefix = prefix[..prefix.Span.CommonPrefixLength(item.Path.Span)];
            else delta.EndGroup(item.Path.Span, isBelow: false);
            await _slicer.Visit(item.Path.Length);
        }

        if (isInBulk) await delta.EndGroup(prefix, isBelow: true, _slicer);
        foreach (var item in _added.Values)
        {
            delta.Add(item.Path.Span, item.Payload.Span);
            await _slicer.Visit(item.Path.Length + item.Payload.Length);
        }
    }

    private async Sliced ApplyStep(Slicer slicer)
    {
        _hasSteps = true;
        var step = delta.Build(_key, _next);
        _editor.Start(_tree, slicer, step.PlaceCount);
        await DropSuperseded(step);
        for (var items = step.Items; items.MoveNext(); _next++)
        {
            _editor.Add(_added[_next] = ItemEdit.Add(items.Path, _self.Slot, _next, items.Payload));
            await _editor.Visit(Slicer.LookupBytes + items.Path.Length + items.Payload.Length);
        }

        _tree = await _editor.ApplyInSlices();
        delta.Start(_self.Slot);
    }

    private async Sliced DropSuperseded(Delta step)
    {
        var dots = new DotSet.Builder();
        for (var groups = step.Groups; groups.MoveNext(); dots.Clear())
        {
            while (groups.MoveNextRun(out var index, out var count))
            {
                for (long previous = -1; count > 0; count--)
                {
                    var range = groups.ReadRange(ref previous);
                    dots.Add(table[step.Slots[index]], range.First, range.Last);
                    await _editor.Visit(Delta.RangeBytes);
                }
            }

            foreach (var slice in _tree.Slices(groups.IsBelow ? _editor.Slicer.SliceBytes : int.MaxValue, groups.Path))
            {
                var bytes = Slicer.LookupBytes;
                foreach (ref readonly var item in groups.IsBelow ? slice.Below(groups.Path) : slice.At(groups.Path))
                {
                    bytes += item.ByteCount;
                    if (!dots.Contains(table[item.Slot], item.Counter)) continue;
                    _editor.Add(ItemEdit.Drop(item));
                    if (item.Slot == _self.Slot && _added.Remove(item.Counter)) continue;
                    _dropped.Add(ItemEdit.Drop(item));
                    _droppedPathBytes += item.Path.Length;
                }

                await _editor.Visit(bytes);
            }
        }
    }
}
