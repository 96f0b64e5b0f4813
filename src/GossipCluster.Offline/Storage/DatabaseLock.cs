using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace GossipCluster.Offline.Storage;

/// <summary>Keeps every other SQLite from changing a file, also one in this process.</summary>
/// <remarks>
/// On Unix, SQLite's own locks belong to the process, so the application's SQLite does not see them. It would take the journal of a
/// running write for that of a crash, and roll it back. This lock belongs to an open file instead, and conflicts with all of SQLite's.
/// </remarks>
internal sealed partial class DatabaseLock : IDisposable
{
    // Another SQLite may be reading the file for a moment.
    private const int AttemptsMax = 100;

    private const int SetLockOfOpenFile = 37;
    private const short WriteLock = 1, NoLock = 2;
    private const int SharedWithoutWaiting = 1 | 4;
    private const int BusyOnLinux = 11, BusyOnMacOS = 35;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly FileStream _file;

    private DatabaseLock(FileStream file) => _file = file;

    private static bool IsLinux => OperatingSystem.IsLinux() || OperatingSystem.IsAndroid();

    /// <summary>Creates the file if it is missing. Null on Windows, which needs no such lock, and on file systems without it.</summary>
    /// <exception cref="IOException">Somebody else has a lock.</exception>
    public static DatabaseLock? TryTake(string path)
    {
        if (OperatingSystem.IsWindows()) return null;

        var taken = new DatabaseLock(new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead,
        }));
        var error = taken.Lock();
        for (var attempt = 1; attempt < AttemptsMax && IsBusy(error); attempt++)
        {
            Thread.Sleep(Pause);
            error = taken.Lock();
        }

        if (error == 0) return taken;

        taken.Dispose();
        return IsBusy(error) ? throw FileErrors.AlreadyOpen(path) : null;
    }

    public void Dispose()
    {
        // A child process that is just starting shares the open file, and would keep the lock for a moment.
        if (IsLinux) _ = fcntl(_file.SafeFileHandle, SetLockOfOpenFile, new WholeFile(NoLock));
        _file.Dispose();
    }

    private static bool IsBusy(int error) => error == (IsLinux ? BusyOnLinux : BusyOnMacOS);

    /// <summary>Returns the number of the error, or 0. On macOS, an exclusive lock would also refuse <c>File.Copy</c>.</summary>
    private int Lock()
    {
        var file = _file.SafeFileHandle;
        var result = IsLinux ? fcntl(file, SetLockOfOpenFile, new WholeFile(WriteLock)) : flock(file, SharedWithoutWaiting);
        return result == 0 ? 0 : Marshal.GetLastPInvokeError();
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(SafeFileHandle file, int command, in WholeFile range);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int flock(SafeFileHandle file, int operation);

    /// <summary>Linux's <c>struct flock</c>. Its other members differ between processors, and are all 0 for a whole file.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct WholeFile(short Kind, short Origin = 0, int Rest = 0, long Start = 0, long Length = 0, long Process = 0);
}
