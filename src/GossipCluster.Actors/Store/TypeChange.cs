using System.Collections.Immutable;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Actors.Store;

/// <summary>Creates or changes a bucket type. It touches only the indexes that it names, because its sender may not know all.</summary>
/// <param name="Type">The type with its new properties. Its indexes count only for a new type, or with <see cref="SetsIndexes"/>.</param>
public sealed record TypeChange(BucketType Type)
{
    /// <summary>True if the indexes of <see cref="Type"/> replace the present ones.</summary>
    public bool SetsIndexes { get; init; }

    /// <summary>The indexes to add.</summary>
    public ImmutableArray<string> AddedIndexes { get; init; } = [];

    /// <summary>The indexes to remove.</summary>
    public ImmutableArray<string> RemovedIndexes { get; init; } = [];

    /// <summary>True if an existing type keeps all its other properties.</summary>
    public bool IsOnlyOfIndexes { get; init; }

    /// <summary>True if the change succeeds only when every member has the type with its indexes.</summary>
    internal bool NeedsAllMembers { get; init; }

    /// <summary>A unique index that all members enforce, and that has no duplicates.</summary>
    internal string? ConfirmedIndex { get; init; }

    /// <summary>Returns the type after the change.</summary>
    /// <param name="present">The type before it; null if there is none.</param>
    public BucketType ApplyTo(BucketType? present)
    {
        present ??= Type;
        var before = (SetsIndexes ? Type : present).Properties.Indexes.Names;
        var kept = before.RemoveAll(RemovedIndexes.Contains);
        var indexes = new IndexList([.. kept, .. AddedIndexes.Except(kept, StringComparer.Ordinal)]);
        var type = IsOnlyOfIndexes ? present : Type;
        return type with { Properties = type.Properties with { Indexes = indexes } };
    }
}
