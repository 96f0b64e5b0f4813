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

    /// <summary>True if a key is so large that it is read in slices.</summary>
    internal bool IsLarge(Key key) => _trees.GetValueOrDefault(key).ByteCount >= _options.LargeKeyBytes;

    /// <summary>The state of a key for somebody who only wants its value. It cannot be joined with others.</summary>
    public Record ValueStateOf(Key key)
    {
        var states = new KeyStates.Builder(_table, Clock, DotSet.Empty);
        states.Add(key, ReportedTreeOf(key), DotSet.Empty);
        return states.Build();
    }

    /// <summary>The items that count now. Notes about removes can name dots by names that only replicas know, so they are applied here.</summary>
    private ItemTree VisibleOf(ItemTree tree, ReplicaTable names, long now)
    {
        if (KeyNotes.Of(tree, names, now) is not { } notes) return tree;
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
        public UInt128 Digest => CompletedScan?.Digest ?? StateHash.Of(Key, _tree, _replica._table);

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
        public DataValue? Value => CompletedScan is { Value: { } value } scan && scan.IsValidAt(_replica.Now()) ? value : ValueReader.Read(_tree, _replica._table, _replica.Now());

        /// <summary>When the key expires; null if it does not, or if it does not exist.</summary>
        public DateTimeOffset? ExpiresAt => ValueReader.TimeOfEnd(_tree, _replica._table, _replica.Now());

        /// <summary>The size of the state in bytes.</summary>
        internal int ByteCount => _tree.ByteCount;

        private KeyScan? CompletedScan { get; init; }

        /// <summary>Computes the digest, and the value if wanted, in slices. Then passes on this state with the results.</summary>
        internal IEnumerable<Pause> Scan(bool withValue, Action<KeySnapshot> then)
        {
            var (slicer, scanned) = (_replica.NewSlicer(), this with { CompletedScan = new KeyScan(Key, _tree, _replica._table, _replica.Now()) });
            return Run();

            IEnumerable<Pause> Run()
            {
                foreach (var pause in scanned.CompletedScan!.Run(slicer, withValue)) yield return pause;
                then(scanned);
            }
        }

        /// <summary>Encodes the <see cref="State"/> in slices.</summary>
        internal IEnumerable<Pause> Encode(Slicer slicer, Action<Record> then)
        {
            var states = new KeyStates.Builder(_replica._table, Clock, DotSet.Empty);
            foreach (var pause in states.Add(Key, _tree, slicer)) yield return pause;
            then(states.Build());
        }
    }
}
