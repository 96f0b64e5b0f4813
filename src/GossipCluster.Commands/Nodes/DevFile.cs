using System.Text.Json;

namespace GossipCluster.Commands.Nodes;

/// <summary>Settings that <c>gossip dev</c> changes while its nodes run. It is a file, so it also reaches nodes that are paused or start later, and nodes need no endpoint for faults.</summary>
/// <param name="Dashboard">The address of the dashboard that has the buttons for faults.</param>
/// <param name="CutOff">The ports, as in <c>--remote</c>, of the nodes that reach no other node.</param>
public sealed record DevFile(string Dashboard, IReadOnlyList<int> CutOff)
{
    /// <summary>The environment variable with the path of the file.</summary>
    public const string Variable = "GOSSIPCLUSTER_DEV_FILE";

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

    /// <summary>Replaces the file.</summary>
    public void Write(string path) => File.WriteAllText(path, JsonSerializer.Serialize(this));
}
