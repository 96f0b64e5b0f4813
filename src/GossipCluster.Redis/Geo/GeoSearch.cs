using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Geo;

/// <summary>A place that a search has found, with its distance from the centre.</summary>
internal sealed record GeoMatch(ScoredMember Member, double Metres);

/// <summary>Finds the places in an area, by halving ranges of scores.</summary>
/// <remarks>
/// The <em>cost</em> of a place is the number by which the reply is sorted. Ranges wait in the order of the lowest cost that they can
/// contain. So a search with COUNT ends as soon as the next range cannot beat the worst of the matches that it keeps.
/// <para>
/// A place is a member of a sorted set, and its score is the geohash that Redis gives it. Scores with a common prefix form a rectangle, so
/// the index of the sorted set is also a spatial tree. Places therefore need no stored form, merge rule or index of their own, but all
/// places of a key are in one partition.
/// </para>
/// <para>
/// Redis measures all places in up to nine cells around the centre, so its time grows with their density even with COUNT. This search
/// avoids that, but its unsorted results have another order than in Redis.
/// </para>
/// </remarks>
internal sealed class GeoSearch(KeyDraft key, ImmutableSortedSet<ScoredMember> members, GeoQuery query, GeoShape shape)
{
    // Measuring so many places is about as fast as halving their range.
    private const int MeasuredAtOnce = 8;

    // A double cannot hold the odd scores above 2^53, so no range may begin at one.
    private const int RangeBitsMin = 1;

    // The work of looking at a place or a range. See KeyDraft.Work.
    private const int VisitBytes = 16;

    private static readonly Comparer<(double Cost, int Rank)> WorstFirst = Comparer<(double, int)>.Create((x, y) => y.CompareTo(x));

    private readonly PriorityQueue<ScoreRange, double> _ranges = new();
    private readonly PriorityQueue<GeoMatch, (double Cost, int Rank)> _matches = new(WorstFirst);
    private long _replyBytesMin;

    private bool IsFull => _matches.Count == query.Count;

    /// <summary>Returns the matches in the order of the reply. Throws as soon as they cannot fit into one.</summary>
    public static async Sliced<GeoMatch[]> Run(KeyDraft key, GeoQuery query) =>
        key.Exists ? await new GeoSearch(key, await key.Members(DataType.SortedSet), query, query.Shape!).Run() : [];

    private static long SizeOf(GeoMatch match) => RedisReply.Nil.Size + match.Member.Name.Length;

    private async Sliced<GeoMatch[]> Run()
    {
        Offer(new ScoreRange(First: 0, Geohash.BitsMax, RankOf(0), RankOf(1UL << Geohash.BitsMax)));
        while (_ranges.TryDequeue(out var range, out var costMin) && Wants(costMin))
        {
            if (range.To - range.From > MeasuredAtOnce && range.Bits > RangeBitsMin)
            {
                Halve(range);
                await Visit();
                continue;
            }

            for (var rank = range.From; rank < range.To && Wants(costMin); rank++)
            {
                Measure(rank);
                await Visit();
            }
        }

        var sorted = new GeoMatch[_matches.Count];
        for (var place = sorted.Length - 1; place >= 0; place--)
        {
            sorted[place] = _matches.Dequeue();
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        return sorted;
    }

    private Slicer.Pause Visit()
    {
        key.Work += VisitBytes;
        return key.Slicer.Visit(Slicer.LookupBytes);
    }

    private bool Wants(double cost) => !IsFull || (!query.TakesAny && _matches.TryPeek(out _, out var worst) && cost <= worst.Cost);

    /// <summary>How many members have a lower score.</summary>
    private int RankOf(ulong score)
    {
        var index = members.IndexOf(new ScoredMember(default, score));
        return index < 0 ? ~index : index;
    }

    private void Halve(ScoreRange range)
    {
        var bits = range.Bits - 1;
        var middle = range.First + (1UL << bits);
        var rank = RankOf(middle);
        Offer(new ScoreRange(range.First, bits, range.From, rank));
        Offer(new ScoreRange(middle, bits, rank, range.To));
    }

    private void Offer(ScoreRange range)
    {
        if (range.From == range.To) return;

        var rectangle = new GeoRectangle(Geohash.PointOf(range.First), Geohash.PointOf(range.First + (1UL << range.Bits) - 1));
        if (!shape.MayTouch(query.Centre, rectangle)) return;

        _ranges.Enqueue(range, query.Order switch
        {
            GeoOrder.NearestFirst => rectangle.MetresMin(query.Centre),
            GeoOrder.FarthestFirst => -rectangle.MetresMax(query.Centre),
            _ => range.From,
        });
    }

    private void Measure(int rank)
    {
        var member = members[rank];
        if (shape.Measure(query.Centre, Geohash.PointOf(member.Score)) is not { } metres) return;

        var match = new GeoMatch(member, metres);
        var cost = query.Order switch
        {
            GeoOrder.NearestFirst => metres,
            GeoOrder.FarthestFirst => -metres,
            _ => rank,
        };
        _matches.Enqueue(match, (cost, rank));
        _replyBytesMin += SizeOf(match);
        if (_matches.Count > query.Count) _replyBytesMin -= SizeOf(_matches.Dequeue());
        if (_replyBytesMin > key.ReplyBytesMax) throw key.ReplyTooLarge;
    }

    /// <summary>The scores that differ from the first only in their last bits, and the ranks of their members without <c>To</c>.</summary>
    private readonly record struct ScoreRange(ulong First, int Bits, int From, int To);
}
