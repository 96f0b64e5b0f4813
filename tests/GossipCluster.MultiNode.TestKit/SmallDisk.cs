namespace GossipCluster.MultiNode.TestKit;

/// <summary>A small disk for a node's data: an in-memory file system. Requires root on Linux.</summary>
public sealed class SmallDisk : IDisposable
{
    private readonly string _folder;
    private readonly string _filler;

    private SmallDisk(string folder) => (_folder, _filler) = (folder, Path.Combine(folder, "filler"));

    /// <summary>Skips the test unless it runs as root on Linux.</summary>
    public static void RequireRoot() => Platform.RequireLinuxRoot("mounting a small disk");

    /// <summary>Mounts an empty disk at a node's data directory. Call it before the first start.</summary>
    /// <param name="node">The node.</param>
    /// <param name="megabytes">Disk size.</param>
    public static SmallDisk Under(ClusterNode node, int megabytes)
    {
        ArgumentNullException.ThrowIfNull(node);
        Directory.CreateDirectory(node.DataFolder);
        Run("mount", "-t", "tmpfs", "-o", string.Create(System.Globalization.CultureInfo.InvariantCulture, $"size={megabytes}m"), "tmpfs", node.DataFolder);
        return new SmallDisk(node.DataFolder);
    }

    /// <summary>Fills the disk.</summary>
    public void Fill()
    {
        using var filler = File.Create(_filler);
        var zeros = new byte[4096];
        try
        {
            while (true) filler.Write(zeros);
        }
        catch (IOException)
        {
            // Full.
        }
    }

    /// <summary>Frees the space.</summary>
    public void Free() => File.Delete(_filler);

    /// <summary>Unmounts the disk. No process may still use it.</summary>
    public void Dispose() => Run("umount", _folder);

    private static void Run(string command, params IReadOnlyList<string> arguments)
    {
        using var process = Platform.Start(command, arguments);
        process.WaitForExit();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{command} {string.Join(' ', arguments)} ended with exit code {process.ExitCode}.");
    }
}
