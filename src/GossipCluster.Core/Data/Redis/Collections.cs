using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Redis;

/// <summary>What the commands of hashes, sets, sorted sets and lists have in common.</summary>
internal static class Collections
{
    public const string TakenTwice = "Clients of different nodes can get the same value.";
    public const string WholeScan = "Returns all matches in one reply.";

    private const int RepeatsMax = 100_000;

    /// <summary>The members with these ranks, without <c>To</c>.</summary>
    public static ScoredMember[] Slice(this ImmutableSortedSet<ScoredMember> members, (int From, int To) ranks, bool fromEnd = false) =>
        [.. Enumerable.Range(ranks.From, Math.Max(0, Math.Min(ranks.To, members.Count) - ranks.From)).Select(rank => members[fromEnd ? members.Count - 1 - rank : rank])];

    /// <summary>The members among the remaining arguments, each once.</summary>
    public static ScoredMember[] Named(KeyDraft key, DataType type, Arguments args) => [.. ElementList.Distinct(args.Rest()).Select(name => key.Find(type, name)).OfType<ScoredMember>()];

    /// <summary>Removes members from a set, sorted set or list, and returns their number.</summary>
    public static RedisReply Remove(KeyDraft key, DataType type, ScoredMember[] members)
    {
        var names = Array.ConvertAll(members, member => member.Name);
        if (names.Length == 0) return RedisReply.Of(0);
        key.Update(type switch
        {
            DataType.Set => new Operation.UpdateSet([], names),
            DataType.List => new Operation.UpdateList([], []) { RemoveAt = names },
            _ => new Operation.UpdateSortedSet([], names),
        });
        return RedisReply.Of(names.Length);
    }

    /// <summary>Chooses distinct members at random (Floyd's algorithm). With a negative count, members may repeat.</summary>
    public static ScoredMember[] Sample(KeyDraft key, DataType type, long count)
    {
        if (count < -RepeatsMax) throw new RedisCommandException("ERR value is out of range");
        var members = key.Members(type);
        if (count >= members.Count || members.IsEmpty) return [.. members];
        if (count < 0) return [.. Enumerable.Range(0, (int)-count).Select(_ => members[key.Random(members.Count)])];
        var ranks = new HashSet<int>();
        for (var last = members.Count - (int)count; last < members.Count; last++)
        {
            if (!ranks.Add(key.Random(last + 1))) ranks.Add(last);
        }

        return [.. ranks.Select(rank => members[rank])];
    }

    /// <summary>SRANDMEMBER and its relatives. <paramref name="withValues"/> is the name of the option that adds values.</summary>
    public static RedisReply Random(KeyDraft key, DataType type, Arguments args, string? withValues)
    {
        if (args.Left == 0) return Sample(key, type, 1) is [var one] ? NameOf(type, one) : RedisReply.Nil;
        var (count, hasValues) = (args.NextInteger(), withValues is not null && args.Take(withValues));
        args.End();
        var members = Sample(key, type, count);
        return hasValues ? Pairs(key, type, members, ReplyShape.Pairs) : Names(type, members);
    }

    public static RedisReply Scan(KeyDraft key, DataType type, Arguments args)
    {
        var match = ScanOptions.Read(args).Match;
        var members = key.Search(type).Where(member => match?.Matches(NameOf(type, member).Bytes.Span) != false);
        return RedisReply.Many([RedisReply.Of("0"), type switch
        {
            DataType.Set => Names(type, members),
            DataType.Map => Pairs(key, type, members, ReplyShape.List),
            _ => RedisReply.Many(members.SelectMany(member => new[] { NameOf(type, member), RedisReply.Of(RedisText.Format(member.Score)) })),
        }]);
    }

    public static RedisReply Names(DataType type, IEnumerable<ScoredMember> members, ReplyShape shape = ReplyShape.List) => RedisReply.Many(members.Select(member => NameOf(type, member)), shape);

    public static RedisReply Values(KeyDraft key, DataType type, IEnumerable<ScoredMember> members) => RedisReply.Many(members.Select(member => ValueOf(key, type, member)));

    public static RedisReply Pairs(KeyDraft key, DataType type, IEnumerable<ScoredMember> members, ReplyShape shape) =>
        RedisReply.Many(members.SelectMany(member => new[] { NameOf(type, member), ValueOf(key, type, member) }), shape);

    /// <summary>The value of a field, the element at a position, or the score of a member.</summary>
    public static RedisReply ValueOf(KeyDraft key, DataType type, ScoredMember? member) => member is null ? RedisReply.Nil : type switch
    {
        DataType.Map => RedisReply.Of(StringPlace.InHash(member.Name).Read(key.View)),
        DataType.List => RedisReply.Of((key.View.ReadMember(type, member.Name) as DataValue.Elements)?.Items[0]),
        _ => new RedisReply.Real(member.Score),
    };

    private static RedisReply.Bulk NameOf(DataType type, ScoredMember member) => new(type == DataType.Map ? RedisText.FromStored(member.Name) : member.Name);
}
