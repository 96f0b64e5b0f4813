using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.KeyUse;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Redis;

/// <summary>Streams: a list of <see cref="StreamEntry"/>, and a register with the last id.</summary>
/// <remarks>A reader continues after its last id, and would skip an entry merged in later. So only atomic buckets have them.</remarks>
internal static class StreamCommands
{
    private const DataType List = DataType.List;
    private const string OnlyForGroups =
        "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.";

    public static KeyCommand[] All =>
    [
        Command("XADD", -5, Write, Add),
        Command("XTRIM", -4, Edit, Trim),
        Command("XDEL", -3, Edit, Delete),
        Command(
            "XSETID", -3, Edit, SetLastId,
            "`ENTRIESADDED` and `MAXDELETEDID` are not supported. Changing the id aborts transactions that watch the stream."),
        Command("XLEN", 2, Read, (key, _) => Collections.Count(key, List)),
        Command("XRANGE", -4, Read, (key, args) => Range(key, args, fromEnd: false)),
        Command("XREVRANGE", -4, Read, (key, args) => Range(key, args, fromEnd: true)),
        Command("X.LAST", 2, Read, (key, _) => Of(LastIdOf(key).Word)),
        Command("X.AFTER", 4, Read, After),
        Command("X.GET", 2, Read, async (key, _) => await Collections.Values(key, List, await key.Members(List))),
        Command("X.APPEND", -3, Write, (key, args) => Append(key, StreamId.Parse(args.Next().Span), args.Rest())),
    ];

    private static KeyCommand Command(
        string name, int arity, KeyUse use, Func<KeyDraft, Arguments, Sliced<RedisReply>> run, string? difference = null) =>
        new(name, arity, use, run, difference) { IsOnlyAtomic = true, IsOnStream = true };

    private static StreamId LastIdOf(KeyDraft key) => key.As(List).LastStreamId is { } text ? StreamId.Parse(text.Span) : default;

    private static ReadOnlyMemory<byte> ElementOf(KeyDraft key, ScoredMember member) => WordOf(Collections.ValueOf(key, List, member));

    /// <summary>The number of entries whose ids are less.</summary>
    private static int RankOf(KeyDraft key, ImmutableSortedSet<ScoredMember> members, UInt128 id)
    {
        var low = 0;
        for (var high = members.Count; low < high;)
        {
            var middle = (low + high) / 2;
            if (StreamEntry.IdOf(ElementOf(key, members[middle]).Span).Number < id) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    private static int RankAfter(KeyDraft key, ImmutableSortedSet<ScoredMember> members, UInt128 id) =>
        id == UInt128.MaxValue ? members.Count : RankOf(key, members, id + 1);

    private static Sliced<RedisReply> Entries(KeyDraft key, IEnumerable<ScoredMember> members) => key.Many(members.Select(member =>
        StreamEntry.TryRead(ElementOf(key, member))?.ToReply()
        ?? throw new RedisCommandException("ERR The stream has an element that is not a stream entry. Was it changed over HTTP?")));

    private static async Sliced<RedisReply> Add(KeyDraft key, Arguments args)
    {
        var trim = new StreamTrim();
        var creates = true;
        while (true)
        {
            if (args.Take("NOMKSTREAM")) creates = false;
            else if (!trim.Take(args)) break;
        }

        var wanted = args.Left > 0 ? WantedId.Parse(args.Next().Span) : throw RedisCommandException.Arity(args.Name);
        trim.Check(isRequired: false);
        if (args.Left == 0 || args.Left % 2 != 0) throw RedisCommandException.Arity(args.Name);
        if (wanted is (0, 0)) throw new RedisCommandException("ERR The ID specified in XADD must be greater than 0-0");

        var last = LastIdOf(key);
        if (!creates && !key.Exists) return Nil;

        var id = wanted.After(last, (ulong)key.Now);
        await Append(key, id, [new StreamEntry(id, args.Rest()).ToBytes()]);
        if (trim.IsGiven) await Trim(key, trim);
        return Of(id.Word);
    }

    private static async Sliced<RedisReply> Append(KeyDraft key, StreamId last, ReadOnlyMemory<byte>[] elements)
    {
        key.As(List);
        List<FieldUpdate> updates = [new(KeyView.StreamField, new Operation.Assign(last.Word))];
        if (elements.Length > 0) updates.Add(new FieldUpdate(new FieldName(List, KeyView.Value), new Operation.UpdateList([], elements)));
        await key.Apply(new Operation.UpdateMap(updates, []));
        return Ok;
    }

    private static Sliced<RedisReply> Trim(KeyDraft key, Arguments args)
    {
        var trim = new StreamTrim();
        while (args.Left > 0)
        {
            if (!trim.Take(args)) throw RedisCommandException.Syntax;
        }

        trim.Check(isRequired: true);
        return Trim(key, trim);
    }

    private static async Sliced<RedisReply> Trim(KeyDraft key, StreamTrim trim)
    {
        await key.Refresh();
        var members = await key.Members(List);
        var excess = trim.IdMin is { } id ? RankOf(key, members, id.Number) : members.Count - trim.LengthMax!.Value;
        var count = trim.CountOf(excess, members.Count);
        return await Collections.Remove(key, List, members.Between((0, count)));
    }

    private static async Sliced<RedisReply> Delete(KeyDraft key, Arguments args)
    {
        var members = await key.Members(List);
        if (!key.Exists) return Of(0);

        var ids = args.Rest().Select(word => StreamId.Parse(word.Span).Number).Distinct();
        return await Collections.Remove(key, List, ids.Select(Find));

        ScoredMember? Find(UInt128 id) => members.Between((RankOf(key, members, id), RankAfter(key, members, id))).FirstOrDefault();
    }

    private static async Sliced<RedisReply> SetLastId(KeyDraft key, Arguments args)
    {
        var id = StreamId.Parse(args.Next().Span);
        if (args.Left > 1 && (args.Take("ENTRIESADDED") || args.Take("MAXDELETEDID")))
            throw new RedisCommandException("ERR XSETID is refused with ENTRIESADDED or MAXDELETEDID. Only consumer groups need them.");

        args.End();
        var members = await key.Members(List);
        if (!key.Exists) throw new RedisCommandException("ERR no such key");
        if (RankAfter(key, members, id.Number) < members.Count)
            throw new RedisCommandException("ERR The ID specified in XSETID is smaller than the target stream top item");

        return id == LastIdOf(key) ? Ok : await Append(key, id, []);
    }

    private static async Sliced<RedisReply> Range(KeyDraft key, Arguments args, bool fromEnd)
    {
        var bounds = args.Next(2);
        var first = BoundOf(bounds[fromEnd ? 1 : 0].Span, isUpper: false);
        var last = BoundOf(bounds[fromEnd ? 0 : 1].Span, isUpper: true);
        var count = long.MaxValue;
        while (args.Take("COUNT")) count = Math.Max(0, args.NextInteger());
        args.End();

        var members = await key.Members(List);
        if (count == 0 && key.Exists) return new Absent(IsArray: true);

        var from = RankOf(key, members, first);
        var to = RankAfter(key, members, last);
        var ranks = fromEnd ? (members.Count - to, members.Count - from) : (from, to);
        return await Entries(key, members.Between(ranks, fromEnd).Take(int.CreateSaturating(count)));
    }

    private static UInt128 BoundOf(ReadOnlySpan<byte> word, bool isUpper)
    {
        if (word is [(byte)'-']) return UInt128.Zero;
        if (word is [(byte)'+']) return UInt128.MaxValue;

        var isOpen = word is [(byte)'(', _, ..];
        var id = StreamId.Parse(word[(isOpen ? 1 : 0)..], isUpper ? ulong.MaxValue : 0).Number;
        if (!isOpen) return id;
        if (isUpper) return id > 0 ? id - 1 : throw new RedisCommandException("ERR invalid end ID for the interval");
        return id < UInt128.MaxValue ? id + 1 : throw new RedisCommandException("ERR invalid start ID for the interval");
    }

    /// <summary>Up to so many entries after an id.</summary>
    private static async Sliced<RedisReply> After(KeyDraft key, Arguments args)
    {
        var members = await key.Members(List);
        var word = args.Next();
        var id = word.Span is [(byte)'>'] ? throw new RedisCommandException(OnlyForGroups) : StreamId.Parse(word.Span);
        var count = int.CreateSaturating(args.NextInteger());
        return await Entries(key, members.Between((RankAfter(key, members, id.Number), members.Count)).Take(count));
    }

    /// <summary>The id in XADD. The stream chooses each part that is null.</summary>
    private readonly record struct WantedId(ulong? Milliseconds, ulong? Sequence)
    {
        public static WantedId Parse(ReadOnlySpan<byte> word)
        {
            if (word is [(byte)'*']) return default;
            if (word is [.. var time, (byte)'-', (byte)'*'] && !time.Contains((byte)'-'))
                return new(StreamId.Parse(time).Milliseconds, null);

            var id = StreamId.Parse(word);
            return new WantedId(id.Milliseconds, id.Sequence);
        }

        public StreamId After(StreamId last, ulong now)
        {
            if (last.Number == UInt128.MaxValue)
                throw new RedisCommandException("ERR The stream has exhausted the last possible ID, unable to add more items");

            var next = new StreamId(last.Number + 1);
            var wanted = new StreamId(Milliseconds ?? now, Sequence ?? 0);
            if (wanted.Number >= next.Number) return wanted;
            return Sequence is null && (Milliseconds ?? next.Milliseconds) == next.Milliseconds
                ? next
                : throw new RedisCommandException("ERR The ID specified in XADD is equal or smaller than the target stream top item");
        }
    }
}
