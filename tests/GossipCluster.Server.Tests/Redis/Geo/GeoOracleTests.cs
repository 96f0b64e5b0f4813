using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Node.Tests.Redis.Geo;

/// <summary>Compares every digit of positions, hashes and distances with Redis.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class GeoOracleTests(RedisNode node)
{
    // A city, the middle of the grid, the date line, and the edges towards the poles.
    private static readonly Region[] Regions =
        [new(13.4, 52.5, 0.05), new(0, 0, 0.1), new(180, -17, 2), new(-70, 30, 9), new(180, 84.8, 0.25), new(40, -84.8, 0.25)];

    [Theory]
    [InlineData(Twins.Plain, 2)]
    [InlineData(Twins.Plain, 3)]
    [InlineData(Twins.Atomic, 2)]
    [InlineData(Twins.Atomic, 3)]
    public async Task Random_commands_get_the_replies_of_Redis(int database, int protocol)
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, database, protocol);
        var random = new Random(database + protocol);

        foreach (var region in Regions)
        {
            var places = Enumerable.Range(0, 150).Select(number => $"{region.Point(random)} p{number}");
            await twins.CompareAsync($"DEL k; GEOADD k {string.Join(' ', places)}");
            for (var step = 0; step < (LongTests.AreOn ? 300 : 40); step++)
                await twins.CompareAsync(InSomeFrame(region.Command(random), random));

            for (var step = 0; step < 10; step++)
            {
                var (expected, actual) = await twins.RunAsync($"{region.Store(random)}; ZRANGE found 0 -1 WITHSCORES; TTL found");
                Assert.Equal(Scores.Shortest(expected), Scores.Shortest(actual));
                await twins.CompareAsync("SET found old EX 1000");
            }
        }
    }

    [Fact]
    public async Task The_corners_of_the_map_and_foreign_scores_have_the_positions_of_Redis()
    {
        using var server = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(server, node, Twins.Plain);

        await twins.CompareAsync("GEOADD k 180 85.05112878 a -180 -85.05112878 b 180 10.3 c 0 85.05112878 d 0 0 e -180 0 f");
        await twins.CompareAsync("ZMSCORE k a b c d e f; ZADD k 2.5 g 1e17 h; GEOPOS k a b c d e f g h; GEOHASH k a b c d e f g h");
        await twins.CompareAsync("GEODIST k a b; GEODIST k c f; GEODIST k d e; GEODIST k e f; GEODIST k a d; GEODIST k a a");
        await twins.CompareAsync("GEOADD k 1 1 i 0 90 pole; GEOADD k 180.000001 0 beyond; ZCARD k");
    }

    [Theory]
    [InlineData("MULTI; GEORADIUS k 1 1 5 km STORE j; EXEC")]
    [InlineData("MULTI; GEOSEARCHSTORE j k FROMMEMBER a BYRADIUS 5 km; EXEC")]
    [InlineData("EVAL return(redis.call('GEORADIUS',KEYS[1],1,1,5,'km','STORE','j')) 1 k")]
    public async Task Only_an_atomic_database_stores_a_search_in_a_transaction_or_script(string store)
    {
        using var plain = await node.EmptyAsync();
        using var atomic = await node.EmptyAtomicAsync();
        var commands = $"GEOADD k 1 1 a; {store}; ZCARD j";

        Assert.Matches("Use an atomic database.*; :0$", await plain.RunAsync(commands));
        Assert.EndsWith("; :1", await atomic.RunAsync(commands), StringComparison.Ordinal);
    }

    private static string InSomeFrame(string command, Random random) => random.Next(6) switch
    {
        0 => $"MULTI; {command}; EXEC",
        1 => $"EVAL return(redis.pcall(unpack(ARGV))) 1 k {command}",
        _ => command,
    };

    private sealed record Region(double Longitude, double Latitude, double Degrees)
    {
        public string Point(Random random)
        {
            var longitude = Math.IEEERemainder(Longitude + (Degrees * ((2 * random.NextDouble()) - 1)), 360);
            return Invariant($"{longitude} {Latitude + (Degrees * ((2 * random.NextDouble()) - 1))}");
        }

        public string Command(Random random) => random.Next(9) switch
        {
            0 => $"GEOADD k {OneOf("|NX |XX |CH |XX CH ", random)}{Point(random)} {Member(random)} {Point(random)} {Member(random)}",
            1 => $"{OneOf("GEOPOS|GEOHASH|ZMSCORE", random)} k {Member(random)} {Member(random)}",
            2 => $"GEODIST k {Member(random)} {Member(random)}{OneOf("| m| km| mi| ft", random)}",
            3 => $"{OneOf("ZREM|GEOPOS", random)} k {Member(random)}",
            4 => $"GEORADIUS{OneOf("|_RO", random)} k {Point(random)} {Radius(random)} {Options(random)}",
            5 => $"GEORADIUSBYMEMBER{OneOf("|_RO", random)} k {Member(random)} {Radius(random)} {Options(random)}",
            _ => $"GEOSEARCH k {Area(random)} {Options(random)}",
        };

        public string Store(Random random) => random.Next(2) == 0
            ? $"GEOSEARCHSTORE found k FROMLONLAT {Point(random)} BYRADIUS {Radius(random)}{OneOf("| STOREDIST| COUNT 3 DESC", random)}"
            : $"GEORADIUS k {Point(random)} {Radius(random)} {OneOf("STORE|STOREDIST|COUNT 4 STORE", random)} found";

        private static string OneOf(string choices, Random random) => random.GetItems(choices.Split('|'), 1)[0];

        private static string Member(Random random) => $"p{random.Next(160)}";

        private static string Options(Random random) => OneOf("ASC|DESC|COUNT 1|COUNT 7|DESC COUNT 5|ASC COUNT 999 ANY", random)
            + OneOf("| WITHCOORD", random) + OneOf("| WITHDIST", random) + OneOf("| WITHHASH", random);

        private string Area(Random random) => OneOf($"FROMMEMBER {Member(random)} |FROMLONLAT {Point(random)} ", random)
            + OneOf($"BYRADIUS {Radius(random)}|BYBOX {Length(random)} {Radius(random)}", random);

        private string Length(Random random) => Invariant($"{100 * Degrees * random.NextDouble()}");

        private string Radius(Random random) => $"{Length(random)} {OneOf("km|km|km|mi|ft", random)}";
    }
}
