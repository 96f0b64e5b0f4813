using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace GossipCluster.Simulation.Tests;

internal static class LowPriority
{
    /// <summary>
    /// Gives this process a low priority. Simulated clusters use every core for minutes, while tests of real processes run beside them with real timeouts.
    /// Threads inherit the priority of the thread that starts them, so this runs before the test runner starts any.
    /// </summary>
    [ModuleInitializer]
    internal static void Set()
    {
        using var self = Process.GetCurrentProcess();
        self.PriorityClass = ProcessPriorityClass.Idle;
    }
}
