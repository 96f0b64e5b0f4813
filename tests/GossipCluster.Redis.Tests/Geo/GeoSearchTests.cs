using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;
using GossipCluster.Redis.Geo;
using static System.FormattableString;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests.Geo;

public sealed class GeoSearchTests
{
    private const string Everywhere = "GEOSEARCH FROMLONLAT 10 20 BYRADIUS 30000 km";

    [Fact]
    public void A_search_finds_what_measuring_every_place_finds_also_across_poles_and_the_date_line()
    {
        var random = new Random(1);
        var points = Enumerable.Range(0, 600).Select(_ => NearEdges(random)).ToArray();
        var scores = Array.ConvertAll(points, Geohash.ScoreOf);
        var replica = With(points);

        for (var round = 0; round < 600; round++)
        {
            var centre = NearEdges(random);
            var width = Math.Pow(10, 8 * Math.Sqrt(random.NextDouble()));
            var height = Math.Pow(10, 8 * Math.Sqrt(random.NextDouble()));
            GeoShape shape = round % 2 == 0 ? new GeoShape.Circle(width, GeoUnit.Metre) : new GeoShape.Box(width, height, GeoUnit.Metre);
            var area = round % 2 == 0 ? Invariant($"BYRADIUS {width}") : Invariant($"BYBOX {width} {height}");
            var (order, sign) = random.GetItems([("ASC", 1), ("DESC", -1), ("ANY", 0)], 1)[0];
            var count = random.GetItems([1, 10, 1000], 1)[0];
            var search = $"GEOSEARCH FROMLONLAT {Text(centre)} {area} m {order} COUNT {count}";
            var expected =
                from score in scores.Index()
                let metres = shape.Measure(centre, Geohash.PointOf(score.Item))
                where metres is not null
                orderby sign * metres, score.Item
                select $"{score.Index:D5}";

            Assert.Equal((search, $"[{string.Join(' ', expected.Take(count))}]"), (search, replica.RunReads(search)));
        }
    }

    [Theory]
    [InlineData("GEOSEARCH FROMLONLAT 10 20 BYRADIUS 300 km")]
    [InlineData($"{Everywhere} COUNT 10")]
    [InlineData($"{Everywhere} COUNT 10 DESC")]
    [InlineData($"{Everywhere} COUNT 10 ANY")]
    public void A_search_with_few_results_visits_few_places_also_after_one_has_moved(string search)
    {
        var replica = Scattered(5000);
        replica.RunReads(search);
        replica.Run("GEOADD 10 20 00007");

        Assert.InRange(StepsOf(replica, search), 1, 200);
        Assert.Equal("[00007]", replica.RunReads($"{Everywhere} COUNT 1"));
    }

    [Fact]
    public void A_wide_search_pauses_and_ends_when_its_reply_is_too_large()
    {
        var replica = Scattered(5000);
        replica.RunReads("ZCARD");
        var limited = RedisKey.Parse($"{Everywhere}; {Everywhere} COUNT 10") with { OnlyReads = true, ReplyBytesMax = 2000 };
        var slicer = new Slicer(Slicer.LookupBytes);

        var read = replica.RunReads(RedisKey.Key, limited, RedisKey.ContextOf(0), slicer);

        Assert.InRange(Finish(slicer), 1, 400);
        Assert.Matches(@"^ERR; \[(\d+ ?){10}\]$", RedisKey.Text(read.GetResult()));
        Assert.InRange(StepsOf(replica, Everywhere), 5000, 20_000);
    }

    [Fact]
    public void Coordinates_keep_their_digits_between_nodes()
    {
        var writer = new WireWriter();

        RedisReply.Form.Write(writer, Geohash.PointOf(3479099956230698d).ToReply());

        Assert.True(RedisReply.Form.TryRead(writer.ToArray(), out var read, out _));
        var numbers = Assert.IsType<RedisReply.Aggregate>(read).Items.Cast<RedisReply.Real>();
        Assert.Equal("13.36138933897018433 38.11555639549629859", string.Join(' ', numbers.Select(number => number.Text)));
    }

    private static int StepsOf(Replica replica, string search)
    {
        var slicer = new Slicer(Slicer.LookupBytes);
        var read = replica.StartReads(search, slicer);
        var steps = Finish(slicer);
        Assert.IsType<RedisReply.Aggregate>(read.GetResult().Replies![0]);
        return steps;
    }

    private static int Finish(Slicer slicer)
    {
        var pauses = 0;
        while (slicer.RunSlice()) pauses++;
        return pauses;
    }

    private static string Text(GeoPoint point) => Invariant($"{point.Longitude} {point.Latitude}");

    private static GeoPoint NearEdges(Random random)
    {
        return new GeoPoint(GeoPoint.LongitudeMax * Fraction(), GeoPoint.LatitudeMax * Fraction());

        double Fraction() => Math.CopySign(1 - Math.Pow(random.NextDouble(), random.GetItems([1, 1, 8, 99], 1)[0]), random.Next(-1, 1));
    }

    private static Replica Scattered(int count)
    {
        var random = new Random(count);
        return With(Enumerable.Range(0, count).Select(_ => new GeoPoint(random.Next(-1800, 1800) / 10.0, random.Next(-850, 850) / 10.0)));
    }

    private static Replica With(IEnumerable<GeoPoint> points)
    {
        var replica = New(0);
        replica.Run($"GEOADD {string.Join(' ', points.Select((point, number) => $"{Text(point)} {number:D5}"))}");
        return replica;
    }
}
