using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Cli.Transfer;

/// <summary>The indexes that an export names, and that the bucket types of this cluster lack.</summary>
internal sealed class FileIndexes
{
    private readonly Dictionary<StoredType, string[]> _missing = [];
    private readonly HashSet<(string Type, string Index)> _present = [];

    public IEnumerable<string> Notes => _missing.Select(type =>
        $"The bucket type {Excerpt.Quote(type.Key.Name)} lacks indexes that the file names: {string.Join(", ", type.Value)}. "
        + "To declare them, add --create-types.");

    /// <exception cref="InvalidDataException">The type cannot have the indexes of this line beside its own.</exception>
    public static void Check(FileKey key, StoredType type)
    {
        if (key.Indexes is not { } named) return;

        // The check asks the data type whether it has members.
        Core.Modules.Catalog.Register(new Documents.DocumentsModule());
        var all = new IndexList([.. named.Union(type.Indexes ?? [], StringComparer.Ordinal)]);
        if (Enum.TryParse<DataType>(type.Datatype, ignoreCase: true, out var datatype) && all.ConflictWith(datatype) is { } conflict)
            throw new InvalidDataException($"indexes {conflict}.");
    }

    /// <summary>The indexes that the bucket types of the file have, and perhaps those that the import declares.</summary>
    public IEnumerable<(string Type, string Index)> All(bool withMissing) =>
        withMissing ? _present.Union(_missing.SelectMany(type => type.Value, (type, index) => (type.Key.Name, index))) : _present;

    public void Add(ImportKey key)
    {
        foreach (var index in key.Type.Indexes ?? []) _present.Add((key.Type.Name, index));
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
