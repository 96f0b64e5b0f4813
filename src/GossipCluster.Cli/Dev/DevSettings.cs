using System.Globalization;
using GossipCluster.Cli.Palettes;

namespace GossipCluster.Cli.Dev;

/// <summary>The options of <c>gossip dev</c>.</summary>
internal sealed record DevSettings(int NodeCount, int HttpPort, int RemotePort, string DataFolder, bool Fresh, TimeSpan ReadyTimeout, OutputFormat Output, int? RedisPort = null)
{
    public const int NodeCountMax = 9;

    // Nodes count each other as unreachable after a few heartbeats without an answer.
    private static readonly TimeSpan LatencyMax = TimeSpan.FromMilliseconds(500);

    /// <summary>A directory in the user's application data. It does not depend on the working directory, and cleaning the source tree does not delete it.</summary>
    public static string DataFolderDefault
    {
        get
        {
            var user = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
            return user.Length > 0 ? Path.Combine(user, "gossip-cluster", "dev") : Path.GetFullPath(".gossip-dev");
        }
    }

    /// <summary>The port of the dashboard; 0 for any. If null, it is the port below the first node's, or any if that is in use.</summary>
    public int? DashboardPort { get; init; }

    /// <summary>The names of the regions; empty for a cluster without regions.</summary>
    public IReadOnlyList<string> Regions { get; init; } = [];

    /// <summary>The round-trip time between regions.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>The path of the <see cref="Commands.Nodes.DevFile"/>.</summary>
    public string DevFilePath => Path.Combine(DataFolder, "gossip-dev.json");

    public IEnumerable<string> NodeNames => Enumerable.Range(1, NodeCount).Select(NameOf);

    /// <summary>The region of a node, by its index. The first nodes are in the first region.</summary>
    public string? RegionOf(int index) => Regions.Count == 0 ? null : Regions[index * Regions.Count / NodeCount];

    /// <summary>Validates the options. Returns one message for each error.</summary>
    public IEnumerable<string> Problems()
    {
        if (NodeCount is < 1 or > NodeCountMax) yield return $"--nodes must be 1 to {NodeCountMax}, not {NodeCount}.";
        if (File.Exists(DataFolder)) yield return $"--data must be a directory, but {DataFolder} is a file.";
        if (NodeCount is < 1 or > NodeCountMax) yield break;
        if (Regions.Count > NodeCount) yield return $"--nodes must be at least {Regions.Count}: one for each region.";
        if (Regions.Contains(string.Empty, StringComparer.Ordinal) || Regions.Distinct(StringComparer.Ordinal).Count() < Regions.Count)
            yield return "--regions must be different names with commas between them, such as eu,us.";
        if (Latency > TimeSpan.Zero && Regions.Count < 2) yield return "--latency needs at least two --regions.";
        if (Latency > LatencyMax) yield return $"--latency must be at most {LatencyMax.TotalMilliseconds}ms.";
        if (HttpPort < 1 || HttpPort > 65_536 - NodeCount)
            yield return $"--port {HttpPort} is out of range: {NodeCount} consecutive ports between 1 and 65535 are needed.";
        if (RemotePort < 1 || RemotePort > 65_536 - NodeCount)
            yield return $"--remote-port {RemotePort} is out of range: {NodeCount} consecutive ports between 1 and 65535 are needed.";
        if (RedisPort < 1 || RedisPort > 65_536 - NodeCount)
            yield return $"--redis-port {RedisPort} is out of range: {NodeCount} consecutive ports between 1 and 65535 are needed.";
        if (HttpPort < RemotePort + NodeCount && RemotePort < HttpPort + NodeCount) yield return "The port ranges of --port and --remote-port overlap. Each range has one port for each node.";
        if (DashboardPort is < 0 or > 65_535) yield return $"--dashboard-port must be 0 to 65535, not {DashboardPort}.";
        if (new[] { HttpPort, RemotePort, RedisPort }.Any(first => DashboardPort >= first && DashboardPort < first + NodeCount))
            yield return $"--dashboard-port {DashboardPort} is a port of a node. Each node has one port of each range.";
    }

    /// <summary>Nodes that have data in the directory but would not be started. The cluster would then treat them as down.</summary>
    public IReadOnlyList<string> LeftOut() => Fresh
        ? []
        : [.. Enumerable.Range(NodeCount + 1, NodeCountMax).Select(NameOf).Where(name => Directory.Exists(Path.Combine(DataFolder, name)))];

    private static string NameOf(int number) => "n" + number.ToString(CultureInfo.InvariantCulture);
}
