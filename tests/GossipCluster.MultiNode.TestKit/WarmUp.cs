namespace GossipCluster.MultiNode.TestKit;

/// <summary>Runs a small cluster once, before the first test that has nodes in this process.</summary>
/// <remarks>
/// The code of these nodes is not compiled ahead. The first start compiles for as long as several node processes do together, and the
/// first request for seconds. That must not count towards the deadlines of whichever tests come first.
/// </remarks>
internal static class WarmUp
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly Lazy<Task> Once = new(() => Task.Run(RunAsync));

    public static void Wait() => PoolThreads.Block(() => Once.Value.GetAwaiter().GetResult());

    private static async Task RunAsync()
    {
        await using var cluster = ProcessCluster.StartCold(nodes: 2, new ClusterPlan { IsPatient = true, Extra = ["--partitions", "4"] });
        await cluster.WaitRingCompleteAsync(Patience);
        await cluster[0].Client.Sets.AddAsync("warm-up", "set", "element");
        await cluster[0].Client.Counters.IncrementAsync("warm-up", "counter");
        await cluster[1].Client.Sets.ReadAsync("warm-up", "set");
    }
}
