using System.Runtime.CompilerServices;

namespace GossipCluster.Tests;

/// <summary>Tests that compute can occupy all threads of the pool. Timers and sockets of other tests would wait until it grows.</summary>
internal static class SparePoolThreads
{
    // More than any project runs tests at once on a small machine.
    private const int Count = 12;

    [ModuleInitializer]
    internal static void Add()
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(workers + Count, completions);
    }
}
