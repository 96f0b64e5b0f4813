using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Indexes;
using GossipCluster.Node.Http.Schema;

namespace GossipCluster.Node.Embedding;

/// <summary>A valid <see cref="BucketTypeDeclaration"/>.</summary>
/// <param name="Type">The type to create.</param>
/// <param name="Given">The properties that the application has set. The others are left to operators.</param>
internal sealed record DeclaredType(BucketType Type, IReadOnlyList<string> Given)
{
    public string Name => Type.Name;

    /// <summary>Returns the valid declarations, and adds one message for each error.</summary>
    public static IReadOnlyList<DeclaredType> ReadAll(IEnumerable<BucketTypeDeclaration> declarations, List<string> errors)
    {
        List<DeclaredType> all = [];
        foreach (var declaration in declarations)
        {
            if (Read(declaration, errors) is not { } declared) continue;
            var earlier = all.Find(other => other.Name == declared.Name);
            if (earlier is null) all.Add(declared);
            else if (earlier.Type != declared.Type) errors.Add($"BucketTypes has two different types with the name '{declared.Name}'.");
        }

        return all;
    }

    /// <summary>Whether the application can use this type, although its other properties may differ.</summary>
    public bool Fits(BucketType existing) => existing.DataType == Type.DataType && existing.IsAtomic == Type.IsAtomic;

    /// <summary>The cluster's type with the declared indexes added; null if it has them all, or does not fit.</summary>
    public BucketType? WithIndexes(BucketType existing)
    {
        var all = new IndexList([.. existing.Properties.Indexes.Names.Union(Type.Properties.Indexes.Names, StringComparer.Ordinal)]);
        if (all == existing.Properties.Indexes || !Fits(existing)) return null;
        return existing with { Properties = existing.Properties with { Indexes = all } };
    }

    /// <summary>How the cluster's type differs from this one, as a list for people; empty if it does not.</summary>
    public string DifferencesFrom(ISchema schema, BucketType existing)
    {
        var wanted = SchemaEndpoints.Describe(schema, Type, bucket: string.Empty);
        var found = SchemaEndpoints.Describe(schema, existing, bucket: string.Empty);
        return string.Join(", ", Given.Union(["atomic"], StringComparer.Ordinal)
            .Where(property => property != "indexes" && !JsonNode.DeepEquals(wanted[property], found[property]))
            .Select(property => $"{NameOf(property)} is {TextOf(found, property)} and not {TextOf(wanted, property)}"));
    }

    private static DeclaredType? Read(BucketTypeDeclaration declaration, List<string> errors)
    {
        var subject = $"The type '{declaration.Name}' in BucketTypes";
        if (!Key.TryCreate(declaration.Name, "b", "k", out _, out var badName))
        {
            errors.Add($"{subject}: {badName}");
            return null;
        }

        if (declaration.TimeToLive is { Ticks: <= 0 } time && time != Timeout.InfiniteTimeSpan)
        {
            errors.Add($"{subject}: TimeToLive must be more than zero.");
            return null;
        }

        var properties = declaration.ToJson();
        var body = Encoding.UTF8.GetBytes(new JsonObject { ["props"] = properties }.ToJsonString());
        var reasons = PropertiesReader.ReadNew(body, declaration.Name, out var type);
        if (reasons is null) return new DeclaredType(type, [.. properties.Select(property => property.Key)]);

        var causes = reasons.Select(reason => $"{NameOf(reason.Key)} {InWords(reason.Value)}").DefaultIfEmpty("Properties is not valid");
        errors.Add($"{subject}: {string.Join("; ", causes)}.");
        return null;
    }

    private static string NameOf(string property) => property switch
    {
        "datatype" => nameof(BucketTypeDeclaration.DataType),
        "ttl" => nameof(BucketTypeDeclaration.TimeToLive),
        "atomic" => nameof(BucketTypeDeclaration.IsAtomic),
        "indexes" => nameof(BucketTypeDeclaration.Indexes),
        _ => property,
    };

    private static string InWords(string reason) => reason switch
    {
        "not_integer" => "must be an integer of 32 bits",
        "not_boolean" => "must be true or false",
        _ => reason.Replace("the property ttl", nameof(BucketTypeDeclaration.TimeToLive), StringComparison.Ordinal),
    };

    private static string TextOf(JsonObject properties, string property) => (property, properties[property]?.ToString()) switch
    {
        ("atomic", null) => "false",
        ("ttl", "0") => "infinite",
        ("ttl", { } seconds) => $"{seconds} s",
        (_, var text) => text ?? "unset",
    };
}
