using System.Text.Json;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>The members of an export that describe the bucket type and the bucket. In CSV, they are columns with JSON in them.</summary>
internal static class SchemaMembers
{
    public const string Atomic = "atomic";
    public const string Indexes = "indexes";
    public const string Props = "props";
    public const string BucketProps = "bucket_props";

    public static IReadOnlyList<string> Names { get; } = [Atomic, Indexes, Props, BucketProps];

    /// <summary>The JSON of a member; null if this key has none.</summary>
    public static string? JsonOf(FileKey key, string name) => name switch
    {
        Atomic when key.IsAtomic => "true",
        Indexes when key.Indexes is not null => JsonSerializer.Serialize(key.Indexes),
        Props when !key.Props.IsEmpty => key.Props.ToJson(),
        BucketProps when !key.BucketProps.IsEmpty => key.BucketProps.ToJson(),
        _ => null,
    };

    /// <summary>Adds a member to a key.</summary>
    /// <exception cref="InvalidDataException">The member has the wrong form.</exception>
    public static FileKey Read(FileKey key, string name, JsonElement json) => name switch
    {
        _ when json.ValueKind == JsonValueKind.Null => key,
        Atomic => key with { IsAtomic = JsonValues.Flag(json, name) },
        Indexes => key with { Indexes = [.. JsonValues.Items(json, name).Select(index => JsonValues.Text(index, "An index"))] },
        Props => key with { Props = PropertySet.OfFile(json, name) },
        BucketProps => key with { BucketProps = PropertySet.OfFile(json, name) },
        _ => throw new ArgumentOutOfRangeException(nameof(name)),
    };
}
