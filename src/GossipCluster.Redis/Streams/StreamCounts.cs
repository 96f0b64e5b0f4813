namespace GossipCluster.Redis.Streams;

/// <summary>Computes <c>entries-read</c>. It is unknown in the same cases as in Redis 7.0.</summary>
/// <param name="Length">The number of entries.</param>
/// <param name="FirstId">That of the first entry; 0-0 if there is none.</param>
/// <param name="LastId">The last id that was given.</param>
/// <param name="Removals">The entries that are gone.</param>
internal sealed record StreamCounts(int Length, StreamId FirstId, StreamId LastId, StreamRemovals Removals)
{
    public long Added => Removals.AddedWith(Length);

    /// <summary>True if an entry after the first one was deleted.</summary>
    private bool HasGap => Removals.DeletedMax != default && Removals.DeletedMax.Number >= FirstId.Number;

    /// <summary>The position of a group that has got its next entry.</summary>
    public GroupPosition Advance(GroupPosition from, StreamId to) =>
        new(to, from.EntriesRead is < long.MaxValue && !HasGapFrom(to) ? from.EntriesRead + 1 : AddedUpTo(to));

    private bool HasGapFrom(StreamId id) => Length > 0 && HasGap && id.Number <= Removals.DeletedMax.Number;

    /// <summary>It is known only at the two ends of the stream.</summary>
    private long? AddedUpTo(StreamId id)
    {
        if (id.Number > LastId.Number) return null;
        if (id == LastId || Length == 0) return Added;
        if (HasGap || id.Number > FirstId.Number) return null;

        return Removals.AddedWith(id == FirstId ? 1 : 0);
    }
}
