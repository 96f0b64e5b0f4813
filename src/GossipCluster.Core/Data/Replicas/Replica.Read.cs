using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Access for quorum reads. Only durable state is read: rule 5 (durable before sent).</summary>
public sealed partial class Replica
{
    /// <summary>
    /// Returns the current durable state of a key, to be read later on the thread that owns the replica. O(1), because trees are immutable.
    /// </summary>
    public KeySnapshot SnapshotOf(Key key) => new(this, key, _trees.GetValueOrDefault(key), Clock);

    /// <summary>
    /// The answer to a digest read: the hash of the key's live items, or 0 if the key does not exist. Two replicas have equal digests if neither
    /// lacks anything of the key, even if their clocks differ. In a busy partition, clocks nearly always differ. O(n) in the items of the key.
    /// </summary>
    public UInt128 DigestOf(Key key) => StateHash.Of(key, _trees.GetValueOrDefault(key), _table);

    /// <summary>The state of a key for somebody who only wants its value. It cannot be joined with others.</summary>
    public Record ValueStateOf(Key key)
    {
        var states = new KeyStates.Builder(_table, Clock, DotSet.Empty);
        states.Add(key, ReportedTreeOf(key), DotSet.Empty);
        return states.Build();
    }

    /// <summary>The items that count now. Notes about removes can name dots by names that only replicas know, so they are applied here.</summary>
    internal ItemTree VisibleOf(ItemTree tree)
    {
        if (KeyNotes.Of(tree, _table, Now()) is not { } notes) return tree;
        var edits = new List<ItemEdit>();
        foreach (ref readonly var item in tree)
        {
            if (ItemPath.IsAboutRemoves(item.Path) || (ItemPath.IsOfValue(item.Path) && notes.Has(item))) edits.Add(ItemEdit.Drop(item));
        }

        return _editor.Apply(tree, CollectionsMarshal.AsSpan(edits));
    }

    /// <summary>The state of one key at one moment.</summary>
    public readonly struct KeySnapshot
    {
        private readonly Replica _replica;
        private readonly ItemTree _tree;

        internal KeySnapshot(Replica replica, Key key, ItemTree tree, DotSet clock) => (_replica, Key, _tree, Clock) = (replica, key, tree, clock);

        /// <summary>The key.</summary>
        public Key Key { get; }

        /// <summary>All dots that were durable at that moment.</summary>
        public DotSet Clock { get; }

        /// <summary>True if the key existed.</summary>
        public bool Exists => ValueReader.Exists(_tree, _replica._table, _replica.Now());

        /// <summary>See <see cref="KeyReader.IsInDoubt"/>.</summary>
        internal bool IsInDoubt => KeyNotes.Of(_tree, _replica._table, _replica.Now())?.MayHideMore(Clock) == true;

        /// <summary>The digest of the state, see <see cref="DigestOf"/>.</summary>
        public UInt128 Digest => Known?.Digest ?? StateHash.Of(Key, _tree, _replica._table);

        /// <summary>The state, see <see cref="StateOf"/>.</summary>
        public Record State
        {
            get
            {
                var states = new KeyStates.Builder(_replica._table, Clock, DotSet.Empty);
                states.Add(Key, _tree, DotSet.Empty);
                return states.Build();
            }
        }

        /// <summary>The value; null if the key did not exist.</summary>
        public DataValue? Value => Known?.Value ?? ValueReader.Read(_tree, _replica._table, _replica.Now());

        /// <summary>When the key expires; null if it does not, or if it does not exist.</summary>
        public DateTimeOffset? ExpiresAt => ValueReader.TimeOfEnd(_tree, _replica._table, Known?.At ?? _replica.Now());

        /// <summary>The size of the state in bytes.</summary>
        internal int ByteCount => _tree.ByteCount;

        private ScanResult? Known { get; init; }

        /// <summary>Computes the digest, and the value if wanted, in steps. Each step returns null; the last one returns this state with the results.</summary>
        internal IEnumerable<KeySnapshot?> Scan(int stepBytes, bool withValue)
        {
            // The notes must be read now, because a later compaction of ids would change their names.
            var now = _replica.Now();
            return Scan(stepBytes, withValue, KeyNotes.Of(_tree, _replica._table, now), now);
        }

        private IEnumerable<KeySnapshot?> Scan(int stepBytes, bool withValue, KeyNotes? notes, long now)
        {
            var (digest, bytes, root) = (UInt128.Zero, 0, _tree.RootByte);
            ValueBuilder? value = null;
            foreach (var slice in _tree.Slices(stepBytes))
            {
                digest = unchecked(digest + StateHash.Of(Key, slice, _replica._table));
                foreach (ref readonly var item in withValue ? slice : default)
                {
                    if (item.Path[0] == root && ItemPath.IsOfValue(item.Path)) ValueReader.Take(item, _replica._table, notes, ref value);
                }

                if ((bytes += slice.ByteCount) < stepBytes) continue;
                bytes = 0;
                yield return null;
            }

            yield return this with { Known = new ScanResult(digest, ValueReader.ValueOf(value), now) };
        }

        private sealed record ScanResult(UInt128 Digest, DataValue? Value, long At);
    }
}
