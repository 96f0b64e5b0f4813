namespace GossipCluster.MultiNode.TestKit;

/// <summary>Changes how many threads the pool starts without a delay. The nodes in this process share the pool with the tests.</summary>
internal static class PoolThreads
{
    private static readonly Lock Turn = new();

    public static void Add(int count)
    {
        lock (Turn)
        {
            ThreadPool.GetMinThreads(out var workers, out var completions);
            ThreadPool.SetMinThreads(workers + count, completions);
        }
    }

    /// <summary>Runs code that blocks its thread for long, and gives the pool another thread meanwhile.</summary>
    public static void Block(Action wait)
    {
        Add(1);
        try
        {
            wait();
        }
        finally
        {
            Add(-1);
        }
    }
}
