using System.Collections.Immutable;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Actors.Metadata;

/// <summary>The bucket types and bucket properties that metadata entries define. Immutable, so that readers never wait.</summary>
internal sealed record Schema
{
    private Schema()
    {
        Stored = BucketType.BuiltIn.ToImmutableSortedDictionary(type => type.Name, type => type, StringComparer.Ordinal);
        Types = Stored;
        All = [.. Types.Values];
    }

    /// <summary>Only the built-in types.</summary>
    public static Schema Initial { get; } = new();

    public ImmutableSortedDictionary<string, BucketType> Types { get; private init; }

    public ImmutableDictionary<(string Type, string Bucket), BucketProperties> Buckets { get; private init; } = [];

    /// <summary>All types, ordered by name.</summary>
    public ImmutableArray<BucketType> All { get; private init; }

    /// <summary>The types as their own entries have them.</summary>
    private ImmutableSortedDictionary<string, BucketType> Stored { get; init; }

    /// <summary>Sorted by name, so that all nodes apply them in the same order.</summary>
    private ImmutableSortedDictionary<string, IndexEntry> IndexEntries { get; init; } =
        ImmutableSortedDictionary.Create<string, IndexEntry>(StringComparer.Ordinal);

    /// <summary>The schema that a table defines.</summary>
    public static Schema Of(MetadataTable table) => table.Entries.Aggregate(Initial, (schema, entry) => schema.With(entry));

    /// <summary>The schema after a change of this entry. The same schema if the entry does not belong to it or cannot be read.</summary>
    public Schema With(MetadataEntry entry)
    {
        if (entry.Name.StartsWith(MetadataName.TypePrefix, StringComparison.Ordinal))
        {
            var name = entry.Name[MetadataName.TypePrefix.Length..];
            if (SchemaValue.ReadType(name, entry.Value.Span) is not { } type) return this;
            return (this with { Stored = Stored.SetItem(name, type) }).Refresh(name);
        }

        if (IndexEntry.Read(entry) is { } index)
            return (this with { IndexEntries = IndexEntries.SetItem(entry.Name, index) }).Refresh(index.Type);

        if (!MetadataName.TryBucketOf(entry.Name, out var typeName, out var bucket)) return this;
        if (!SchemaValue.TryReadBucket(entry.Value.Span, out var properties)) return this;
        var place = (typeName, bucket);
        return this with { Buckets = properties is null ? Buckets.Remove(place) : Buckets.SetItem(place, properties) };
    }

    /// <summary>The entries that give a type exactly these indexes, removals first.</summary>
    public IEnumerable<IndexEntry> EntriesFor(BucketType type, string? confirmed)
    {
        var stored = Stored.GetValueOrDefault(type.Name) ?? type with { Properties = BucketProperties.Standard };
        var before = IndexEntry.Correct(stored, IndexEntries.Values);
        var after = type.Properties.Indexes.Names;

        // An entry that has arrived before its type is no index that the caller wants to remove.
        var removed = Stored.ContainsKey(type.Name) ? before.Except(after, StringComparer.Ordinal) : [];
        foreach (var index in removed) yield return new IndexEntry(type.Name, index, Exists: false);
        foreach (var index in after.Except(before, StringComparer.Ordinal)) yield return new IndexEntry(type.Name, index, Exists: true);
        if (confirmed is not null && after.Contains(confirmed, StringComparer.Ordinal) && !IsConfirmed(type.Name, confirmed))
            yield return new IndexEntry(type.Name, confirmed, Exists: true) { IsConfirmed = true };
    }

    /// <summary>The error for a caller whose change lost against another node's change, made at the same time.</summary>
    public static MetadataError Overtaken(MetadataEntry known)
    {
        if (known.Name.StartsWith(MetadataName.TokenPrefix, StringComparison.Ordinal))
            return new MetadataError.Token($"Node '{known.Author}' changed the token '{known.Name[MetadataName.TokenPrefix.Length..]}' at the same time, and its change wins. Check the tokens and try again.");
        if (MetadataName.TryBucketOf(known.Name, out _, out var bucket))
            return new MetadataError.Schema($"Node '{known.Author}' changed the properties of bucket '{bucket}' at the same time, and its change wins. Check the properties and try again.");
        var name = known.Name[MetadataName.TypePrefix.Length..];
        return SchemaValue.ReadType(name, known.Value.Span) is { } type
            ? new MetadataError.Schema($"Node '{known.Author}' changed the type '{name}' at the same time, and its change wins: data type {type.DataType}, n_val {type.N}. Check its properties and try again.")
            : new MetadataError.Schema($"Node '{known.Author}' changed the type '{name}' at the same time, and its change wins. This node cannot read it: upgrade this node.");
    }

    /// <summary>Why a type cannot be created or changed like this; null if it can.</summary>
    public MetadataError? Refuse(BucketType type)
    {
        if (type.Name.Length is 0 or > 128) return new MetadataError.Schema("The name of a bucket type must have 1 to 128 bytes.");
        if (type.Properties.Quorums.Validate(type.N) is [var error, ..]) return new MetadataError.Schema(error.Sentence);
        if (type.Properties.Priority is < 0 or > Core.Data.Replicas.Replica.PriorityMax) return new MetadataError.Schema($"A priority must be 0 to {Core.Data.Replicas.Replica.PriorityMax}.");
        if (type.Properties.RetryWindow.TotalSeconds is < BucketProperties.RetrySecondsMin or > BucketProperties.RetrySecondsMax)
            return new MetadataError.Schema($"The retry_window must be {BucketProperties.RetrySecondsMin} to {BucketProperties.RetrySecondsMax} seconds.");
        if (ConflictOf(type, type.Properties) is { } conflict) return conflict;
        if (!Types.TryGetValue(type.Name, out var known)) return null;
        if (known.IsAtomic != type.IsAtomic) return new MetadataError.Schema($"Whether '{type.Name}' is atomic cannot change.");
        if (known.DataType != type.DataType) return new MetadataError.Schema($"The data type of '{type.Name}' is {known.DataType} and cannot change.");
        if (known.N != type.N) return new MetadataError.Schema($"The n_val of '{type.Name}' is {known.N} and cannot change.");
        if (known.Properties.TimeToLive is null != type.Properties.TimeToLive is null)
            return new MetadataError.Schema($"Whether '{type.Name}' has the property ttl cannot change. Create another type.");
        return type.Properties.HllPrecision > known.Properties.HllPrecision
            ? new MetadataError.Schema($"The precision of '{type.Name}' is {known.Properties.HllPrecision} and can only be lowered.")
            : null;
    }

    /// <summary>Why a bucket cannot have these properties; null if it can.</summary>
    public MetadataError? Refuse(string type, BucketProperties? properties)
    {
        if (!Types.TryGetValue(type, out var known)) return new MetadataError.Schema($"There is no bucket type '{type}'.");
        if (properties is not null && ConflictOf(known, properties) is { } conflict) return conflict;
        return properties?.Quorums.Validate(known.N) is [var error, ..] ? new MetadataError.Schema(error.Sentence) : null;
    }

    private bool IsConfirmed(string type, string index) =>
        IndexEntries.GetValueOrDefault(new IndexEntry(type, index, Exists: true).Name) is { IsConfirmed: true };

    private Schema Refresh(string name)
    {
        if (!Stored.TryGetValue(name, out var stored)) return this;
        var indexes = new IndexList([.. IndexEntry.Correct(stored, IndexEntries.Values).Take(IndexList.CountMax)]);
        var unconfirmed = new IndexList([.. indexes.Names.Where(index => IndexDefinition.IsUnique(index) && !IsConfirmed(name, index))]);
        var type = stored with { Properties = stored.Properties with { Indexes = indexes }, UnconfirmedIndexes = unconfirmed };
        var types = Types.SetItem(name, type);
        return this with { Types = types, All = [.. types.Values] };
    }

    private static MetadataError.Schema? ConflictOf(BucketType type, BucketProperties properties) =>
        type.ConflictsOf(properties).Select(one => new MetadataError.Schema($"{one.Property} {one.Reason}.")).FirstOrDefault();
}
