using System.Globalization;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Redis;

namespace GossipCluster.Node.Http.Data;

/// <summary>Selects a part of a list or sorted set: first by score, and then by rank among the elements that are left.</summary>
internal sealed record PartRequest(long Start, long Stop, PartRequest.Bound Min, PartRequest.Bound Max, bool IsDescending)
{
    public static readonly string[] Parameters = ["start", "stop", "min_score", "max_score", "descending"];

    /// <summary>Reads the query. Other data types ignore these parameters, so for them the part is always null.</summary>
    public static Refusal? Parse(HttpRequest request, DataType type, out PartRequest? part)
    {
        part = null;
        if (type is not (DataType.List or DataType.SortedSet) || !request.QueryString.HasValue) return null;

        var query = request.Query;
        if (!Array.Exists(Parameters, query.ContainsKey)) return null;
        if (type == DataType.List && (query.ContainsKey("min_score") || query.ContainsKey("max_score")))
            return Refusal.BadParameter("A list has no scores. Select its elements with start and stop.");
        if (RankOf(query.First("start") ?? "0") is not { } start || RankOf(query.First("stop") ?? "-1") is not { } stop)
            return Refusal.BadParameter("start and stop must be integers: 0 is the first element, and -1 the last.");
        if (BoundOf(query.First("min_score") ?? "-inf") is not { } min || BoundOf(query.First("max_score") ?? "inf") is not { } max)
            return Refusal.BadParameter("min_score and max_score must be numbers, -inf or inf. To exclude the score 5, write (5.");
        if (!bool.TryParse(query.First("descending") ?? "false", out var isDescending))
            return Refusal.BadParameter("descending query parameter must be true or false");

        part = new PartRequest(start, stop, min, max, isDescending);
        return null;
    }

    /// <summary>The selected elements, as a value of the same data type.</summary>
    public DataValue Of(DataValue whole, out PartPlace place)
    {
        if (whole is DataValue.Elements list) return new DataValue.Elements(list.Type, ByRank(list.Items, 0, list.Items.Count, out place));

        var members = ((DataValue.Scores)whole).Members;
        var from = CountBelow(members, Min.Score, orEqual: Min.IsExcluded);
        var to = CountBelow(members, Max.Score, orEqual: !Max.IsExcluded);
        return new DataValue.Scores(ByRank(members, from, Math.Max(from, to), out place));
    }

    private static long? RankOf(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var rank) ? rank : null;

    private static Bound? BoundOf(string text)
    {
        var isExcluded = text.StartsWith('(');

        // A plus that was not encoded, as in +inf, arrives as a space.
        var number = (isExcluded ? text[1..] : text).Replace(' ', '+');
        return RedisText.RealOf(Encoding.UTF8.GetBytes(number)) is { } score ? new Bound(score, isExcluded) : null;
    }

    private static int CountBelow(IReadOnlyList<ScoredMember> members, double score, bool orEqual)
    {
        var low = 0;
        var high = members.Count;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            var isBelow = orEqual ? members[middle].Score <= score : members[middle].Score < score;
            if (isBelow) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    private T[] ByRank<T>(IReadOnlyList<T> all, int from, int to, out PartPlace place)
    {
        var count = to - from;
        var first = (int)Math.Clamp(Start < 0 ? count + Start : Start, 0, count);
        var last = (int)Math.Clamp(Stop < 0 ? count + Stop : Stop, first - 1, count - 1);
        var part = new T[last - first + 1];
        for (var i = 0; i < part.Length; i++) part[i] = all[IsDescending ? to - 1 - first - i : from + first + i];

        var skipped = IsDescending ? all.Count - to : from;
        place = new PartPlace(all.Count, skipped + first);
        return part;
    }

    internal readonly record struct Bound(double Score, bool IsExcluded);
}

/// <summary>Where a part is in its list or sorted set.</summary>
/// <param name="Total">The number of elements of the whole value.</param>
/// <param name="Rank">How many of them come before the part, in the order of the request.</param>
internal readonly record struct PartPlace(int Total, int Rank);
