using System.IO.Hashing;
using System.Runtime.InteropServices;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>An element of a stored array.</summary>
internal sealed class ArrayElement(TextPart part, EditedText value, ArrayAppend? append, int index)
{
    public TextPart Part => part;

    public EditedText Value => value;

    /// <summary>Null if the element is in the text of the array.</summary>
    public ArrayAppend? Append => append;

    /// <inheritdoc cref="ElementRank"/>
    public long[] Rank
    {
        get => field ??= ElementRank.Natural(append is null ? default : append.Position, index);
        set;
    }
}

/// <summary>Gives the elements of an array their ids, their edits and their order (docs/design.md#documents).</summary>
/// <remarks>
/// Ids are computed, not stored, so stored documents need no migration. An element of a version has the hash of its text as its id, plus
/// its number among equal elements. An appended element gets its id from its write. The coordinator finds the id from the content that a
/// request names, and an edit is an ordinary item below that id.
/// <para>
/// A remove marks the element as <i>gone</i>. With its last element, an append is superseded and a version becomes <c>[]</c>. A move or
/// insert stores an <see cref="ElementRank"/>. All these items name the items with their text as owners, and become <see cref="Orphans"/>
/// when no text has their id.
/// </para>
/// </remarks>
internal sealed class ArrayElements
{
    private readonly MemberNode? _node;
    private bool _hasMoves;

    public ArrayElements(EditedText array)
    {
        _node = array.Node;
        Appends = ArrayAppend.AllOf(_node?.Appends ?? []);
        if (array.Stored is { } stored) AddStored(stored.Text, isHeld: _node?.Winner is not null);
        foreach (var append in Appends) AddAppended(append);
        if (_hasMoves) Visible = [.. Visible.OrderBy(element => element.Rank, ElementRank.Order)];
    }

    /// <summary>The elements that a read shows, in their order.</summary>
    public List<ArrayElement> Visible { get; } = [];

    /// <summary>The elements that have the mark of a remove.</summary>
    public List<ArrayElement> Gone { get; } = [];

    public List<ArrayAppend> Appends { get; }

    /// <summary>An id is the hash of a text, plus its number among equal ones. So two equal defaults have the same elements.</summary>
    private void AddStored(ReadOnlyMemory<byte> array, bool isHeld)
    {
        var elements = JsonText.PartsOf(array);
        Dictionary<ulong, uint> counts = new(elements.Count);
        foreach (var (index, (_, text)) in elements.Index())
        {
            var hash = XxHash3.HashToUInt64(text.Span);
            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, hash, out _);
            Add(new TextPart(unchecked(hash + count), isHeld), text, append: null, index);
            count++;
        }
    }

    private void AddAppended(ArrayAppend append)
    {
        foreach (var (index, (_, text)) in JsonText.PartsOf(append.Text).Index())
            Add(new TextPart(unchecked(append.FirstId + (uint)index), IsHeld: true), text, append, index);
    }

    /// <summary>A remove wins over a concurrent edit or move.</summary>
    private void Add(TextPart part, ReadOnlyMemory<byte> text, ArrayAppend? append, int index)
    {
        var edits = _node?[part];

        var element = new ArrayElement(part, new EditedText(edits, text), append, index);
        if (edits is { IsGone: true }) Gone.Add(element);
        else Visible.Add(element);

        if (_node?[part.Rank]?.Winner is not { IsObject: false } moved) return;

        element.Rank = ElementRank.Read(moved.Text.Span);
        _hasMoves = true;
    }
}
