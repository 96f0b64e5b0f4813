using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>The keys of one bucket in one replica, as they were when this was opened. Dispose it after the scan.</summary>
/// <remarks>
/// It keeps the old items of each key that changes, so writes need not wait. The replica's indexes stay useful: a key that matched at
/// the moment either still has its entries, or is among the <see cref="ChangedKeys"/>.
/// </remarks>
internal sealed class Moment : IDisposable
{
    private const long KeptBytesMax = 64 << 20;

    private readonly Dictionary<Key, ItemTree> _before = [];
    private readonly OpenMoments _all;

    public Moment(DurableState durable, Key bucket, IndexRules rules)
    {
        Durable = durable;
        Bucket = bucket;
        Rules = rules;
        _all = OpenMoments.Of(durable);
        _all.Moments.Add(this);
    }

    public DurableState Durable { get; }

    public IndexRules Rules { get; }

    /// <summary>Any key of the bucket.</summary>
    public Key Bucket { get; }

    /// <summary>True if it no longer knows the moment, because the replica was rewritten or too much has changed.</summary>
    public bool IsLost { get; private set; }

    public IEnumerable<Key> ChangedKeys => _before.Keys;

    private long KeptBytes { get; set; }

    public bool Has(Key key) => key.Flat.StartsWith(Bucket.BucketPrefix) && !key.IsHidden;

    public KeyEntry EntryOf(Key key) => _before.Count > 0 && _before.TryGetValue(key, out var old) ? new(key, old) : Durable.EntryOf(key);

    /// <summary>The keys that the bucket had between two positions of a <see cref="KeyTable.Walk"/>, from the present table.</summary>
    public List<KeyEntry> DocumentsAmong(IReadOnlyCollection<KeyEntry> table, ulong from, ulong next)
    {
        var documents = new List<KeyEntry>(table.Count);
        foreach (var entry in table)
        {
            if (Has(entry.Key) && !_before.ContainsKey(entry.Key)) documents.Add(entry);
        }

        foreach (var (key, old) in _before)
        {
            if (KeyTable.PositionOf(key) >= from && KeyTable.PositionOf(key) < next) documents.Add(new KeyEntry(key, old));
        }

        return documents;
    }

    /// <summary>Notes the items that a key has at the moment, unless it knows them.</summary>
    public void Keep(Key key, ItemTree tree)
    {
        if (IsLost || !Has(key) || !_before.TryAdd(key, tree)) return;

        KeptBytes += key.Flat.Length + KeyTable.BytesOf(key, tree);
        if (KeptBytes > KeptBytesMax) Lose();
    }

    public void Dispose() => _all.Moments.Remove(this);

    private void Lose()
    {
        IsLost = true;
        KeptBytes = 0;
        _before.Clear();
    }

    /// <summary>Passes the changes of a replica to its moments.</summary>
    private sealed class OpenMoments(DurableState durable) : IDerivedData
    {
        public List<Moment> Moments { get; } = [];

        public long Bytes => Moments.Count == 0 ? 0 : Moments.Sum(moment => moment.KeptBytes);

        public static OpenMoments Of(DurableState durable)
        {
            if (durable.Derived.Find<OpenMoments>() is { } known) return known;

            var all = new OpenMoments(durable);
            durable.Derived = durable.Derived.With(all);
            return all;
        }

        public void NoteChange(Key key, ItemTree tree)
        {
            foreach (var moment in Moments)
            {
                if (moment.Rules.KeepsMoments && moment.Has(key)) moment.Keep(key, durable.TreeOf(key));
            }
        }

        public void NoteRewrite(Rewrite rewrite) => Clear();

        public void DropIdle(long now, bool isMemoryShort)
        {
        }

        public void Clear()
        {
            foreach (var moment in Moments) moment.Lose();
        }
    }
}
