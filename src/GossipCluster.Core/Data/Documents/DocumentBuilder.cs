using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Computes the JSON of a document, or of one of its members.</summary>
/// <remarks>
/// The winning version gives the kind. Members count only for an object, appends only for an array, and increments only for a number.
/// Without a version, appends make an array, or else increments make a number.
/// </remarks>
internal sealed class DocumentBuilder : ValueBuilder
{
    private const int IntegerBytesMax = 40;

    private static readonly Comparer<MemberNode> ByName =
        Comparer<MemberNode>.Create((x, y) => x.Name.Span.SequenceCompareTo(y.Name.Span));

    private readonly MemberNode _top = new();

    // An estimate that is seldom too low, so that the text is written without a copy.
    private int _byteCount = IntegerBytesMax;

    public override bool HasValue => _top.Winner is { IsObject: true } or { IsWholeObject: true };

    /// <summary>The member, unless it is an object with a marker.</summary>
    public EditedText AsText => new(_top);

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        var member = MemberAt(path, item, out var below);
        switch (below[0])
        {
            case ItemPath.Value:
                var version = new DocumentItem(item.Payload);
                if (version.IsGone) member.IsGone = true;
                else member.Winner = MemberVersion.Of(item, version).Against(member.Winner);
                _byteCount += version.Text.Length;
                break;
            case ItemPath.Element:
                member.Appends ??= [];
                member.Appends.Add(ItemEdit.Add(item));
                _byteCount += item.Payload.Length;
                break;
            case ItemPath.Field:
                member.Increments ??= new MemberSum();
                member.Increments.CounterAt(below).Take(below[ItemPath.EndOfField(below, 0)..], item, table, notes);
                break;
        }
    }

    public override bool TryTake(ReadOnlySpan<byte> path, IdRun run)
    {
        var member = MemberAt(path, run.First, out var below);
        member.Increments ??= new MemberSum();
        return member.Increments.CounterAt(below).TryTake(below, run);
    }

    public override DataValue ToValue() => ToValue(Slicer.Unlimited).GetResult();

    public override async Sliced<DataValue> ToValue(Slicer slicer) => new DocumentValue(await ToJson(slicer));

    /// <summary>Empty if the member does not exist.</summary>
    public async Sliced<ReadOnlyMemory<byte>> ToJson(Slicer slicer)
    {
        var json = new WireWriter(_byteCount);
        if (_top.IsObject) await WriteObject(json, _top.Members ?? [], slicer);
        else if (AsText.Base is not null) AsText.Write(json, isInArray: false);
        return json.From(0);
    }

    private static async Sliced WriteObject(WireWriter json, List<MemberNode> members, Slicer slicer)
    {
        await slicer.Sort(members, ByName);
        json.WriteByte((byte)'{');
        var start = json.Length;
        foreach (var member in members)
        {
            var text = new EditedText(member);
            if (text.Base is null) continue;
            var before = json.Length;
            if (before > start) json.WriteByte((byte)',');
            DocumentText.WriteName(json, member.Name.Span);
            if (member.IsObject) await WriteObject(json, member.Members ?? [], slicer);
            else text.Write(json, isInArray: false);
            await slicer.Visit(json.Length - before);
        }

        json.WriteByte((byte)'}');
    }

    private MemberNode MemberAt(ReadOnlySpan<byte> path, scoped in ItemView item, out ReadOnlySpan<byte> below)
    {
        var member = _top;
        below = path;
        while (below is [ItemPath.Field, (byte)DataType.Document, .. var rest])
        {
            var reader = new WireReader(rest);
            var name = reader.ReadPrefixed();
            below = rest[reader.Position..];

            if (TextPart.Of(name) is { } part)
            {
                member = member.GetOrAdd(part);
                continue;
            }

            // The items of a member follow each other.
            member.Members ??= [];
            if (member.Members is not [.., var last] || !name.SequenceEqual(last.Name.Span))
            {
                member.Members.Add(new MemberNode(item.PathMemory[^(below.Length + name.Length)..^below.Length]));
                _byteCount += name.Length + "\"\":{},".Length;
            }

            member = member.Members[^1];
        }

        return member;
    }
}
