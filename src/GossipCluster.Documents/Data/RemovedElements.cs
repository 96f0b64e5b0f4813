using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>
/// Marks the edited elements that a remove takes with their text, if a retry can bring them back (see <see cref="RepeatedElements"/>).
/// </summary>
/// <remarks>
/// A mark is an owner item in an object that no text has. So it counts only for another attempt of its owner. A mark takes about 70 bytes
/// until that write is settled. A node of 0.6 treats it as an orphan.
/// </remarks>
internal sealed class RemovedElements(OperationStager stager)
{
    /// <summary>Below this part of the document, the marks have the paths of their elements.</summary>
    public static readonly TextPart PartOfMarks = new(ulong.MaxValue, IsHeld: true);

    private static readonly byte[] ObjectOfMarks = PartOfMarks.Below([]);

    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly OrderedDictionary<ReadOnlyMemory<byte>, List<Creation>> _marks = new(ElementList.ByContent);
    private readonly Dictionary<ReadOnlyMemory<byte>, HashSet<uint>> _safeWrites = new(ElementList.ByContent);

    public static bool IsMark(ReadOnlySpan<byte> path) => path[1..].StartsWith(ObjectOfMarks);

    /// <summary>Takes an edit that is superseded together with its text, which is at the <paramref name="holder"/>.</summary>
    public void Take(in ItemView edit, ReadOnlySpan<byte> holder)
    {
        var safe = SafeWritesAt(edit.PathMemory[..holder.Length]);
        foreach (var owner in new DocumentItem(edit.Payload).Owners)
        {
            if (safe.Contains(owner.Stamp)) continue;

            // The part of the holder is an element, or else a whole object whose text has the element. The path does not show which.
            if (holder.Length > 1) Add(PathOfMark(edit.Path, holder.Length), owner);
            if (NextPart(edit.Path, holder.Length) is { } inner) Add(PathOfMark(edit.Path, inner), owner);
        }
    }

    public void Write()
    {
        foreach (var (path, owners) in _marks)
        {
            DocumentItem.WriteHead(stager.Writer.Payload, id: null, timestamp: 0, itemCount: null, owners);
            stager.Writer.AddAt(path.Span);
        }

        _marks.Clear();
    }

    private static int? NextPart(ReadOnlySpan<byte> path, int node)
    {
        for (var start = DocumentPath.EndOfMember(path, node); start > 0; start = DocumentPath.EndOfMember(path, start))
        {
            if (TextPart.At(path, start) is not null) return start;
        }

        return null;
    }

    /// <summary>For the part that begins at a node of an edit. The mark of a text in a whole document leaves that document out.</summary>
    private static byte[] PathOfMark(ReadOnlySpan<byte> edit, int node)
    {
        var isInWholeDocument = TextPart.At(edit, 1) is not null && DocumentPath.HolderOf(edit).Length > 1;
        var start = isInWholeDocument ? DocumentPath.EndOfMember(edit, 1) : 1;
        var element = TextPart.At(edit, node)!.Value with { IsRank = false };
        return [.. element.Below([edit[0], .. ObjectOfMarks, .. edit[start..node]]), ItemPath.Presence];
    }

    private void Add(byte[] path, Creation owner)
    {
        if (!_marks.ContainsKey(path)) _marks[path] = [];
        if (!_marks[path].Exists(known => known.Stamp == owner.Stamp)) _marks[path].Add(owner);
    }

    /// <summary>The writes that need no mark. They cannot be repeated, or a note hides all that another attempt adds here.</summary>
    private HashSet<uint> SafeWritesAt(ReadOnlyMemory<byte> holder)
    {
        if (_safeWrites.TryGetValue(holder, out var safe)) return safe;

        safe = [];
        var tree = _cursor.Original;
        foreach (ref readonly var item in tree.Below(DocumentPath.AppendsAt(holder.Span))) safe.Add(new DocumentItem(item.Payload).Stamp);
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt(holder.Span)))
        {
            var version = new DocumentItem(item.Payload);
            if (version.Id.IsEmpty || stager.Settled.IsSettled(version.Id)) safe.Add(version.Stamp);
        }

        _safeWrites[holder] = safe;
        return safe;
    }
}
