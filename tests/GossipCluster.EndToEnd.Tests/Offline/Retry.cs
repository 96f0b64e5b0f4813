using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>Repeats an idempotent request that a busy node can fail to answer in time.</summary>
internal static class Retry
{
    public static Task RunAsync(Func<Task> request, CancellationToken cancel) => Eventually.TrueAsync(
        async _ =>
        {
            await request();
            return null;
        },
        TimeSpan.FromMinutes(3),
        cancel);
}
