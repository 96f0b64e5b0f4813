using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Marks the edited elements that a remove takes with their array, if a retry can bring them back (docs/design.md#0107).</summary>
/// <remarks>A mark is an owner item in an object that no text has. So only another attempt of its owner shows the element as gone.</remarks>
internal sealed class RemovedElements(OperationStager stager)
{
    private static readonly byte[] ObjectOfMarks = new TextPart(ulong.MaxValue, IsHeld: true).Below([]);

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

            var path = PathOfMark(holder, TextPart.At(edit.Path, holder.Length)!.Value);
            if (!_marks.ContainsKey(path)) _marks[path] = [];
            if (!_marks[path].Exists(known => known.Stamp == owner.Stamp)) _marks[path].Add(owner);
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

    private static byte[] PathOfMark(ReadOnlySpan<byte> holder, TextPart part)
    {
        var start = TextPart.At(holder, 1) is null ? 1 : DocumentPath.EndOfMember(holder, 1);
        var element = part with { IsRank = false };
        return [.. element.Below([holder[0], .. ObjectOfMarks, .. holder[start..]]), ItemPath.Presence];
    }

    /// <summary>The writes that need no mark. They cannot be repeated, or a note hides all that another attempt adds here.</summary>
    private HashSet<uint> SafeWritesAt(ReadOnlyMemory<byte> holder)
    {
        if (_safeWrites.TryGetValue(holder, out var safe)) return safe;

        safe = [];
        var tree = _cursor.Original;
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt([_cursor.Root]))) safe.Add(new DocumentItem(item.Payload).Stamp);
        foreach (ref readonly var item in tree.Below(DocumentPath.AppendsAt(holder.Span))) safe.Add(new DocumentItem(item.Payload).Stamp);
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt(holder.Span)))
        {
            var version = new DocumentItem(item.Payload);
            if (!DocumentText.IsArray(version.Text) || version.Id.IsEmpty || stager.Settled.IsSettled(version.Id)) safe.Add(version.Stamp);
        }

        _safeWrites[holder] = safe;
        return safe;
    }
}
