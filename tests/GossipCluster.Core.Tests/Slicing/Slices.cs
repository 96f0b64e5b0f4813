using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests.Slicing;

internal static class Slices
{
    /// <summary>Runs work to its end. Calls <paramref name="between"/> at each pause, and returns the number of pauses.</summary>
    public static int Run(this Slicer slicer, Action? between = null)
    {
        var pauses = 0;
        for (; slicer.IsPaused; slicer.RunSlice())
        {
            pauses++;
            between?.Invoke();
        }

        return pauses;
    }
}
