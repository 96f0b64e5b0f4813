using System.Globalization;
using System.Text;
using GossipCluster.Actors.Memory;
using GossipCluster.Node.Redis.Notifications;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>CONFIG GET and CONFIG SET.</summary>
internal static class ConfigCommand
{
    private const string Difference = "`SET` accepts one setting at a time: `notify-keyspace-events` or `slowlog-log-slower-than`. "
        + "`GET` knows only the settings that `CONFIG GET *` lists.";

    public static RedisCommand Command =>
        new("CONFIG", -2, Difference) { Run = RunAsync, AlsoRuns = ClientState.Loading, FollowsKeys = true };

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Arguments args) => args.NextWord() switch
    {
        "GET" => Get(client, args),
        "SET" when args.Left == 2 && args.Take(SlowLogCommand.ThresholdName) => SlowLogCommand.SetThreshold(client, args),
        "SET" when args.Left == 2 && args.Take(EventSetting.Name) => await client.Server.Events.SetAsync(client, args.Next()),
        var other => throw ConnectionCommands.Unknown(args, other),
    };

    private static RedisReply Get(RedisConnection client, Arguments args)
    {
        var settings = SettingsOf(client);
        OrderedDictionary<string, string> found = new(StringComparer.OrdinalIgnoreCase);
        foreach (var word in args.Rest())
        {
            var asked = Encoding.ASCII.GetString(word.Span);
            var pattern = new Glob(RedisText.WordOf(asked.ToLowerInvariant()));

            // Redis repeats a whole name in the client's spelling.
            foreach (var (name, value) in settings.Where(setting => pattern.Matches(Encoding.ASCII.GetBytes(setting.Name))))
                found.TryAdd(name.Equals(asked, StringComparison.OrdinalIgnoreCase) ? asked : name, value);
        }

        return Many(found.SelectMany(setting => new[] { Of(setting.Key), Of(setting.Value) }), ReplyShape.Map);
    }

    private static (string Name, string Value)[] SettingsOf(RedisConnection client) =>
    [
        ("databases", Text(client.DatabaseCount)), ("appendonly", "yes"), ("appendfsync", "always"), ("save", string.Empty),
        ("maxmemory-policy", client.EvictionPolicy), ("timeout", "0"),
        ("maxmemory", Text(HeapUse.OfProcess.Use.WritableBytes)),
        ("maxclients", Text(client.Server.ConnectionsMax)),
        (SlowLogCommand.ThresholdName, Text(SlowLogCommand.ThresholdOf(client.Server.SlowLog))),
        ("slowlog-max-len", Text(Actors.Profiling.SlowLog.CountMax)),
        (EventSetting.Name, client.Server.Events.Classes.ToString()),
    ];

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
