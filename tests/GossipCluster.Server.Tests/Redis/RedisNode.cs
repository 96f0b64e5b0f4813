using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>One node that serves Redis clients. The tests that share it run one after another.</summary>
[Slow]
public class RedisNode : IAsyncLifetime
{
    private ProcessCluster? _cluster;

    public ClusterNode Node => _cluster![0];

    public int Port => Node.RedisPort;

    protected virtual ClusterPlan Plan => new() { Redis = true, Extra = ["--partitions", "8"] };

    /// <summary>Connects to an empty database.</summary>
    public async Task<RedisClient> EmptyAsync()
    {
        var client = await RedisClient.ConnectAsync(Port);
        await Eventually.EqualAsync("+OK", _ => client.RunAsync("FLUSHALL"), client.Patience);
        return client;
    }

    /// <summary>Connects to an empty atomic database.</summary>
    public async Task<RedisClient> EmptyAtomicAsync()
    {
        var client = await RedisClient.ConnectAsync(Port);
        await Eventually.EqualAsync("+OK; +OK", _ => client.RunAsync("SELECT 16; FLUSHDB"), client.Patience);
        return client;
    }

    /// <summary>A field of INFO; null if it is missing.</summary>
    public static async Task<string?> InfoAsync(RedisClient client, string field) =>
        (await client.RunAsync("INFO")).Split("\r\n").Select(line => line.Split(':')).FirstOrDefault(line => line[0] == field)?[1];

    public async ValueTask InitializeAsync() => _cluster = await ProcessCluster.StartSharedAsync(1, Plan);

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null) await _cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }
}

/// <summary>A node for requests that compute for seconds, or move many megabytes.</summary>
[Slow]
public sealed class PatientRedisNode : RedisNode
{
    protected override ClusterPlan Plan => base.Plan with { IsPatient = true };
}

[CollectionDefinition(Name)]
public sealed class RedisNodeTests : ICollectionFixture<RedisNode>
{
    public const string Name = "node for Redis clients";
}
