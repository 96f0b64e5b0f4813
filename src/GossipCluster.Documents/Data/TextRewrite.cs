using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Data;

/// <summary>Sets members to the values that they show, so that no item keeps a changed or removed part, or a value that has lost.</summary>
/// <remarks>Like any set, it wins over concurrent edits of that text. A purge rules these out (see <c>PurgeStep</c>).</remarks>
internal sealed class TextRewrite(OperationStager stager)
{
    private readonly KeyCursor _cursor = stager.Cursor;
    private readonly DocumentWriter _writer = new(stager);
    private readonly int _bytesMax = stager.Ids.Limits.OperationBytesMax;
    private int _byteCount;

    public static EditDocument Edit { get; } = new(new DocumentStep.Rewrite());

    /// <summary>True for a document with an item that edits a text, or that has lost against a concurrent one.</summary>
    public static async Sliced<bool> IsNeededBy(ItemTree tree, Slicer slicer)
    {
        if (tree.IsEmpty || tree.Type != DataType.Document) return false;

        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!DocumentPath.HolderOf(item.Path).IsEmpty || HasLost(item, tree)) return true;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return false;
    }

    /// <summary>Texts beyond the size of one operation are left to the next write.</summary>
    public async Sliced<OperationError?> Stage()
    {
        var document = await DocumentMember.Read(_cursor, stager.Slicer);
        return document.HasValue ? await Rewrite(document.AsText.Node!, parents: []) : null;
    }

    /// <summary>True for a version or append that another version of its member may hide. Markers do not hide each other.</summary>
    private static bool HasLost(in ItemView item, ItemTree tree)
    {
        var isAppend = DocumentPath.IsAppend(item.Path);
        if (!isAppend && (!DocumentPath.IsVersion(item.Path) || new DocumentItem(item.Payload).IsMarker)) return false;

        foreach (ref readonly var other in tree.At(isAppend ? DocumentPath.VersionsAt(DocumentPath.PlaceOf(item.Path)) : item.Path))
        {
            var isRival = isAppend ? !MemberVersion.Of(other).IsArray : other.Slot != item.Slot || other.Counter != item.Counter;
            if (isRival) return true;
        }

        return false;
    }

    private async Sliced<OperationError?> Rewrite(MemberNode node, IReadOnlyList<Creation> parents)
    {
        var losers = LosersAtCursor();
        if (node.IsObject)
        {
            foreach (var loser in losers) stager.Writer.Delete(loser);
            return await RewriteMembers(node);
        }

        if ((!node.HasParts && losers is []) || new EditedText(node).Base is null) return null;

        var member = await DocumentMember.Read(_cursor, stager.Slicer);
        var text = await member.ToJson(stager.Slicer);
        if (text.Length > _bytesMax) return DocumentErrors.LargeText(text.Length, _bytesMax);
        if (text.Length > _bytesMax - _byteCount) return null;
        if (await _writer.Clear(isSet: true) is { } error) return error;

        _byteCount += text.Length;
        _writer.AddVersion(text, isDefault: false, _writer.Superseded.OwnersOfSuccessor(parents));
        return null;
    }

    private List<ItemView> LosersAtCursor()
    {
        List<ItemView> losers = [];
        foreach (ref readonly var item in _cursor.ItemsBelow)
        {
            if (item.Path[_cursor.Path.Length] > ItemPath.Element) break;
            if (HasLost(item, _cursor.Tree) && !_cursor.IsRemoved(item)) losers.Add(item);
        }

        return losers;
    }

    private async Sliced<OperationError?> RewriteMembers(MemberNode node)
    {
        List<Creation> creations = [];
        DocumentMember.BaseAt(_cursor, creations);
        foreach (var member in node.Members ?? [])
        {
            using var place = _cursor.Enter(DocumentPath.Member(member.Name));
            if (await Rewrite(member, creations) is { } error) return error;
            await stager.Visit(_cursor.Path.Length);
        }

        return null;
    }
}
