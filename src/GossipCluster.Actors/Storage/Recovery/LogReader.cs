using System.Collections.Immutable;
using GossipCluster.Actors.Storage.Format;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Storage.Recovery;

/// <summary>Takes the events of the log one by one, skips duplicates and detects missing events.</summary>
/// <remarks>
/// Each event holds the position of the one before it, so a missing row is detected. When the outcome of a write was unknown, the same event was written again at the
/// next position. Both copies have the same incarnation and number.
/// </remarks>
internal sealed class LogReader(SnapshotCatalogue catalogue)
{
    private readonly ImmutableDictionary<string, ReadOnlyMemory<byte>>.Builder _facts = catalogue.Facts.ToBuilder();
    private (ulong Incarnation, long Number) _last;

    /// <summary>The position of the last event taken.</summary>
    public long Position { get; private set; } = catalogue.NeededFrom - 1;

    /// <summary>How many duplicates were skipped.</summary>
    public int DuplicateCount { get; private set; }

    public ImmutableDictionary<string, ReadOnlyMemory<byte>> Facts => _facts.ToImmutable();

    /// <summary>Takes an event: passes its batches on and keeps its facts.</summary>
    /// <exception cref="StorageDamagedException">It is damaged, or an event before it is missing.</exception>
    public void Take(long position, byte[] bytes, Action<ReplicaAddress, ReadOnlyMemory<byte>> batches)
    {
        if (!CommitLogEventReader.TryOpen(bytes, out var reader, out var error)) throw new StorageDamagedException($"The event at position {position} of the log is damaged: {error}");
        var isDuplicate = (reader.Incarnation, reader.Number) == _last;
        if (!isDuplicate && reader.Previous > Position)
        {
            throw new StorageDamagedException($"Events of the log are missing: position {position} follows {reader.Previous}, but the last event found is at {Position}.");
        }

        (_last, Position) = ((reader.Incarnation, reader.Number), position);
        if (isDuplicate)
        {
            DuplicateCount++;
            return;
        }

        while (reader.TryRead(out var kind, out var replica, out var name, out var content))
        {
            if (kind == CommitLogEntryKind.Batch) batches(replica, content);
            else if (position <= catalogue.Position) continue;
            else if (content.IsEmpty) _facts.Remove(name);
            else _facts[name] = content.ToArray();
        }

        if (reader.Failed) throw new StorageDamagedException($"The event at position {position} of the log is damaged: {reader.Error}");
    }

    /// <summary>Checks where the log ends.</summary>
    /// <exception cref="StorageDamagedException">It is shorter than it was at the last snapshot.</exception>
    public void CheckEnd(long end)
    {
        if (end < catalogue.Position) throw new StorageDamagedException($"The log ends at position {end}, but it reached {catalogue.Position} when the last snapshot was made: it was lost, or it is an older copy.");
    }
}
