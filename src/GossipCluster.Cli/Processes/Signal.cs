using System.Runtime.InteropServices;

namespace GossipCluster.Cli.Processes;

/// <summary>Sends Unix signals to a process.</summary>
internal static partial class Signal
{
    public static void Terminate(int pid) => Send(pid, 15);

    /// <summary>Suspends the process until <see cref="Continue"/>. To other nodes it looks like a machine that hangs.</summary>
    public static void Pause(int pid) => Send(pid, OperatingSystem.IsLinux() ? 19 : 17);

    public static void Continue(int pid) => Send(pid, OperatingSystem.IsLinux() ? 18 : 19);

    /// <summary>Enables SIGINT for this process. Shells make the background jobs of a script ignore it.</summary>
    /// <remarks>Call this before anything registers a handler: .NET does not handle a signal that is ignored at that time.</remarks>
    public static void ReceiveInterrupt()
    {
        const int Interrupt = 2;
        const nint Standard = 0;
        if (!OperatingSystem.IsWindows()) _ = SetAction(Interrupt, Standard);
    }

    // The result is ignored: "no such process" (ESRCH) means that the process has already ended.
    private static void Send(int pid, int signal) => _ = SendSignal(pid, signal);

    [LibraryImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SendSignal(int pid, int signal);

    [LibraryImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SetAction(int signal, nint action);
}
