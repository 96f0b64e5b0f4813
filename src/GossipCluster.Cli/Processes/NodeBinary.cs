using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace GossipCluster.Cli.Processes;

/// <summary>Finds the node's program and prepares its start.</summary>
/// <param name="Path">The path of GossipCluster.Node.dll.</param>
internal sealed record NodeBinary(string Path)
{
    public const string Variable = "GOSSIP_NODE_BINARY";
    private const string FileName = "GossipCluster.Node.dll";
    private static readonly string[] RuntimeFiles = ["libcoreclr.so", "libcoreclr.dylib", "coreclr.dll"];

    /// <summary>
    /// Searches in this order: the environment variable, the directory of this program, its subdirectory <c>node</c> as in the published packages, and the build output of the
    /// node project.
    /// </summary>
    public static NodeBinary Find()
    {
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } named)
        {
            return File.Exists(named) ? new NodeBinary(named) : throw new CommandException($"{Variable} is set to '{named}', but this file does not exist.");
        }

        var here = AppContext.BaseDirectory;
        string[] folders = [here, System.IO.Path.Combine(here, "node"), System.IO.Path.Combine(here, "node", Platform), System.IO.Path.Combine(here, "node", "any"), Mirrored(here)];
        string[] candidates = [.. folders.Select(folder => System.IO.Path.Combine(folder, FileName))];
        return candidates.FirstOrDefault(File.Exists) is { } found
            ? new NodeBinary(found)
            : throw new CommandException($"{FileName} was not found. Searched: {string.Join(", ", candidates)}. To build it: dotnet build -c Release src/GossipCluster.Node");
    }

    /// <summary>The start information for a node. The new process is the node itself, without a shell in between, so its process id is the node's.</summary>
    public ProcessStartInfo StartInfo(NodeSettings settings)
    {
        var start = StartInfoOf([.. settings.Launcher, .. Program(), .. settings.Arguments]);
        start.RedirectStandardOutput = start.RedirectStandardError = start.RedirectStandardInput = true;
        start.StandardOutputEncoding = start.StandardErrorEncoding = Encoding.UTF8;

        // Windows kills the processes of a console window that is closed. A node outside it sees its parent end, and stops in order.
        start.CreateNoWindow = true;
        foreach (var (name, value) in settings.Environment) start.Environment[name] = value;
        return start;
    }

    /// <summary>The start information for a node that uses the console of this process.</summary>
    public ProcessStartInfo StartInfo(IEnumerable<string> arguments) => StartInfoOf([.. Program(), .. arguments]);

    private static ProcessStartInfo StartInfoOf(string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { UseShellExecute = false };

        // 32 MiB between garbage collections, as in the image. .NET reads this only from the environment.
        start.Environment.TryAdd("DOTNET_GCgen0size", "0x2000000");
        return start;
    }

    // A self-contained node has its own executable; the machine may have no other .NET runtime.
    private string[] Program()
    {
        var folder = System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(Path))!;
        var bringsRuntime = RuntimeFiles.Any(name => File.Exists(System.IO.Path.Combine(folder, name)));
        return bringsRuntime ? [System.IO.Path.ChangeExtension(Path, OperatingSystem.IsWindows() ? ".exe" : null)] : [Muxer(), Path];
    }

    // The runtime identifier of .NET, which names the published directories.
    private static string Platform =>
        $"{(OperatingSystem.IsWindows() ? "win" : OperatingSystem.IsMacOS() ? "osx" : "linux")}-{RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant()}";

    // src/GossipCluster.Cli/bin/Release/net11.0/ -> src/GossipCluster.Node/bin/Release/net11.0/
    private static string Mirrored(string here) => here.Replace("GossipCluster.Cli", "GossipCluster.Node", StringComparison.Ordinal);

    // The `dotnet` that runs this program. Another one on the PATH may not have this .NET version.
    private static string Muxer()
    {
        var root = System.IO.Path.GetFullPath(System.IO.Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        var muxer = System.IO.Path.Combine(root, OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet");
        return File.Exists(muxer) ? muxer : "dotnet";
    }
}
