using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Reads one member of a document, without visiting the others.</summary>
internal static class DocumentMember
{
    private static readonly MemberVersion EmptyArray = new(0, "[]"u8.ToArray());
    private static readonly MemberVersion Zero = new(0, "0"u8.ToArray());

    /// <summary>The value at the cursor without its members, appends and increments; null if the member is missing.</summary>
    /// <param name="cursor">Is at the place of the member.</param>
    /// <param name="creations">Gets the creations of all markers that count.</param>
    public static MemberVersion? BaseAt(KeyCursor cursor, List<Creation>? creations = null)
    {
        MemberVersion? winner = null;
        foreach (ref readonly var item in cursor.ItemsBelow)
        {
            var below = item.Path[cursor.Path.Length..];
            if (below[0] > ItemPath.Value && winner is not null) break;
            if (below is [> ItemPath.Field, ..] or [ItemPath.Field, (byte)DataType.Document, ..]) break;
            if (below[0] == ItemPath.Presence || cursor.IsRemoved(item)) continue;
            if (below[0] != ItemPath.Value) return below[0] == ItemPath.Element ? EmptyArray : Zero;

            var version = MemberVersion.Of(item);
            winner = version.Against(winner);
            if (version.IsObject) creations?.Add(new DocumentItem(item.Payload).CreationAt(new(cursor.WriterOf(item), item.Counter)));
        }

        return winner;
    }

    /// <summary>The JSON at the end of a path from the cursor, empty if it is missing, and how many bytes were read for it.</summary>
    public static async Sliced<(ReadOnlyMemory<byte> Json, int ReadBytes)> JsonAt(
        KeyCursor cursor, IReadOnlyList<ReadOnlyMemory<byte>> path, Slicer slicer)
    {
        using var start = cursor.Here;
        var depth = 0;
        for (; depth < path.Count && BaseAt(cursor) is { IsObject: true }; depth++) _ = cursor.Enter(DocumentPath.Member(path[depth]));

        var member = await Read(cursor, slicer);
        var json = await member.ToJson(slicer);
        var readBytes = json.Length;
        foreach (var token in path.Skip(depth)) json = DocumentText.PartOf(json, token.Span);
        return (json, readBytes);
    }

    /// <summary>Collects the items at and below the cursor.</summary>
    public static async Sliced<DocumentBuilder> Read(KeyCursor cursor, Slicer slicer)
    {
        var member = new DocumentBuilder();
        await new MemberWalk(cursor, member).Run(slicer, cursor.Path.ToArray());
        return member;
    }

    private sealed class MemberWalk(KeyCursor cursor, DocumentBuilder member) : KeyWalk(cursor.Tree, cursor.Table, cursor.Notes)
    {
        protected override bool EndsAt(ReadOnlySpan<byte> path) => !path.StartsWith(cursor.Path) || !ItemPath.IsOfValue(path);

        protected override void Take(in ItemView item)
        {
            if (!item.Payload.IsEmpty && !cursor.IsRemoved(item)) member.Take(item.Path[cursor.Path.Length..], item, Table, Notes);
        }

        protected override bool TryTake(IdRun run) => member.TryTake(run.First.Path[cursor.Path.Length..], run);
    }
}
