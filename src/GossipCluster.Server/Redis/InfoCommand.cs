using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Security;
using GossipCluster.Redis;
using static System.FormattableString;

namespace GossipCluster.Node.Redis;

/// <summary>INFO, with the fields that clients and monitoring tools read.</summary>
internal static class InfoCommand
{
    private static readonly string RunId = RandomNumberGenerator.GetHexString(40, lowercase: true);

    private static readonly (string Name, Func<RedisConnection, FormattableString[]> Lines)[] Sections =
    [
        ("Server", client => Server(client.Server, client.Context.LocalEndPoint as IPEndPoint ?? client.Server.Address)),
        ("Clients", client => Clients(client.Server)),
        ("Memory", Memory),
        ("Persistence", client => Persistence(client.Server.Keyspace.Status)),
        ("Stats", client => Stats(client.Server, client.Server.Statistics, client.Server.Channels)),
        ("Replication", _ => [$"role:master", $"connected_slaves:0"]),
        ("CPU", _ => Cpu(Environment.CpuUsage)),
        ("Errorstats", client => [.. client.Server.Statistics.Errors().Select(ErrorLine)]),
        ("Cluster", client => [$"cluster_enabled:0", $"gossipcluster_id:{client.Server.Keyspace.ClusterId}"]),
    ];

    public static RedisCommand Command => new("INFO", -1, "Has [fewer fields](../develop/moving-from-redis.md#monitoring).")
        { Run = RunAsync, AlsoRuns = ClientState.Loading, FollowsKeys = true };

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Arguments args)
    {
        // The figures of the process come from files, which an event loop must not read.
        await Task.Yield();
        var wanted = args.Rest().Select(name => Encoding.ASCII.GetString(name.Span)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var isAll = wanted.Count == 0 || wanted.Overlaps(["all", "default", "everything"]);
        var texts = Sections.Where(section => isAll || wanted.Contains(section.Name))
            .Select(section => Text(section.Name, section.Lines(client))).ToList();
        if (wanted.Overlaps(["all", "everything", "commandstats"]))
            texts.Add(Text("Commandstats", client.Server.Statistics.Commands().Select(command => command.Line)));
        if (isAll || wanted.Contains("Keyspace"))
        {
            var readable = (await client.Server.Sizes.ReadAsync())
                .Where(size => size.Number >= client.FirstDatabase)
                .Where(size => AccessRequirement.MissingOf(client.Caller!, Access.Read, BucketType.Redis.Name, size.Bucket) is null);
            texts.Add(Text("Keyspace", readable.Select(size => Line(size, size.Number - client.FirstDatabase))));
        }

        return RedisReply.Of(string.Join("\r\n", texts));
    }

    private static string Text(string section, IEnumerable<FormattableString> lines) =>
        $"# {section}\r\n{string.Concat(lines.Select(line => Invariant(line) + "\r\n"))}";

    private static FormattableString Line(DatabaseSize size, int number) =>
        $"db{number}:keys={size.Keys},expires={size.Expiring},avg_ttl={size.MeanTimeToLiveMs}";

    private static FormattableString ErrorLine((string Code, long Count) error) => $"errorstat_{error.Code}:count={error.Count}";

    private static FormattableString[] Server(RedisListener server, IPEndPoint address) =>
    [
        $"redis_version:{ConnectionCommands.RedisVersion}", $"redis_mode:standalone", $"server_name:gossipcluster",
        $"node_name:{server.Keyspace.Status.Name}", $"arch_bits:64", $"process_id:{Environment.ProcessId}",
        $"tcp_port:{address.Port}", $"uptime_in_seconds:{(long)server.Statistics.Uptime.TotalSeconds}",
        $"uptime_in_days:{server.Statistics.Uptime.Days}", $"run_id:{RunId}", $"os:{RuntimeInformation.OSDescription}",
        $"server_time_usec:{(server.Clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond}",
    ];

    private static FormattableString[] Clients(RedisListener server) =>
    [
        $"connected_clients:{server.Statistics.OpenConnections}", $"blocked_clients:{server.Waiters.Count}",
        $"maxclients:{server.ConnectionsMax}", $"tracking_clients:{server.Tracking.Counts.Clients}",
        $"pubsub_clients:{server.Clients.Values.Count(client => client.SubscriptionCount > 0)}",
    ];

    /// <summary>As in Redis, writes are refused when <c>used_memory</c> reaches <c>maxmemory</c>. Alarms compare the two.</summary>
    private static FormattableString[] Memory(RedisConnection client)
    {
        using var process = Process.GetCurrentProcess();
        var used = NodeUsage.Memory().UsedBytes;
        var heap = HeapUse.OfProcess.Use;
        return
        [
            .. Size("used_memory", used), .. Size("used_memory_rss", process.WorkingSet64),
            .. Size("used_memory_peak", process.PeakWorkingSet64), .. Size("maxmemory", heap.WritableBytes),
            .. Size("gossipcluster_heap_limit", heap.LimitBytes), $"mem_clients_normal:{client.Server.Memory.Clients.Bytes}",
            $"maxmemory_policy:{client.EvictionPolicy}", $"number_of_cached_scripts:{client.Server.Scripts.Count}",
            $"mem_fragmentation_ratio:{process.WorkingSet64 / (double)used:F2}",
        ];

        static FormattableString[] Size(string name, long bytes) => [$"{name}:{bytes}", $"{name}_human:{bytes / (double)(1 << 20):F2}M"];
    }

    private static FormattableString[] Persistence(NodeStatus status) =>
    [
        $"loading:{(status.IsReady ? 0 : 1)}", $"aof_enabled:1",
        $"aof_last_write_status:{(status.DiskTrouble.Length == 0 ? "ok" : "err")}",
    ];

    private static FormattableString[] Stats(RedisListener server, RedisStatistics node, Channels channels) =>
    [
        $"total_connections_received:{node.Connections}", $"total_commands_processed:{node.Counts.Commands}",
        $"keyspace_hits:{node.Counts.Hits}", $"keyspace_misses:{node.Counts.Misses}",
        $"pubsub_channels:{channels.CountOf(TopicKind.Channel)}", $"pubsub_patterns:{channels.CountOf(TopicKind.Pattern)}",
        $"pubsubshard_channels:{channels.CountOf(TopicKind.Sharded)}",
        $"rejected_connections:{server.ConnectionsRefused}", $"total_error_replies:{node.ErrorCount}",
        $"expired_keys:{ReclaimedKeys.OfProcess.Expired}", $"evicted_keys:{ReclaimedKeys.OfProcess.Evicted}",
        $"evicted_clients:{server.Memory.Clients.Disconnected}",
        $"client_output_buffer_limit_disconnections:{RedisLimits.OutputDisconnects}",
        $"tracking_total_keys:{server.Tracking.Counts.Keys}", $"tracking_total_items:{server.Tracking.Counts.Items}",
        $"tracking_total_prefixes:{server.Tracking.Counts.Prefixes}",
    ];

    private static FormattableString[] Cpu(Environment.ProcessCpuUsage used) =>
        [$"used_cpu_sys:{used.PrivilegedTime.TotalSeconds:F6}", $"used_cpu_user:{used.UserTime.TotalSeconds:F6}"];
}
