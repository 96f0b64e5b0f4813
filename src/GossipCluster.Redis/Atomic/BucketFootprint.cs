using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Redis.Atomic;

/// <summary>Records the <see cref="Footprint"/> of one request on an atomic bucket.</summary>
/// <remarks>It sees each key that a command uses, so it needs no syntax, and covers the undeclared keys of scripts.</remarks>
internal sealed class BucketFootprint(DatabaseDraft bucket)
{
    // A larger footprint is unknown. Each use of a key counts with its name and this overhead.
    private const int BytesMax = 1 << 20;
    private const int KeyOverheadBytes = 32;

    private readonly int _firstDelta = bucket.Drafts.Deltas.Count;

    // With the number of deltas that the draft had at the first such read.
    private readonly Dictionary<(int Command, Key Key), int> _reads = [];
    private int _command = -1;
    private int _deltaCount;
    private long _bytes;
    private bool _isReading;
    private bool _hasRolledBack;
    private bool _mayServeOthers;

    private Drafts Drafts => bucket.Drafts;

    public async Sliced<StageResult> Run(RunInBucket run)
    {
        bucket.Footprint = this;
        var staged = await BucketRunner.Run(bucket, run);
        bucket.Footprint = null;
        if (staged.Result is not RedisReplies replies) return staged;

        // A repeated request gets its replies from a receipt, and runs no command.
        var footprint = _command < 0 ? Footprint.Unknown : await Build();
        return staged with { Result = replies with { Footprint = footprint } };
    }

    /// <summary>The command at this place of the request comes next.</summary>
    public void MoveTo(int command) => _command = command;

    /// <summary>A command begins, also inside a script or for a client that has waited.</summary>
    public void Begin(BucketCommand command)
    {
        _isReading = Footprint.IsRead(command.Name, command.Use);
        _mayServeOthers |= command.Name is "BLMOVE" or "BRPOPLPUSH";
        _hasRolledBack |= Drafts.Deltas.Count < _deltaCount;
        _deltaCount = Drafts.Deltas.Count;
    }

    /// <summary>The running command uses a key.</summary>
    public void Note(Key key)
    {
        if (_isReading && !_reads.ContainsKey((_command, key)) && TryTakeRoom(key)) _reads.Add((_command, key), _deltaCount);
    }

    private bool TryTakeRoom(Key key)
    {
        _bytes += key.Flat.Length + KeyOverheadBytes;
        return _bytes <= BytesMax;
    }

    /// <remarks>A rename only exchanges names among the keys that it changes. So their last names cover all earlier ones.</remarks>
    private async Sliced<Footprint> Build()
    {
        Dictionary<Key, (DotSet Dots, int LastDelta)> changes = [];
        for (var place = _firstDelta; place < Drafts.Deltas.Count && _bytes <= BytesMax; place++)
        {
            var delta = Drafts.Deltas[place];
            if (delta.Key.IsHidden) continue;

            var name = Drafts.NameOf(delta.Key);
            var earlier = changes.TryGetValue(name, out var change) ? change.Dots : DotSet.Empty;
            if (TryTakeRoom(name)) changes[name] = (earlier.Union(Footprint.DotsOf(delta, Drafts.Table)), place);
            await bucket.Slicer.Visit(Slicer.LookupBytes);
        }

        if (_bytes > BytesMax) return Footprint.Unknown;

        List<ReadKey> reads = [];
        foreach (var ((command, key), deltaCount) in _reads)
        {
            var life = Footprint.LifeOf(Drafts.TreeOf(Drafts.HomeOf(key)), Drafts.Table, bucket.Now);
            var changesLater = _hasRolledBack || (changes.TryGetValue(key, out var change) && change.LastDelta >= deltaCount);
            reads.Add(new ReadKey(command, key, life, changesLater));
            await bucket.Slicer.Visit(Slicer.LookupBytes);
        }

        ChangedKey[] changed = [.. changes.Select(change => new ChangedKey(change.Key, change.Value.Dots))];
        return new Footprint(Drafts.Clock, reads, changed, HasForeignChanges: _mayServeOthers || bucket.Draft.HasDeletedExpired);
    }
}
