using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>The indexes that an export names, and that the bucket types of this cluster lack.</summary>
internal sealed class FileIndexes
{
    private readonly Dictionary<StoredType, string[]> _missing = [];

    public IEnumerable<string> Notes => _missing.Select(type =>
        $"The bucket type {FileKey.Quote(type.Key.Name)} lacks indexes that the file names: {string.Join(", ", type.Value)}. "
        + "To declare them, add --create-types.");

    public void Add(ImportKey key)
    {
        if (key.Key.Indexes is not { } named) return;

        string[] missing = [.. named.Except(key.Type.Indexes ?? [], StringComparer.Ordinal)];
        if (missing.Length > 0) _missing[key.Type] = missing;
    }

    /// <summary>Adds them to those that the types have.</summary>
    public async Task DeclareAsync(GossipClusterClient node, CancellationToken cancel)
    {
        foreach (var (type, missing) in _missing)
        {
            string[] indexes = [.. type.Indexes ?? [], .. missing];
            var body = JsonSerializer.Serialize(new { props = new { indexes } });
            await node.JsonAsync(HttpMethod.Put, $"/types/{Uri.EscapeDataString(type.Name)}/props", body, cancel);
        }
    }
}
