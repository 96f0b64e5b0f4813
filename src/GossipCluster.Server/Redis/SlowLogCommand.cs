using System.Globalization;
using System.Text;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>SLOWLOG and its setting: the slow requests of this node's clients, in the form of Redis.</summary>
internal static class SlowLogCommand
{
    public const string ThresholdName = "slowlog-log-slower-than";

    private const int CountDefault = 10;
    private const string Difference = "Shows the command and its key, without values. The time includes waits for disks and other nodes. "
        + "`RESET` needs the permission `admin`.";

    private static readonly string[] Help =
    [
        "SLOWLOG <subcommand> [<argument>]. The subcommands are:",
        "GET [<count>]: the latest slow requests of this node, 10 by default and all with -1.",
        "LEN: how many there are.",
        "RESET: forget them.",
        "To see where their time went, use gossip top.",
    ];

    public static RedisCommand Command => RedisCommand.Local("SLOWLOG", -2, Run, difference: Difference) with { FollowsKeys = true };

    /// <summary>In microseconds; -1 if the log is off.</summary>
    public static long ThresholdOf(SlowLog log) => log.Threshold == TimeSpan.MaxValue ? -1 : (long)log.Threshold.TotalMicroseconds;

    public static RedisReply SetThreshold(RedisConnection client, Arguments args)
    {
        client.Require(Access.Admin, bucket: string.Empty);
        var microseconds = args.NextInteger();
        var isOff = microseconds is < 0 or > long.MaxValue / TimeSpan.TicksPerMicrosecond;
        client.Server.SlowLog.Threshold = isOff ? TimeSpan.MaxValue : TimeSpan.FromMicroseconds(microseconds);
        return Ok;
    }

    private static RedisReply Run(RedisConnection client, Arguments args) => args.NextWord() switch
    {
        "GET" => Many(VisibleTo(client).Take(CountOf(args)).Select(Describe)),
        "LEN" => Of(VisibleTo(client).Count()),
        "RESET" => Reset(client),
        _ => Many(Help.Select(line => new Status(line))),
    };

    private static int CountOf(Arguments args) => args.Left switch
    {
        0 => CountDefault,
        1 => RedisText.IntegerOf(args.Next().Span) switch
        {
            -1 => int.MaxValue,
            long count and >= 0 => int.CreateSaturating(count),
            _ => throw new RedisCommandException("ERR count should be greater than or equal to -1"),
        },
        _ => throw RedisCommandException.Subcommand("SLOWLOG", args.Words[1]),
    };

    private static RedisReply Reset(RedisConnection client)
    {
        client.Require(Access.Admin, bucket: string.Empty);
        client.Server.SlowLog.Reset();
        return Ok;
    }

    private static IEnumerable<SlowRequest> VisibleTo(RedisConnection client) =>
        client.Server.SlowLog.Read()
            .Where(request => request.Origin is null && client.Caller!.MaySee(request.Key.Type, request.Key.Bucket));

    private static RedisReply Describe(SlowRequest request) => Many(
    [
        Of(request.Id),
        Of(request.At.ToUnixTimeSeconds()),
        Of((long)(1000 * request.Times.Total)),
        Many(WordsOf(request)),
        Of(request.ClientAddress ?? string.Empty),
        Of(request.ClientName),
    ]);

    private static IEnumerable<RedisReply> WordsOf(SlowRequest request)
    {
        var key = request.Key;
        yield return Of(request.Command);
        if (request.Script is { } script) yield return Of(script.Start);

        if (key.Type != BucketType.Redis.Name && key.Type != BucketType.RedisAtomic.Name) yield return Of(key.ToString());
        else if (key.Name.Length > 0) yield return Of(RedisText.FromStored(Encoding.UTF8.GetBytes(key.Name)));

        if (request.Commands > 1)
            yield return Of(string.Create(CultureInfo.InvariantCulture, $"... ({request.Commands - 1} more commands)"));
    }
}
