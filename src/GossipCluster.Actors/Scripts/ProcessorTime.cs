using System.Runtime.InteropServices;

namespace GossipCluster.Actors.Scripts;

/// <summary>How long a thread has had a processor. Time in which it waits for one does not count.</summary>
internal static partial class ProcessorTime
{
    private static readonly int ThreadClock = OperatingSystem.IsMacOS() ? 16 : 3;

    public static TimeSpan OfThisThread
    {
        get
        {
            const nint ThisThread = -2;
            if (OperatingSystem.IsWindows())
                return GetThreadTimes(ThisThread, out _, out _, out var kernel, out var user) != 0 ? new TimeSpan(kernel + user) : default;

            Span<nint> time = stackalloc nint[2];
            return GetTime(ThreadClock, time) == 0 ? TimeSpan.FromSeconds(time[0], microseconds: time[1] / 1000) : default;
        }
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, Span<nint> secondsAndNanoseconds);

    [LibraryImport("kernel32")]
    private static partial int GetThreadTimes(nint thread, out long created, out long exited, out long kernel, out long user);
}
