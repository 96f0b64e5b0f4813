using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A test with whole nodes. They end with the test. If the test fails, it prints their logs.</summary>
public abstract class ClusterTest : IAsyncLifetime
{
    internal static readonly TimeSpan StartPatience = TimeSpan.FromMinutes(1);

    private readonly List<ProcessCluster> _clusters = [];

    /// <summary>Cancelled when the test run is cancelled.</summary>
    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <inheritdoc/>
    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        var failed = TestContext.Current.TestState?.Result == TestResult.Failed;
        foreach (var cluster in _clusters)
        {
            if (failed) TestContext.Current.TestOutputHelper?.WriteLine(cluster.Logs());
            cluster.KeepFolder = failed;
        }

        try
        {
            await Task.WhenAll(_clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
        finally
        {
            await CleanUpAsync();
        }

        GC.SuppressFinalize(this);
    }

    /// <summary>Skips a long test unless long tests are enabled. Call this method first in the test.</summary>
    /// <param name="inEveryFifth">True for the few tests that every run of <c>.ci/run</c> includes.</param>
    protected static void TakesLong(bool inEveryFifth = false) => LongTests.Require(inEveryFifth);

    /// <summary>Deletes other resources of the test, after its clusters ended.</summary>
    protected virtual ValueTask CleanUpAsync() => ValueTask.CompletedTask;

    /// <summary>Starts a cluster and does not wait.</summary>
    protected ProcessCluster Start(int nodes, string? binary = null, params IReadOnlyList<string> extra)
    {
        var cluster = ProcessCluster.Start(nodes, binary, extra);
        _clusters.Add(cluster);
        return cluster;
    }

    /// <summary>Starts a cluster and does not wait.</summary>
    protected ProcessCluster Start(int nodes, ClusterPlan plan)
    {
        var cluster = ProcessCluster.Start(nodes, plan);
        _clusters.Add(cluster);
        return cluster;
    }

    /// <summary>Starts a cluster and waits for all its nodes.</summary>
    protected async Task<ProcessCluster> StartCompleteAsync(int nodes, ClusterPlan plan)
    {
        var cluster = Start(nodes, plan);
        await cluster.WaitRingCompleteAsync(StartPatience, Cancel);
        return cluster;
    }

    /// <summary>Starts a cluster and waits for all its nodes.</summary>
    protected async Task<ProcessCluster> StartCompleteAsync(int nodes = 3, string? binary = null)
    {
        var cluster = Start(nodes, binary);
        await cluster.WaitRingCompleteAsync(StartPatience, Cancel);
        return cluster;
    }
}
