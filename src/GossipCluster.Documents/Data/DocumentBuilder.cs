using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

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

    // The places with parts, from the top down. Only there can objects be rivals. Null once their edits are gathered.
    private List<MemberNode>? _holders;

    public override bool HasValue => _top.Winner is { IsObject: true } or { IsWholeObject: true };

    public bool MayHaveElements => _top.MayHaveElements;

    /// <summary>The member, unless it is an object with a marker. All items must have been taken.</summary>
    public EditedText AsText
    {
        get
        {
            foreach (var holder in _holders ?? []) RepeatedElements.GatherEditsBelow(holder);
            _holders = null;
            return new(_top);
        }
    }

    /// <summary>Takes the edits of its elements from the same member in rival objects. All items must have been taken.</summary>
    public void GatherEdits(List<DocumentBuilder> rivals) => RepeatedElements.GatherEdits(_top, rivals.ConvertAll(rival => rival._top));

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        var member = MemberAt(path, item, out var below);
        var isInText = !member.Place.IsEmpty;
        if (isInText && below[0] <= ItemPath.Value) AddOwners(member, item);
        switch (below[0])
        {
            case ItemPath.Presence:
                member.IsGone |= RemovedElements.IsMark(item.Path);
                break;
            case ItemPath.Value:
                var version = new DocumentItem(item.Payload);
                if (version.Text is [(byte)'[' or (byte)'{', ..]) member.Texts = [.. member.Texts ?? [], version.Stamp];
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
                var hasId = below[ItemPath.EndOfField(below, 0)] == ItemPath.Write;
                if (isInText && hasId) member.Increments.Remember(item.PathMemory[^below.Length..], item);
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
        var text = AsText;
        if (_top.IsObject) await WriteObject(json, _top.Members ?? [], slicer);
        else if (text.Base is not null) text.Write(json, isInArray: false);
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

    private static void AddOwners(MemberNode member, in ItemView item)
    {
        foreach (var owner in new DocumentItem(item.Payload).Owners)
        {
            member.Owners ??= [];
            member.Owners.Add(owner.Stamp);
        }
    }

    private void AddHolder(MemberNode member)
    {
        _holders ??= [];
        _holders.Add(member);
    }

    private MemberNode MemberAt(ReadOnlySpan<byte> path, scoped in ItemView item, out ReadOnlySpan<byte> below)
    {
        var member = _top;
        var isInText = false;
        below = path;
        while (below is [ItemPath.Field, (byte)DataType.Document, .. var rest])
        {
            var reader = new WireReader(rest);
            var name = reader.ReadPrefixed();
            below = rest[reader.Position..];

            if (TextPart.Of(name) is { } part)
            {
                if (!member.HasParts) AddHolder(member);
                member = member.GetOrAdd(part);
                member.Place = item.PathMemory[..^below.Length];
                isInText = true;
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
            if (isInText) member.Place = item.PathMemory[..^below.Length];
        }

        return member;
    }
}
