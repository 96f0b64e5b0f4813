namespace GossipCluster.Offline.Storage;

/// <summary>An empty file beside a copy, whose lock keeps others out.</summary>
/// <remarks>The lock of the copy itself is not enough, because it ends for a moment when the file is rewritten.</remarks>
internal static class LockFile
{
    private const int LockedOnLinux = 11;
    private const int LockedOnMacOS = 35;
    private const int LockedOnWindows = unchecked((int)0x80070020);

    public static IDisposable TakeFor(string path)
    {
        try
        {
            return File.OpenHandle($"{path}-lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);
        }
        catch (IOException failed) when (failed.HResult is LockedOnLinux or LockedOnMacOS or LockedOnWindows)
        {
            throw FileErrors.AlreadyOpen(path, failed);
        }
    }
}
