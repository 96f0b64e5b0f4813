using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Transfer;

/// <summary>The indexes that an export names, and that the bucket types of this cluster lack.</summary>
internal sealed class FileIndexes
{
    private readonly Dictionary<StoredType, string[]> _missing = [];

    public IEnumerable<string> Notes => _missing.Select(type =>
        $"The bucket type {Excerpt.Quote(type.Key.Name)} lacks indexes that the file names: {string.Join(", ", type.Value)}. "
        + "To declare them, add --create-types.");

    /// <exception cref="InvalidDataException">The type cannot have the indexes of this line beside its own.</exception>
    public static void Check(FileKey key, StoredType type)
    {
        if (key.Indexes is not { } named) return;

        var all = new IndexList([.. named.Union(type.Indexes ?? [], StringComparer.Ordinal)]);
        if (Enum.TryParse<DataType>(type.Datatype, ignoreCase: true, out var datatype) && all.ConflictWith(datatype) is { } conflict)
            throw new InvalidDataException($"indexes {conflict}.");
    }

    public void Add(ImportKey key)
    {
        if (key.Key.Indexes is not { } named) return;

        string[] all = [.. _missing.GetValueOrDefault(key.Type, []), .. named];
        string[] missing = [.. all.Except(key.Type.Indexes ?? [], StringComparer.Ordinal)];
        if (missing.Length > 0) _missing[key.Type] = missing;
    }

    /// <summary>Adds them to those that the types have.</summary>
    public async Task DeclareAsync(GossipClusterClient node, CancellationToken cancel)
    {
        foreach (var (type, missing) in _missing) await node.AddIndexesAsync(type.Name, missing, cancel);
    }
}
