using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Data;

/// <summary>Reads one member of a document, without visiting the others.</summary>
internal static class DocumentMember
{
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
            if (below[0] != ItemPath.Value) return below[0] == ItemPath.Element ? MemberVersion.EmptyArray : MemberVersion.Zero;

            var version = MemberVersion.Of(item);
            winner = version.Against(winner);
            if (version.IsObject) creations?.Add(new DocumentItem(item.Payload).CreationAt(new(cursor.WriterOf(item), item.Counter)));
        }

        return winner;
    }

    /// <summary>Moves the cursor along a path, through objects with markers. Returns how many names it took.</summary>
    public static int EnterObjects(KeyCursor cursor, IReadOnlyList<ReadOnlyMemory<byte>> path)
    {
        var depth = 0;
        while (depth < path.Count && ElementSelector.Of(path[depth]) is null && BaseAt(cursor) is { IsObject: true })
        {
            _ = cursor.Enter(DocumentPath.Member(path[depth]));
            depth++;
        }

        return depth;
    }

    /// <summary>Collects the items at and below the cursor, and the edits that its elements have in rival objects.</summary>
    public static async Sliced<DocumentBuilder> Read(KeyCursor cursor, Slicer slicer)
    {
        var member = await ReadAt(cursor.Path.ToArray(), cursor, slicer);
        if (!member.MayHaveElements) return member;

        List<DocumentBuilder> rivals = [];
        foreach (var place in RivalPlaces.Of(cursor.Tree, cursor.Path)) rivals.Add(await ReadAt(place, cursor, slicer));
        if (rivals.Count > 0) member.GatherEdits(rivals);
        return member;
    }

    private static async Sliced<DocumentBuilder> ReadAt(byte[] place, KeyCursor cursor, Slicer slicer)
    {
        var member = new DocumentBuilder();
        await new MemberWalk(cursor, place, member).Run(slicer, place);
        return member;
    }

    private sealed class MemberWalk(KeyCursor cursor, byte[] place, DocumentBuilder member)
        : KeyWalk(cursor.Tree, cursor.Table, cursor.Notes)
    {
        protected override bool EndsAt(ReadOnlySpan<byte> path) => !path.StartsWith(place) || !ItemPath.IsOfValue(path);

        protected override void Take(in ItemView item)
        {
            if (!item.Payload.IsEmpty && !cursor.IsRemoved(item)) member.Take(item.Path[place.Length..], item, Table, Notes);
        }

        protected override bool TryTake(IdRun run) => member.TryTake(run.First.Path[place.Length..], run);
    }
}
