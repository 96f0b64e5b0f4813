using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace GossipCluster.Cli.Paths;

/// <summary>The names in a folder. Flushing a file does not make its name durable, and .NET cannot open a folder.</summary>
internal static partial class FolderEntries
{
    private const int ReadOnly = 0;

    /// <summary>Waits until the names are on disk. Does nothing on Windows.</summary>
    /// <exception cref="IOException">The folder cannot be opened, or the disk fails.</exception>
    public static void Flush(string folder)
    {
        if (OperatingSystem.IsWindows()) return;

        var descriptor = Open(folder, ReadOnly);
        if (descriptor < 0) throw new IOException($"{folder} cannot be opened: {Marshal.GetLastPInvokeErrorMessage()}");

        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        RandomAccess.FlushToDisk(handle);
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);
}
