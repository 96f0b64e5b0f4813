using System.Diagnostics;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>A cluster on PostgreSQL whose server does not answer one of the nodes. For SQLite, see <see cref="FaultSpec"/>.</summary>
public sealed class PostgresHangSpec : MultiNodeSpec
{
    private const int Counters = 1_000;
    private const string Bucket = "pages";
    private static readonly TimeSpan Hang = TimeSpan.FromSeconds(15);
    private PostgresDatabase? _database;
    private ByteRelay? _relay;

    /// <summary>
    /// If the timeout is longer than the hang, the current write only takes longer. If it is shorter, the node closes the connection, which
    /// releases the lock, and the server applies the write late.
    /// </summary>
    [Theory(DisplayName = "If PostgreSQL hangs for one node for 15 s, its clients wait but lose no write, the other nodes keep working, and the node recovers by itself")]
    [InlineData("30s")]
    [InlineData("5s")]
    public async Task A_server_that_hangs(string callTimeout)
    {
        TakesLong();
        _database = await PostgresDatabase.CreateAsync(Cancel);
        var direct = _database.Connection;
        Assert.SkipUnless(direct.Host is { } host && host[0] != '/' && !host.Contains(','), "The relay needs a server with one address.");
        _relay = ByteRelay.To(direct.Host!, direct.Port);
        var relayed = _database.Connection;
        (relayed.Host, relayed.Port) = ("127.0.0.1", _relay.Port);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            EnvironmentOf = name => PostgresDatabase.EnvironmentOf(name == "n3" ? relayed : direct),
            Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__STORAGE__CALL_TIMEOUT"] = callTimeout },
        });
        var (one, two, waiting) = (cluster[0], cluster[1], cluster[2]);
        await Healing.IncrementAsync(waiting, Counters, 1, Cancel);

        _relay.Hold();
        var hung = Stopwatch.StartNew();

        // The first write needs this server. No other node may repeat it, because it may have been written. So its client waits.
        using var patient = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [waiting.Url], RequestTimeout = Patience });
        var first = patient.Counters.IncrementAsync(Bucket, "home", 1, new WriteOptions { Timeout = Patience, W = Quorum.All }, Cancel);
        await Eventually.TrueAsync(
            async token => await waiting.Client.ReadinessAsync(token) is var readiness && readiness.IsReady && readiness.Sentence.Contains("it cannot write to its disk", StringComparison.Ordinal) ? null : readiness.Sentence,
            Patience, Cancel);

        // Clients of all nodes can still write, because the other two nodes store the copies.
        await Healing.IncrementAsync(one, Counters, 1, Cancel);
        await Healing.IncrementAsync(waiting, Counters, 1, Cancel);
        Assert.Equal(2, (await waiting.Client.Sets.AddAsync(Bucket, "seen", "meanwhile", cancel: Cancel)).Copies);
        var shown = await GossipCli.RunAsync(one, ["cluster", "show"], Cancel);
        Assert.True(shown.ExitCode == 0 && shown.Output.Contains("[node:n3]", StringComparison.Ordinal) && !shown.Output.Contains("unreachable", StringComparison.Ordinal), shown.Output + shown.Error);
        if (callTimeout == "5s")
        {
            await Eventually.TrueAsync(
                async token => (await waiting.LogAsync(token)).Contains("The commit log lost its connection", StringComparison.Ordinal) ? null : "n3 has not closed the connection", Patience, Cancel);
        }

        if (Hang - hung.Elapsed is { Ticks: > 0 } left) await Task.Delay(left, Cancel);
        Assert.False(first.IsCompleted, $"the first write has ended: {(first.IsFaulted ? first.Exception.InnerException!.Message : "it was acknowledged")}");

        _relay.Release();
        await first;
        await Eventually.TrueAsync(
            async token => (await waiting.Client.ReadinessAsync(token)).Sentence is var sentence && sentence.Contains("The node serves reads and writes.", StringComparison.Ordinal) ? null : sentence, Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        Assert.Equal(3, (await waiting.Client.Sets.AddAsync(Bucket, "seen", "after", new WriteOptions { PW = Quorum.All }, Cancel)).Copies);

        // Everything was written exactly once: the node reads it back from the server and answers alone.
        await waiting.KillAsync();
        await waiting.RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await Task.WhenAll(one.KillAsync(), two.KillAsync());
        await Healing.AssertCountersAsync(waiting, Counters, 3, Cancel);
        Assert.Equal(1, (await waiting.Client.Counters.ReadAsync(Bucket, "home", cancel: Cancel)).Value);
        Assert.Equal(["after", "meanwhile"], (await waiting.Client.Sets.ReadAsync(Bucket, "seen", cancel: Cancel)).Value!);
    }

    protected override async ValueTask CleanUpAsync()
    {
        if (_relay is not null) await _relay.DisposeAsync();
        if (_database is not null) await _database.DisposeAsync();
    }
}
