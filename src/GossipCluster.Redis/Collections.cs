using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>What the commands of hashes, sets, sorted sets and lists have in common.</summary>
internal static class Collections
{
    public const string TakenTwice =
        "Decides, so only one client gets the value. "
        + "In the databases 0 to 15, it also runs if no majority is reachable, and two clients can then get the same value.";
    public const string WholeScan =
        "Ignores `COUNT`, and returns all matches in one reply. If they exceed 32 MiB, it returns pages of about 16 MiB.";

    private const int RepeatsMax = 100_000;

    // Well within the limits of one operation.
    private const int RemovedAtOnce = 20_000;
    private const int RemovedBytesAtOnce = 2 << 20;

    /// <summary>The members with these ranks, without <c>To</c>.</summary>
    public static IEnumerable<ScoredMember> Between(this ImmutableSortedSet<ScoredMember> members, (int From, int To) ranks, bool fromEnd = false) =>
        Enumerable.Range(ranks.From, Math.Max(0, Math.Min(ranks.To, members.Count) - ranks.From)).Select(rank => members[fromEnd ? members.Count - 1 - rank : rank]);

    /// <summary>Divides items so that each part fits into one operation. A part ends with the item that fills it.</summary>
    public static IEnumerable<List<T>> InChunks<T>(this IEnumerable<T> items, int countMax, int bytesMax, Func<T, int> bytesOf)
    {
        List<T> chunk = [];
        var bytes = 0L;
        foreach (var item in items)
        {
            chunk.Add(item);
            bytes += bytesOf(item);
            if (chunk.Count < countMax && bytes < bytesMax) continue;

            yield return chunk;
            chunk = [];
            bytes = 0;
        }

        if (chunk.Count > 0) yield return chunk;
    }

    public static async Sliced<RedisReply> Count(KeyDraft key, DataType type) => RedisReply.Of((await key.Members(type)).Count);

    /// <summary>Looks up each remaining argument once. Null stands for one that is no member.</summary>
    public static IEnumerable<ScoredMember?> Named(KeyDraft key, DataType type, Arguments args) => ElementList.Distinct(args.Rest()).Select(name => key.Find(type, name));

    /// <summary>Removes members from a set, sorted set or list, and returns their number. Nulls are ignored.</summary>
    public static async Sliced<RedisReply> Remove(KeyDraft key, DataType type, IEnumerable<ScoredMember?> members)
    {
        var names = (await key.Slicer.ToList(members)).ConvertAll(member => member.Name);
        foreach (var some in names.InChunks(RemovedAtOnce, RemovedBytesAtOnce, name => name.Length))
        {
            await key.Refresh();
            await key.Update(type switch
            {
                DataType.Set => new Operation.UpdateSet([], some),
                DataType.List => new Operation.UpdateList([], []) { RemoveAt = some },
                DataType.SortedSet => new Operation.UpdateSortedSet([], some),
                _ => throw new UnreachableException($"No remove for {type}."),
            });
        }

        return RedisReply.Of(names.Count);
    }

    /// <summary>Replaces whatever the key contains with the members that an operation adds, and returns their number.</summary>
    public static async Sliced<RedisReply> Store(KeyDraft key, Operation add, int count)
    {
        var update = new FieldUpdate(new FieldName(add.Type!.Value, KeyView.Value), add);
        if (count == 0) await key.Delete();
        else await key.Apply(new Operation.UpdateMap([update], key.View.UsedFields()), key.DefaultTimeToLive);
        return RedisReply.Of(count);
    }

    /// <summary>Chooses distinct members at random (Floyd's algorithm). With a negative count, members may repeat.</summary>
    public static async Sliced<List<ScoredMember>> Sample(KeyDraft key, DataType type, long count)
    {
        if (count < -RepeatsMax) throw new RedisCommandException("ERR value is out of range");
        var members = await key.Members(type);
        if (count >= members.Count || members.IsEmpty) return await key.Slicer.ToList(members);
        if (count < 0) return await key.Slicer.ToList(Enumerable.Range(0, (int)-count).Select(_ => members[key.Random(members.Count)]));
        var ranks = new HashSet<int>();
        for (var last = members.Count - (int)count; last < members.Count; last++)
        {
            if (!ranks.Add(key.Random(last + 1))) ranks.Add(last);
            await key.Slicer.Visit(sizeof(long));
        }

        return await key.Slicer.ToList(ranks.Select(rank => members[rank]));
    }

    /// <summary>SRANDMEMBER and its relatives. <paramref name="withValues"/> is the name of the option that adds values.</summary>
    public static async Sliced<RedisReply> Random(KeyDraft key, DataType type, Arguments args, string? withValues)
    {
        if (args.Left == 0) return await Sample(key, type, 1) is [var one] ? NameOf(type, one) : RedisReply.Nil;
        if (withValues is null && args.Left > 1) throw RedisCommandException.Syntax;

        var count = args.NextInteger(-long.MaxValue, long.MaxValue);
        var hasValues = withValues is not null && args.Take(withValues);
        args.End();
        if (hasValues && count > long.MaxValue / 2) throw new RedisCommandException("ERR value is out of range");

        var members = await Sample(key, type, count);
        return await (hasValues ? Pairs(key, type, members, ReplyShape.Pairs) : Names(key, type, members));
    }

    public static Sliced<RedisReply> Names(KeyDraft key, DataType type, IEnumerable<ScoredMember> members, ReplyShape shape = ReplyShape.List) =>
        key.Many(members.Select(member => NameOf(type, member)), shape);

    public static Sliced<RedisReply> Values(KeyDraft key, DataType type, IEnumerable<ScoredMember> members) => key.Many(members.Select(member => ValueOf(key, type, member)));

    public static Sliced<RedisReply> Pairs(KeyDraft key, DataType type, IEnumerable<ScoredMember> members, ReplyShape shape) =>
        key.Many(members.SelectMany(member => new[] { NameOf(type, member), ValueOf(key, type, member) }), shape);

    /// <summary>The value of a field, the element at a position, or the score of a member.</summary>
    public static RedisReply ValueOf(KeyDraft key, DataType type, ScoredMember? member) => member is null ? RedisReply.Nil : type switch
    {
        DataType.Map => RedisReply.Of(StringPlace.InHash(member.Name).Read(key.View)),
        DataType.List => RedisReply.Of((key.View.ReadMember(type, member.Name) as DataValue.Elements)?.Items[0]),
        DataType.SortedSet => new RedisReply.Real(member.Score),
        _ => throw new UnreachableException($"The members of a {type} have no values."),
    };

    public static RedisReply.Bulk NameOf(DataType type, ScoredMember member) =>
        new(type == DataType.Map ? RedisText.FromStored(member.Name) : member.Name);
}
