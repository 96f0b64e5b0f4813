using System.Diagnostics;
using System.Globalization;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A small disk for one node process: an in-memory file system in a mount namespace of that process. Needs no root.</summary>
/// <remarks>Its data is lost when the process ends. <see cref="SmallDisk"/> survives a restart but needs root.</remarks>
/// <param name="node">The node name.</param>
/// <param name="megabytes">Disk size.</param>
public sealed class OwnDisk(string node, int megabytes)
{
    private static readonly string[] Namespace = ["unshare", "--user", "--map-root-user", "--mount", "--"];

    /// <summary>Skips the test if the system does not allow it.</summary>
    public static void Require()
    {
        Platform.RequireLinux("mount namespaces");
        string[] mount = [.. Namespace.Skip(1), "mount", "-t", "tmpfs", "tmpfs", Path.GetTempPath()];
        var start = new ProcessStartInfo(Namespace[0], mount) { RedirectStandardError = true, UseShellExecute = false };
        using var process = Platform.Start(start);
        process.WaitForExit();
        Assert.SkipUnless(process.ExitCode == 0, "This test mounts a disk in a user namespace, which this system does not allow.");
    }

    /// <summary>Fills the disk until this many bytes are free. 0: a full disk.</summary>
    public void Leave(ClusterNode of, long bytes)
    {
        ArgumentNullException.ThrowIfNull(of);
        var filler = FillerOf(of);
        File.Delete(filler);
        using var file = File.Create(filler);
        var zeros = new byte[4096];
        try
        {
            for (var left = new DriveInfo(Path.GetDirectoryName(filler)!).AvailableFreeSpace - bytes; bytes == 0 || left > 0; left -= zeros.Length) file.Write(zeros);
        }
        catch (IOException)
        {
            // Full.
        }
    }

    /// <summary>Frees the space that <see cref="Leave"/> filled.</summary>
    public void Free(ClusterNode of) => File.Delete(FillerOf(of));

    /// <summary>Command prefix that starts a program with this disk at a folder.</summary>
    public IReadOnlyList<string> LauncherFor(string folder) => [.. Namespace, .. Platform.Shell(MountAndRun), folder];

    /// <summary>Command prefix that starts a node.</summary>
    internal IReadOnlyList<string> LauncherOf(ClusterNode other) => other.Name != node ? [] : LauncherFor(other.DataFolder);

    private string MountAndRun =>
        string.Create(CultureInfo.InvariantCulture, $"mkdir -p \"$0\" && mount -t tmpfs -o size={megabytes}m tmpfs \"$0\" && exec \"$@\"");

    private static string FillerOf(ClusterNode of) => Platform.PathInside(of.ProcessId, $"{of.DataFolder}/filler");
}
