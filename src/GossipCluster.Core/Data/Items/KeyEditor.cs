using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Items;

/// <summary>Collects the edits of one key, and applies them at the end of each slice. Reusable, for one key at a time.</summary>
/// <param name="edited">Called with the items after each slice, and with its edits.</param>
public sealed class KeyEditor(Action<ItemTree, ReadOnlySpan<ItemEdit>>? edited = null)
{
    // With edits at more places than this, sorting all of them first is cheaper than copying the same leaves in many slices.
    private const int PlacesUnsortedMax = 1024;

    private static readonly IComparer<ItemEdit> ByPath = Comparer<ItemEdit>.Create(static (a, b) => a.Path.Span.SequenceCompareTo(b.Path.Span));

    private List<ItemEdit> _edits = [];
    private ItemTree _tree;
    private bool _sortsFirst;

    /// <summary>Pauses long edits.</summary>
    public Slicer Slicer { get; private set; } = Slicer.Unlimited;

    /// <summary>True if an edit was added since the start.</summary>
    internal bool HasEdits { get; private set; }

    /// <summary>Starts with the items of a key. If the edits are at many <paramref name="places"/> in no order, end with <see cref="ApplyInSlices"/>.</summary>
    public KeyEditor Start(ItemTree tree, Slicer slicer, int places = 0)
    {
        (_tree, Slicer, HasEdits, _sortsFirst) = (tree, slicer, false, places > PlacesUnsortedMax);
        _edits.Clear();
        return this;
    }

    /// <summary>Adds an edit. Edits may come in any order.</summary>
    public void Add(in ItemEdit edit)
    {
        _edits.Add(edit);
        HasEdits = true;
    }

    /// <inheritdoc cref="Slicer.Visit"/>
    public Slicer.Pause Visit(long bytes)
    {
        var pause = Slicer.Visit(bytes);
        if (!pause.IsCompleted && !_sortsFirst) Apply();
        return pause;
    }

    /// <summary>Like <see cref="Apply"/>, for edits that were kept to be sorted.</summary>
    public async Sliced<ItemTree> ApplyInSlices()
    {
        if (!_sortsFirst) return Apply();
        (var all, _edits, _sortsFirst) = (_edits, [], false);
        await Slicer.Sort(all, ByPath);
        foreach (var edit in all)
        {
            _edits.Add(edit);
            await Visit(Slicer.LookupBytes + edit.Path.Length + edit.Payload.Length);
        }

        return Apply();
    }

    /// <summary>Returns the items after all edits so far.</summary>
    internal ItemTree Apply()
    {
        if (_edits.Count == 0) return _tree;
        var edits = ItemEdit.Sorted(_edits);
        _tree = ItemTreeEditor.OfThread.Apply(_tree, edits);
        edited?.Invoke(_tree, edits);
        if (_edits.Count > ushort.MaxValue) _edits = [];
        else _edits.Clear();
        return _tree;
    }
}
