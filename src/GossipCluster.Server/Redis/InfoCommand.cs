using System.Diagnostics;
using System.Text;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Node.Security;
using static System.FormattableString;

namespace GossipCluster.Node.Redis;

/// <summary>INFO, with the fields that clients and monitoring tools read.</summary>
internal static class InfoCommand
{
    private static readonly (string Name, Func<RedisListener, FormattableString[]> Lines)[] Sections =
    [
        ("Server", Server),
        ("Clients", server => [$"connected_clients:{server.Statistics.OpenConnections}", $"blocked_clients:{server.Waiters.Count}"]),
        ("Memory", Memory),
        ("Persistence", server => [$"loading:{(server.Keyspace.Status.IsReady ? 0 : 1)}", $"aof_enabled:1"]),
        ("Stats", server => Stats(server.Statistics)),
        ("Replication", _ => [$"role:master", $"connected_slaves:0"]),
        ("CPU", _ => Cpu(Environment.CpuUsage)),
        ("Cluster", server => [$"cluster_enabled:0", $"gossipcluster_id:{server.Keyspace.ClusterId}"]),
    ];

    public static RedisCommand Command => new("INFO", -1, "Has [fewer fields](../moving-from-redis.md#monitoring).")
        { Run = RunAsync, AlsoRuns = ClientState.Loading, FollowsKeys = true };

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Arguments args)
    {
        // The figures of the process come from files, which an event loop must not read.
        await Task.Yield();
        var wanted = args.Rest().Select(name => Encoding.ASCII.GetString(name.Span)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var isAll = wanted.Count == 0 || wanted.Overlaps(["all", "default", "everything"]);
        var texts = Sections.Where(section => isAll || wanted.Contains(section.Name))
            .Select(section => Text(section.Name, section.Lines(client.Server))).ToList();
        if (isAll || wanted.Contains("Keyspace"))
        {
            var readable = (await client.Server.Sizes.ReadAsync())
                .Where(size => AccessRequirement.MissingOf(client.Caller!, Access.Read, BucketType.Redis.Name, size.Bucket) is null);
            texts.Add(Text("Keyspace", readable.Select(Line)));
        }

        return RedisReply.Of(string.Join("\r\n", texts));
    }

    private static string Text(string section, IEnumerable<FormattableString> lines) =>
        $"# {section}\r\n{string.Concat(lines.Select(line => Invariant(line) + "\r\n"))}";

    private static FormattableString Line(DatabaseSize size) =>
        $"db{size.Bucket}:keys={size.Keys},expires={size.Expiring},avg_ttl={size.MeanTimeToLiveMs}";

    private static FormattableString[] Server(RedisListener server) =>
    [
        $"redis_version:{ConnectionCommands.RedisVersion}", $"redis_mode:standalone", $"server_name:gossipcluster",
        $"node_name:{server.Keyspace.Status.Name}", $"arch_bits:64", $"process_id:{Environment.ProcessId}",
        $"tcp_port:{server.Address.Port}", $"uptime_in_seconds:{(long)server.Statistics.Uptime.TotalSeconds}",
        $"uptime_in_days:{server.Statistics.Uptime.Days}",
    ];

    private static FormattableString[] Memory(RedisListener server)
    {
        using var process = Process.GetCurrentProcess();
        return
        [
            .. Size("used_memory", GC.GetTotalMemory(forceFullCollection: false)), .. Size("used_memory_rss", process.WorkingSet64),
            .. Size("used_memory_peak", process.PeakWorkingSet64), .. Size("maxmemory", HeapUse.OfProcess.Measure().Total),
            $"maxmemory_policy:{server.Keyspace.EvictionPolicy}", $"number_of_cached_scripts:{server.Scripts.Count}",
        ];

        static FormattableString[] Size(string name, long bytes) => [$"{name}:{bytes}", $"{name}_human:{bytes / (double)(1 << 20):F2}M"];
    }

    private static FormattableString[] Stats(RedisStatistics node) =>
    [
        $"total_connections_received:{node.Connections}", $"total_commands_processed:{node.Counts.Commands}",
        $"keyspace_hits:{node.Counts.Hits}", $"keyspace_misses:{node.Counts.Misses}",
    ];

    private static FormattableString[] Cpu(Environment.ProcessCpuUsage used) =>
        [$"used_cpu_sys:{used.PrivilegedTime.TotalSeconds:F6}", $"used_cpu_user:{used.UserTime.TotalSeconds:F6}"];
}
