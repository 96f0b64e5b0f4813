using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What is on disk of a replica, in memory: items, clock, hash tree and delta log. A commit changes them together.</summary>
public sealed class DurableState
{
    internal DurableState(ReplicaOptions options)
    {
        Options = options;
        Log = new DeltaLog(Table, options.LogDeltaBytesMax, options.LogEntriesMax);
        Cold = new ColdRows(Table, options.RowFile, options.ColdRules, options.LargeKeyBytes);
        Keys = new KeyTable(Cold);
    }

    /// <summary>The options of the replica.</summary>
    public ReplicaOptions Options { get; }

    /// <summary>The replica ids of the slots.</summary>
    public ReplicaTable Table { get; } = new();

    /// <summary>The dots of all durable changes.</summary>
    public DotSet.Builder Clock { get; } = new();

    /// <summary>The items of each key.</summary>
    public KeyTable Keys { get; internal set; }

    /// <summary>Reads the items of cold keys.</summary>
    public ColdRows Cold { get; }

    /// <summary>The hashes of the keys in memory. A row has its own checksum, and a renaming would change its hash.</summary>
    internal MerkleTree HashTree { get; private set; } = new();

    internal DeltaLog Log { get; }

    /// <summary>For the slot of each id that has compacted others, the counter of the event of its latest compaction.</summary>
    internal Dictionary<int, long> CompactionEvents { get; } = [];

    /// <summary>By bucket type. They stay when the replica is emptied, because the next voters adopt them.</summary>
    internal Dictionary<string, Ballot> Ballots { get; } = new(StringComparer.Ordinal);

    /// <summary>It stays when the replica is emptied, because former voters pass on the lists that replaced them.</summary>
    internal VoterState Voters { get; set; } = VoterState.None;

    /// <summary>What features compute from the keys.</summary>
    public FeatureList<IDerivedData> Derived { get; set; } = new();

    /// <summary>The approximate memory that the indexes take.</summary>
    internal long IndexBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var derived in Derived.All) bytes += derived.Bytes;
            return bytes;
        }
    }

    /// <summary>The items of a key; empty if there is no such key. See <see cref="KeyEntry.Value"/> for a cold key.</summary>
    public ItemTree TreeOf(Key key) => Keys[key];

    /// <inheritdoc cref="KeyTable.EntryOf"/>
    public KeyEntry EntryOf(Key key) => Keys.EntryOf(key);

    /// <inheritdoc cref="KeyEntry.InMemory"/>
    public ItemTree InMemory(Key key) => EntryOf(key).InMemory;

    /// <summary>True if <see cref="TreeOf"/> would not wait for the disk.</summary>
    public bool IsReady(Key key) => Keys.ColdCount == 0 || Cold.IsReady(EntryOf(key));

    /// <summary>The items that a key has at the start of the call; null if it is cold and the disk has failed.</summary>
    public Sliced<ItemTree?> Load(Key key, Slicer slicer) => Cold.Load(EntryOf(key), slicer);

    /// <summary>Calls an action once a key <see cref="IsReady"/>, perhaps at once. It gets false if the disk has failed.</summary>
    internal void WhenReady(Key key, Action<bool> then)
    {
        if (IsReady(key)) then(true);
        else Cold.WhenLoaded(EntryOf(key), () => then(IsReady(key)));
    }

    /// <inheritdoc cref="Placeholder.OrItems"/>
    internal ItemTree ForWholeRead(ItemTree tree, long now) => Placeholder.OrItems(tree, Options.Limits, Table, now);

    /// <summary>Sets the items of a key, and its entries in the indexes.</summary>
    internal void Put(Key key, ItemTree tree)
    {
        foreach (var derived in Derived.All) derived.NoteChange(key, tree);
        Keys.Put(key, tree);
    }

    /// <summary>Brings a key that is about to change into memory, if it is cold.</summary>
    /// <param name="key">The key.</param>
    /// <param name="items">The items in its row. They are empty if the row is lost, and its index entries are then unknown too.</param>
    internal void Thaw(Key key, ItemTree items)
    {
        if (Keys.ColdCount == 0 || EntryOf(key).Stub is not { } stub) return;

        Cold.Cache.Remove(stub.Row);
        Keys.Put(key, items);
        HashTree.Add(key.Hash, StateHash.Of(key, items, Table));
        foreach (var derived in items.IsEmpty ? Derived.All : []) derived.Clear();
    }

    /// <inheritdoc cref="Aliases.HomeOf"/>
    public Key HomeOf(Key name) => name.IsAtomic ? Aliases.HomeOf(name, InMemory) : name;

    /// <summary>The dots that the log attributes to a key. They are all of its dots only if the log has the whole clock.</summary>
    internal DotSet LoggedDotsOf(Key key) => Log.DotsOf(key).Intersect(Clock.ToSet());

    /// <summary>Adds the dots of an entry to the clock, and the entry to the log.</summary>
    internal void AddDots(LogEntry entry)
    {
        entry.AddDotsTo(Clock, Table);
        Log.Append(entry);
    }

    internal void Clear()
    {
        (Keys, HashTree) = (new KeyTable(Cold), new MerkleTree());
        Clock.Clear();
        Log.Clear();
        foreach (var derived in Derived.All) derived.Clear();
    }
}
