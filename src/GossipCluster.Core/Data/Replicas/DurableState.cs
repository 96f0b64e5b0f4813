using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What is on disk of a replica, in memory: items, clock, hash tree and delta log. A commit changes them together.</summary>
internal sealed class DurableState
{
    public DurableState(ReplicaOptions options)
    {
        Options = options;
        Log = new DeltaLog(Table, options.LogDeltaBytesMax, options.LogEntriesMax);
    }

    public ReplicaOptions Options { get; }

    public ReplicaTable Table { get; } = new();

    public DotSet.Builder Clock { get; } = new();

    public KeyTable Keys { get; set; } = new();

    public MerkleTree HashTree { get; private set; } = new();

    public DeltaLog Log { get; }

    /// <summary>For the slot of each id that has compacted others, the counter of the event of its latest compaction.</summary>
    public Dictionary<int, long> CompactionEvents { get; } = [];

    /// <summary>By bucket type. They stay when the replica is emptied, because the next voters adopt them.</summary>
    public Dictionary<string, Ballot> Ballots { get; } = new(StringComparer.Ordinal);

    /// <summary>It stays when the replica is emptied, because former voters pass on the lists that replaced them.</summary>
    public VoterState Voters { get; set; } = VoterState.None;

    public FeatureList<IDerivedData> Derived { get; set; } = new();

    /// <summary>The approximate memory that the indexes take.</summary>
    public long IndexBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var derived in Derived.All) bytes += derived.Bytes;
            return bytes;
        }
    }

    public ItemTree TreeOf(Key key) => Keys[key];

    /// <inheritdoc cref="Placeholder.OrItems"/>
    public ItemTree ForWholeRead(ItemTree tree, long now) => Placeholder.OrItems(tree, Options.Limits, Table, now);

    /// <summary>Sets the items of a key, and its entries in the indexes.</summary>
    public void Put(Key key, ItemTree tree)
    {
        foreach (var derived in Derived.All) derived.NoteChange(key, tree);
        Keys.Put(key, tree);
    }

    /// <inheritdoc cref="Aliases.HomeOf"/>
    public Key HomeOf(Key name) => name.IsAtomic ? Aliases.HomeOf(name, TreeOf) : name;

    /// <summary>The dots that the log attributes to a key. They are all of its dots only if the log has the whole clock.</summary>
    public DotSet LoggedDotsOf(Key key) => Log.DotsOf(key).Intersect(Clock.ToSet());

    /// <summary>Adds the dots of an entry to the clock, and the entry to the log.</summary>
    public void AddDots(LogEntry entry)
    {
        entry.AddDotsTo(Clock, Table);
        Log.Append(entry);
    }

    public void Clear()
    {
        (Keys, HashTree) = (new KeyTable(), new MerkleTree());
        Clock.Clear();
        Log.Clear();
        foreach (var derived in Derived.All) derived.Clear();
    }
}
