using System.Globalization;

namespace GossipCluster.Cli.Processes;

/// <summary>The settings with which a node process is started.</summary>
/// <param name="Name">The node's name in the ring.</param>
/// <param name="HttpPort">The port for clients.</param>
/// <param name="RemotePort">The port for other nodes.</param>
/// <param name="Seeds">Addresses (host:port) of nodes through which it joins the cluster.</param>
/// <param name="DataFolder">The data directory. The node creates it if it does not exist.</param>
internal sealed record NodeSettings(string Name, int HttpPort, int RemotePort, IReadOnlyList<string> Seeds, string DataFolder)
{
    /// <summary>More command-line arguments for the node.</summary>
    public IReadOnlyList<string> Extra { get; init; } = [];

    /// <summary>Variables that are added to the inherited environment.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>A command, such as <c>ip netns exec NAME</c>, that replaces itself with the node's program. Empty to start the node directly.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>The IP address on which the node listens.</summary>
    public string Host { get; init; } = "127.0.0.1";

    /// <summary>Whether the node serves HTTP on both loopback addresses, 127.0.0.1 and ::1, as far as the machine has them.</summary>
    public bool IsOnLocalhost { get; init; }

    /// <summary>The port for Redis clients; null for none.</summary>
    public int? RedisPort { get; init; }

    public string Http => $"http://{Host}:{HttpPort.ToString(CultureInfo.InvariantCulture)}";

    public string Remote => $"{Host}:{RemotePort.ToString(CultureInfo.InvariantCulture)}";

    /// <summary>The command-line arguments. With --parent the node stops when this process ends, even after kill -9.</summary>
    public IReadOnlyList<string> Arguments =>
    [
        "--name", Name,
        "--http", IsOnLocalhost ? new UriBuilder(Http) { Host = "localhost" }.Uri.GetLeftPart(UriPartial.Authority) : Http,
        "--remote", Remote,
        "--seeds", string.Join(',', Seeds),
        "--data", DataFolder,
        "--parent", System.Environment.ProcessId.ToString(CultureInfo.InvariantCulture),
        .. Extra.Contains("--profile", StringComparer.Ordinal) ? Array.Empty<string>() : ["--profile", "local"],
        .. RedisPort is { } port ? ["--redis", $"{Host}:{port.ToString(CultureInfo.InvariantCulture)}"] : Array.Empty<string>(),
        .. Extra,
    ];
}
