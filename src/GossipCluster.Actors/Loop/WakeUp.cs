using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace GossipCluster.Actors.Loop;

/// <summary>Lets a thread sleep until another thread wakes it: an eventfd of Linux. Unlike the events of .NET, it takes no lock and has timeouts below a millisecond.</summary>
/// <remarks>The finalizer of the handle closes it, so that <see cref="Wake"/> is safe at any time.</remarks>
internal sealed partial class WakeUp
{
    private const int CloseOnExec = 0x80000;
    private const short Readable = 1;

    private readonly SafeFileHandle _file;

    private WakeUp(SafeFileHandle file) => _file = file;

    /// <summary>Null if this system has no eventfd.</summary>
    public static WakeUp? Create() =>
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && EventFd(0, CloseOnExec) is >= 0 and var file ? new WakeUp(new SafeFileHandle(file, ownsHandle: true)) : null;

    /// <summary>Ends the present or the next sleep.</summary>
    public void Wake() => _ = Write(_file, 1);

    /// <summary>Sleeps at most so long. It may return early for no reason.</summary>
    public void Sleep(TimeSpan time)
    {
        var poll = new PollFile((int)_file.DangerousGetHandle(), Readable, 0);
        var (seconds, ticks) = Math.DivRem(Math.Max(0, time.Ticks), TimeSpan.TicksPerSecond);
        if (Poll(ref poll, 1, new TimeSpec(seconds, ticks * TimeSpan.NanosecondsPerTick), 0) > 0) _ = Read(_file, out _);
    }

    [LibraryImport("libc", EntryPoint = "eventfd")]
    private static partial int EventFd(uint count, int flags);

    [LibraryImport("libc", EntryPoint = "eventfd_write")]
    private static partial int Write(SafeFileHandle file, ulong count);

    [LibraryImport("libc", EntryPoint = "eventfd_read")]
    private static partial int Read(SafeFileHandle file, out ulong count);

    [LibraryImport("libc", EntryPoint = "ppoll")]
    private static partial int Poll(ref PollFile files, nuint count, in TimeSpec timeout, nint signals);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollFile(int File, short Wanted, short Returned);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
