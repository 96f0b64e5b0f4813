using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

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
        Unwatched("XSETID", -3, SetLastId),
        Command("XLEN", 2, Read, (key, _) => Collections.Count(key, List)),
        Command("XRANGE", -4, Read, (key, args) => Range(key, args, fromEnd: false)),
        Command("XREVRANGE", -4, Read, (key, args) => Range(key, args, fromEnd: true)),
        Command("X.LAST", 2, Read, (key, _) => Of(LastIdOf(key).Word)),
        Command("X.SETROWS", -2, Write, WriteRows),
        DeliveryCommands.Acknowledgement,
        .. ClaimCommands.All,
        PendingCommand.Command,
    ];

    public static KeyCommand Command(string name, int arity, KeyUse use, Func<KeyDraft, Arguments, Sliced<RedisReply>> run) =>
        new(name, arity, use, run) { IsOnlyAtomic = true, IsOnStream = true };

    /// <summary>A command that changes no entry. It also runs while memory is short, so that consumers can empty the stream.</summary>
    public static KeyCommand Unwatched(string name, int arity, Func<KeyDraft, Arguments, Sliced<RedisReply>> run) =>
        new(name, arity, Edit, run) { IsOnlyAtomic = true, IsOnStream = true, IsUnwatched = true };

    /// <summary>A step of a command on the bucket, which has read the arguments. It runs on the same node, so it needs no words.</summary>
    public static KeyCommand ReadingStep(string name, Func<KeyDraft, Sliced<RedisReply>> run) =>
        Command(name, 2, Read, (key, _) => run(key));

    /// <summary>Like <see cref="ReadingStep"/>, for a change of the groups.</summary>
    public static KeyCommand GroupStep(string name, Func<KeyDraft, Sliced<RedisReply>> run) => Unwatched(name, 2, (key, _) => run(key));

    /// <summary>The entries after an id as the client has written it. A wrong type is reported before a wrong id.</summary>
    public static KeyCommand After(ReadOnlyMemory<byte> id, long countMax) => ReadingStep("XREAD", key => After(key, id, countMax));

    /// <summary>Sets the last id, and appends its arguments, which are entries as they are stored.</summary>
    public static KeyCommand Appending(StreamId last) => Command("X.APPEND", -2, Write, (key, args) => Append(key, last, args.Rest()));

    public static StreamId LastIdOf(KeyDraft key) => StreamView.LastIdOf(key.As(List));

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
        var stream = await StreamView.Of(key);
        var excess = trim.IdMin is { } id ? stream.RankOf(id.Number) : stream.Length - trim.LengthMax!.Value;
        var count = trim.CountOf(excess, stream.Length);
        if (count > 0) key.Events?.Add("xtrim");
        await StreamRemovals.Note(key, count, deleted: default);
        return await Collections.Remove(key, List, stream.Members.Between((0, count)));
    }

    private static async Sliced<RedisReply> Delete(KeyDraft key, Arguments args)
    {
        var stream = await StreamView.Of(key);
        if (!key.Exists) return Of(0);

        var ids = args.Rest().Select(word => StreamId.Parse(word.Span)).Distinct();
        var ranks = await key.Slicer.ToList(ids.Select(stream.Find));
        if (ranks.Max() is { } last) await StreamRemovals.Note(key, ranks.Count, stream.IdAt(last));
        return await Collections.Remove(key, List, ranks.Select(rank => stream.Members[rank!.Value]));
    }

    private static async Sliced<RedisReply> SetLastId(KeyDraft key, Arguments args)
    {
        var id = StreamId.Parse(args.Next().Span);
        var (added, deleted) = ReadCounts(args, id);
        var stream = await StreamView.Of(key);
        if (!key.Exists) throw new RedisCommandException("ERR no such key");
        if (stream.RankAfter(id.Number) < stream.Length)
            throw new RedisCommandException("ERR The ID specified in XSETID is smaller than the target stream top item");
        if (added < stream.Length)
            throw new RedisCommandException("ERR The entries_added specified in XSETID is smaller than the target stream length");

        var before = StreamRemovals.Of(key.View);
        var after = new StreamRemovals((added - stream.Length) ?? before.Count, deleted == default ? before.DeletedMax : deleted);
        if (id != LastIdOf(key)) await Append(key, id, []);
        if (after != before) await after.Save(key);
        return Ok;
    }

    /// <summary>Reads the options of XSETID.</summary>
    private static (long? Added, StreamId Deleted) ReadCounts(Arguments args, StreamId last)
    {
        long? added = null;
        StreamId deleted = default;
        while (args.Left > 0)
        {
            if (args.Take("ENTRIESADDED")) added = args.NextInteger();
            else if (args.Take("MAXDELETEDID")) deleted = StreamId.Parse(args.Next().Span);
            else throw RedisCommandException.Syntax;

            if (added < 0) throw new RedisCommandException("ERR entries_added must be positive");
            if (deleted.Number > last.Number)
                throw new RedisCommandException("ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
        }

        return (added, deleted);
    }

    private static async Sliced<RedisReply> Range(KeyDraft key, Arguments args, bool fromEnd)
    {
        var bounds = args.Next(2);
        var first = StreamId.ParseBound(bounds[fromEnd ? 1 : 0].Span, isUpper: false);
        var last = StreamId.ParseBound(bounds[fromEnd ? 0 : 1].Span, isUpper: true);
        var count = long.MaxValue;
        while (args.Take("COUNT")) count = Math.Max(0, args.NextInteger());
        args.End();

        var stream = await StreamView.Of(key);
        if (count == 0 && key.Exists) return new Absent(IsArray: true);

        var from = stream.RankOf(first.Number);
        var to = stream.RankAfter(last.Number);
        var ranks = fromEnd ? (stream.Length - to, stream.Length - from) : (from, to);
        return await key.Many(stream.Members.Between(ranks, fromEnd).Take(int.CreateSaturating(count)).Select(stream.ReplyOf));
    }

    /// <summary>Up to so many entries after an id.</summary>
    private static async Sliced<RedisReply> After(KeyDraft key, ReadOnlyMemory<byte> after, long countMax)
    {
        var view = key.As(List);
        var id = after.Span is [(byte)'>'] ? throw new RedisCommandException(OnlyForGroups) : StreamId.Parse(after.Span);
        var count = int.CreateSaturating(countMax);
        if (StreamView.EndsBy(view, id)) return Many([]);

        var stream = await StreamView.Of(key);
        return await key.Many(stream.Members.Between((stream.RankAfter(id.Number), stream.Length)).Take(count).Select(stream.ReplyOf));
    }

    /// <summary>For a copy. The arguments are rows of groups, as they are stored.</summary>
    private static async Sliced<RedisReply> WriteRows(KeyDraft key, Arguments args)
    {
        await new GroupTable(key).Apply(args.Rest().Select(row => (row, true)));
        return Ok;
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
