namespace GossipCluster.MultiNode.TestKit;

/// <summary>Reserves something among all test processes on a machine. The system releases the lock even if the process crashes.</summary>
internal static class FileLock
{
    /// <summary>Null if the lock is taken, by this process or by another.</summary>
    public static FileStream? TryTake(string folder, string name)
    {
        Directory.CreateDirectory(folder);
        try
        {
            return new FileStream(Path.Combine(folder, name), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
