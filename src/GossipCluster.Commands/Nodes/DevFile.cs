using System.Text.Json;

namespace GossipCluster.Commands.Nodes;

/// <summary>Settings that <c>gossip dev</c> changes while its nodes run. It is a file, so it also reaches nodes that are paused or start later, and nodes need no endpoint for faults.</summary>
/// <param name="Dashboard">The address of the dashboard that has the buttons for faults.</param>
/// <param name="CutOff">The ports, as in <c>--remote</c>, of the nodes that reach no other node.</param>
public sealed record DevFile(string Dashboard, IReadOnlyList<int> CutOff)
{
    /// <summary>The environment variable with the path of the file.</summary>
    public const string Variable = "GOSSIPCLUSTER_DEV_FILE";

    /// <summary>The regions; empty in a cluster without regions.</summary>
    public IReadOnlyList<DevRegion> Regions { get; init; } = [];

    /// <summary>The round-trip time that is added between regions.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>Returns null if the file is missing or is being written.</summary>
    public static DevFile? Read(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            return JsonSerializer.Deserialize<DevFile>(file);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Whether the nodes with these ports cannot reach each other.</summary>
    public bool IsCut(int port, int other) =>
        CutOff.Contains(port) || CutOff.Contains(other) || Regions.Any(region => region.IsCutOff && region.Separates(port, other));

    /// <summary>How long a frame takes in one direction between the nodes with these ports.</summary>
    public TimeSpan DelayBetween(int port, int other) => Regions.Any(region => region.Separates(port, other)) ? Latency / 2 : TimeSpan.Zero;

    /// <summary>Replaces the file.</summary>
    public void Write(string path) => File.WriteAllText(path, JsonSerializer.Serialize(this));
}

/// <summary>A region of <c>gossip dev</c>.</summary>
/// <param name="Ports">The ports of its nodes, as in <c>--remote</c>.</param>
/// <param name="IsCutOff">Whether its nodes reach only each other.</param>
public sealed record DevRegion(IReadOnlyList<int> Ports, bool IsCutOff)
{
    internal bool Separates(int port, int other) => Ports.Contains(port) != Ports.Contains(other);
}
