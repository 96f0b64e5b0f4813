using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>Hands off what a fallback holds for primaries, and deletes it once they are known to have it: rule 7 (ring version).</summary>
internal sealed class FallbackData(Replica replica, ReplicaRole role, GroupCommit commit, PairwiseSync sync, ReplicaRules rules)
{
    /// <summary>The most log entries that one search for hints to drop checks. That takes a few milliseconds.</summary>
    public const int SearchEntriesMax = 5000;

    private int _searchFrom;

    // The last state that every primary was known to have. Their later reports may use names of changes that this replica cannot store.
    private (long RingVersion, DotSet Clock)? _delivered;

    /// <summary>Keys whose hints were dropped because there was no room, since the start. A write quorum of primaries had each of them.</summary>
    public long HintsDropped { get; private set; }

    /// <summary>True if the primaries have everything that is on this fallback's disk, even if its deletion is not written yet.</summary>
    public bool IsDelivered => !HasData
        || (_delivered is { } delivered && delivered.RingVersion == Watermarks.RingVersion && delivered.Clock.Equals(replica.Clock));

    private Watermarks Watermarks => role.Watermarks;

    private bool HasData => !role.IsPrimary && !replica.Clock.IsEmpty;

    /// <summary>A former primary keeps its data while it may still be a voter, because its successors rely on its clock.</summary>
    private bool MayDelete => HasData && rules.MayDelete(isVoter: replica.Voters.Disk != 0);

    private bool IsOnAllPrimaries => HasData && Watermarks.KnownToAll() is { } known && known.Dominates(replica.Clock);

    /// <summary>Hinted handoff: a fallback that has data offers it to a primary.</summary>
    public void OfferTo(NodeName primary)
    {
        if (HasData) sync.Offer(primary);
    }

    /// <summary>Empties a fallback if every primary has everything in it.</summary>
    public void TryEmpty()
    {
        if (!IsOnAllPrimaries) return;
        _delivered = (Watermarks.RingVersion, replica.Clock);
        if (MayDelete) commit.TryStageAlone(StageEmptied);
    }

    /// <summary>Makes room in a fallback: drops hints that a write quorum of primaries is known to have, oldest keys first.</summary>
    /// <param name="w">How many primaries must have a key's changes.</param>
    /// <param name="keysMax">The most keys to drop in one step.</param>
    public void TryDropHints(int w, int keysMax) => commit.TryStageAlone(() => StageDropped(w, keysMax));

    /// <summary>Returns some of the keys whose hints may be dropped; none if a change cannot be attributed to a key.</summary>
    /// <remarks>Checks at most <see cref="SearchEntriesMax"/> entries of the log. The next call continues from there.</remarks>
    private HashSet<Key> FindDroppable(int w, int keysMax)
    {
        var keys = new HashSet<Key>();
        if (role.IsPrimary || replica.OwnRecords.CannotAttribute || Watermarks.NamedCount < w) return keys;
        var checkedKeys = new HashSet<Key>();
        var entries = 0;
        foreach (var key in replica.Log.OldestFirst().Select(entry => entry.Key).Skip(_searchFrom))
        {
            if (keys.Count >= keysMax || entries == SearchEntriesMax)
            {
                _searchFrom = keys.Count > 0 ? 0 : _searchFrom + entries;
                return keys;
            }

            entries++;
            if (checkedKeys.Add(key) && replica.OwnRecords.DotsOfKey(key) is { IsEmpty: false } dots && IsOnQuorum(dots, w))
                keys.Add(key);
        }

        _searchFrom = 0;
        return keys;
    }

    private bool IsOnQuorum(DotSet dots, int w) => Watermarks.CountHaving(dots, role.LocalPrimaries) >= w;

    private void StageEmptied()
    {
        // Check again, because more data may have arrived before the replica became idle.
        if (!MayDelete || !IsOnAllPrimaries) return;
        role.NoteDrop();
        replica.OwnRecords.StageEmptied();
    }

    private void StageDropped(int w, int keysMax)
    {
        if (!MayDelete) return;
        if (replica.OwnRecords.CannotAttribute && IsOnQuorum(replica.Clock, w))
        {
            // It is no longer known which key each change belongs to, so either all keys or none can be dropped.
            HintsDropped += replica.KeyCount;
            role.NoteDrop();
            replica.OwnRecords.StageEmptied();
            return;
        }

        var keys = FindDroppable(w, keysMax);
        if (keys.Count == 0 || !replica.OwnRecords.TryStageHintsDropped(keys)) return;
        HintsDropped += keys.Count;
        role.NoteDrop();
    }
}
