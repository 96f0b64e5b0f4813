using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Data;

/// <summary>Finds in the items of a document all versions of one member.</summary>
internal sealed class IndexedItems(IndexedMember member, IndexRules rules) : MemberItems
{
    private readonly byte[][] _fields = Array.ConvertAll(member.Names, FieldOf);

    public override List<ReadOnlyMemory<byte>> TextsOf(ItemTree tree, out bool hasIncrements)
    {
        var found = new Found();
        if (!tree.IsEmpty) AddBelow(tree, [tree.RootByte], depth: 0, found);
        hasIncrements = found.HasIncrements;
        return hasIncrements ? [] : found.Texts;
    }

    public static byte[] FieldOf(byte[] name)
    {
        var path = new ItemPath.Builder();
        path.EnterField(DocumentPath.Member(name));
        return path.Bytes.ToArray();
    }

    /// <summary>The member can be below a marker, in the text of a whole object, or among the edits of that text.</summary>
    private void AddBelow(ItemTree tree, byte[] place, int depth, Found found)
    {
        if (depth == _fields.Length)
        {
            if (AddAt(tree, place, found)) AddEditedElements(tree, place, found);
            return;
        }

        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt(place)))
        {
            if (MemberVersion.Of(item) is not { IsWholeObject: true } whole) continue;

            if (MemberIn(whole.Text, depth) is { IsEmpty: false } text) found.Texts.Add(text);
        }

        foreach (var part in DocumentPath.EditedParts(tree, place)) AddBelow(tree, [.. part, .. _fields[depth]], depth + 1, found);
        AddBelow(tree, [.. place, .. _fields[depth]], depth + 1, found);
    }

    private void AddEditedElements(ItemTree tree, byte[] place, Found found)
    {
        foreach (var part in DocumentPath.EditedParts(tree, place))
        {
            if (TextPart.At(part, place.Length) is { IsRank: false }) AddAt(tree, part, found);
        }
    }

    /// <summary>Returns true if the place has further places below it.</summary>
    private bool AddAt(ItemTree tree, byte[] place, Found found)
    {
        foreach (ref readonly var item in tree.Below(place))
        {
            var below = item.Path[place.Length..];
            found.HasIncrements |= below is [ItemPath.Field, (byte)DataType.Counter, ..];
            if (below[0] >= ItemPath.Field) return true;
            if (found.Texts.Count > ValuesMax) break;
            if (rules.Indexes(item, tree) && MemberVersion.Of(item).Text is { IsEmpty: false } text) found.Texts.Add(text);
        }

        return false;
    }

    private ReadOnlyMemory<byte> MemberIn(ReadOnlyMemory<byte> json, int depth)
    {
        foreach (var name in member.Names.Skip(depth))
        {
            if (!JsonText.IsObject(json.Span)) return default;
            json = JsonText.PartsOf(json).Find(part => part.Name.Span.SequenceEqual(name)).Text;
        }

        return json;
    }

    private sealed class Found
    {
        public List<ReadOnlyMemory<byte>> Texts { get; } = [];

        public bool HasIncrements { get; set; }
    }
}
