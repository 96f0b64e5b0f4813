using System.Collections.Immutable;
using System.Text.Json;
using GossipCluster.Actors.Store;

namespace GossipCluster.Node.Http.Schema;

/// <summary>What the properties in a request say about indexes.</summary>
internal sealed class IndexProperties
{
    public const string All = "indexes", Added = "add_indexes", Removed = "remove_indexes";

    private readonly Dictionary<string, ImmutableArray<string>> _given = new(StringComparer.Ordinal);

    /// <summary>True if the request also has other properties.</summary>
    public bool HasOthers { get; set; }

    public static bool Has(string property) => property is All or Added or Removed;

    /// <summary>Takes one of the three properties. Returns an error, or null.</summary>
    public string? Take(string property, JsonElement value)
    {
        if (value.ValueKind != JsonValueKind.Array || value.EnumerateArray().Any(name => name.ValueKind != JsonValueKind.String))
            return """must be an array of strings, such as ["/customer"]""";

        _given[property] = [.. value.EnumerateArray().Select(name => name.GetString()!)];
        var both = NamesOf(Added).Intersect(NamesOf(Removed), StringComparer.Ordinal).FirstOrDefault();
        return both is null ? null : $"cannot both add and remove '{both}'";
    }

    public ImmutableArray<string> NamesOf(string property) => _given.GetValueOrDefault(property, []);

    public TypeChange ChangeOf(BucketType type) => new(type)
    {
        SetsIndexes = _given.ContainsKey(All),
        AddedIndexes = NamesOf(Added),
        RemovedIndexes = NamesOf(Removed),
        IsOnlyOfIndexes = !HasOthers,
    };
}
