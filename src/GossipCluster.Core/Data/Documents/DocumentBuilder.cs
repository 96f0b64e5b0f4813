using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Computes the JSON of a document, or of one of its members.</summary>
/// <remarks>
/// The winning version gives the kind. Members count only for an object, appends only for an array, and increments only for an integer.
/// Without a version, appends make an array, or else increments make an integer.
/// </remarks>
internal sealed class DocumentBuilder : ValueBuilder
{
    private const int IntegerBytesMax = 40;

    private static readonly Comparer<Member> ByName = Comparer<Member>.Create((x, y) => x.Name.Span.SequenceCompareTo(y.Name.Span));

    private readonly Member _top = new(default);

    // An estimate that is seldom too low, so that the text is written without a copy.
    private int _byteCount = IntegerBytesMax;

    public override bool HasValue => _top.IsObject;

    /// <summary>What the increments of the member itself add up to.</summary>
    public Int128 Sum => _top.Sum;

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        var member = MemberAt(path, item, out var below);
        switch (below[0])
        {
            case ItemPath.Value:
                var version = MemberVersion.Of(item);
                member.Winner = version.Against(member.Winner);
                _byteCount += version.Text.Length;
                break;
            case ItemPath.Element:
                member.Appends ??= new Appends();
                member.Appends.Add(item);
                _byteCount += item.Payload.Length;
                break;
            case ItemPath.Field:
                member.Increments ??= new CounterBuilder();
                member.Increments.Take(below[ItemPath.EndOfField(below, 0)..], item, table, notes);
                break;
        }
    }

    public override bool TryTake(ReadOnlySpan<byte> path, IdRun run)
    {
        var member = MemberAt(path, run.First, out var below);
        member.Increments ??= new CounterBuilder();
        return member.Increments.TryTake(below, run);
    }

    public override DataValue ToValue() => ToValue(Slicer.Unlimited).GetResult();

    public override async Sliced<DataValue> ToValue(Slicer slicer) => new DocumentValue(await ToJson(slicer));

    /// <summary>Empty if the member does not exist.</summary>
    public async Sliced<ReadOnlyMemory<byte>> ToJson(Slicer slicer)
    {
        var json = new WireWriter(_byteCount);
        if (_top.IsObject) await WriteObject(json, _top.Members ?? [], slicer);
        else if (_top.Exists) WriteValue(json, _top);
        return json.From(0);
    }

    private static async Sliced WriteObject(WireWriter json, List<Member> members, Slicer slicer)
    {
        await slicer.Sort(members, ByName);
        json.WriteByte((byte)'{');
        var start = json.Length;
        foreach (var member in members)
        {
            if (!member.Exists) continue;
            var before = json.Length;
            if (before > start) json.WriteByte((byte)',');
            DocumentText.WriteName(json, member.Name.Span);
            if (member.IsObject) await WriteObject(json, member.Members ?? [], slicer);
            else WriteValue(json, member);
            await slicer.Visit(json.Length - before);
        }

        json.WriteByte((byte)'}');
    }

    private static void WriteValue(WireWriter json, Member member)
    {
        var text = member.Winner is { } winner ? winner.Text.Span : member.Appends is null ? "0"u8 : "[]"u8;
        if (member.Appends is { } appends && DocumentText.IsArray(text)) appends.WriteAfter(json, text);
        else if (member.Increments is not null && DocumentText.IntegerOf(text) is { } start) WriteInteger(json, start + member.Sum);
        else json.WriteBytes(text);
    }

    private static void WriteInteger(WireWriter json, Int128 number)
    {
        number.TryFormat(json.GetSpan(IntegerBytesMax), out var length, provider: CultureInfo.InvariantCulture);
        json.Advance(length);
    }

    private Member MemberAt(ReadOnlySpan<byte> path, scoped in ItemView item, out ReadOnlySpan<byte> below)
    {
        var member = _top;
        below = path;
        while (below is [ItemPath.Field, (byte)DataType.Document, .. var rest])
        {
            var reader = new WireReader(rest);
            var name = reader.ReadPrefixed();
            below = rest[reader.Position..];

            // The items of a member follow each other.
            member.Members ??= [];
            if (member.Members is not [.., var last] || !name.SequenceEqual(last.Name.Span))
            {
                member.Members.Add(new Member(item.PathMemory[^(below.Length + name.Length)..^below.Length]));
                _byteCount += name.Length + "\"\":{},".Length;
            }

            member = member.Members[^1];
        }

        return member;
    }

    private sealed class Member(ReadOnlyMemory<byte> name)
    {
        public ReadOnlyMemory<byte> Name => name;

        public MemberVersion? Winner { get; set; }

        public List<Member>? Members { get; set; }

        public Appends? Appends { get; set; }

        public CounterBuilder? Increments { get; set; }

        public bool IsObject => Winner is { IsObject: true };

        public bool Exists => Winner is not null || Appends is not null || Increments is not null;

        public Int128 Sum => Increments?.ToValue() is DataValue.Counter counter ? counter.Sum : 0;
    }

    private sealed class Appends
    {
        private readonly List<ReadOnlyMemory<byte>> _elements = [];
        private readonly HashSet<UInt128> _ids = [];

        /// <summary>Of an append that was repeated on another node, the first item counts.</summary>
        public void Add(in ItemView item)
        {
            var append = new DocumentItem(item.Payload);
            var isFirst = append.Id.IsEmpty || _ids.Add(WriteId.NumberOf(append.Id));
            var elements = item.StoredPayload[^append.Text.Length..][1..^1];
            if (isFirst && !elements.IsEmpty) _elements.Add(elements);
        }

        public void WriteAfter(WireWriter json, ReadOnlySpan<byte> array)
        {
            var start = json.Length + 1;
            json.WriteBytes(array[..^1]);
            foreach (var elements in _elements)
            {
                if (json.Length > start) json.WriteByte((byte)',');
                json.WriteBytes(elements.Span);
            }

            json.WriteByte((byte)']');
        }
    }
}
