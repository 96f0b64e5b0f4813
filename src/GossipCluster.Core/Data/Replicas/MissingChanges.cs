using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Finds what a peer lacks. Only durable state is sent: rule 5 (durable before sent).</summary>
internal sealed class MissingChanges(DurableState durable, DeltaJoiner joiner)
{
    private readonly RunsOfKeys _runs = new();
    private readonly List<LogEntry> _run = [];

    private DeltaLog Log => durable.Log;

    /// <summary>Returns what a peer lacks: as deltas if possible, otherwise as key states, otherwise a full transfer is needed.</summary>
    /// <param name="peer">The durable clock of the peer, plus the dots of earlier parts that are still on their way to it.</param>
    /// <param name="bytesMax">The size at which this part ends. The part may become twice as long, and one record longer.</param>
    /// <param name="slicer">Pauses only while the chosen key states are loaded and encoded.</param>
    /// <remarks>The cost depends on the difference only.</remarks>
    public async Sliced<SyncAnswer> Of(DotSet peer, int bytesMax, Slicer slicer)
    {
        peer = durable.Table.Resolve(peer);
        var missing = durable.Clock.ToSet().Except(peer);
        if (missing.IsEmpty) return SyncAnswer.Nothing;
        if (Log.Unlogged.ToSet().Overlaps(missing)) return SyncAnswer.Full;
        var part = new Part(peer, missing, Log.NextMark());
        _runs.Start(bytesMax);
        AddCompactions(part);
        if (Build(part, bytesMax) is not { } isComplete) return SyncAnswer.Full;
        if (part.Cold.Count > 0) isComplete &= await AddColdStates(part, slicer);
        if (part.States is { Count: > 0 }) part.Records.Add(await part.States.Build(slicer));

        // A full transfer sends a key in pieces.
        var differenceBytesMax = Math.Min(durable.Options.Limits.WholeKeyBytesMax, LargeBytes.AtOnceMax);
        foreach (var difference in part.Differences)
        {
            if (await difference.TryEncode(durable.Table, differenceBytesMax, slicer) is not { } record) return SyncAnswer.Full;
            part.Records.Add(record);
        }

        return new SyncAnswer(SyncNeed.Records, part.Records, part.Covered.ToSet(), isComplete);
    }

    /// <summary>Returns the state of one key for a peer that lacked something when the key was read: rule 4 (key state).</summary>
    /// <returns>Null if the peer lacks no dot of the key, or if the key of some missing dot is not known. A sync then repairs it.</returns>
    public Record? StateOf(Key key, DotSet peer, bool isAlwaysNeeded = false)
    {
        peer = durable.Table.Resolve(peer);
        var missing = durable.Clock.ToSet().Except(peer);
        if (Log.DotsOf(default).Overlaps(missing) || Log.Unlogged.ToSet().Overlaps(missing)) return null;
        var dots = missing.IsEmpty ? missing : Log.DotsOf(key).Intersect(missing);
        if (dots.IsEmpty && !isAlwaysNeeded) return null;
        var states = new KeyStates.Builder(durable.Table, durable.Clock.ToSet(), peer);
        states.Add(key, durable.TreeOf(key), dots);
        return states.Build();
    }

    /// <summary>Id compactions are first, and in the first part, because the other records use the new names.</summary>
    private void AddCompactions(Part part)
    {
        for (var entry = Log.NewestOf(default); entry is not null; entry = entry.OlderOfKey)
        {
            if (entry.IdCompaction is not { } record || entry.IsIn(part.Peer, durable.Table)) continue;
            entry.Mark = part.Mark;
            part.Records.Insert(0, record);
            entry.AddDotsTo(part.Covered, durable.Table);
        }
    }

    /// <returns>True if the part has all missing dots, and null if the log lacks one.</returns>
    private bool? Build(Part part, int bytesMax)
    {
        var isComplete = Collect(part);
        if (isComplete is not null) isComplete &= AddRuns(part, 2L * Math.Max(1, bytesMax));

        // Otherwise each replica would keep the values of its last sync, long after the log has dropped them.
        _runs.Start(bytesMax);
        _run.Clear();
        return isComplete;
    }

    /// <summary>Chooses the first missing dots of each priority, so that the peer's clock does not get more gaps than it had.</summary>
    /// <returns>True if these are all missing dots, and null if only a full transfer can send one of them.</returns>
    private bool? Collect(Part part)
    {
        foreach (var priority in Log.Priorities().DefaultIfEmpty())
        {
            foreach (var entry in Log.EntriesOf(part.Missing))
            {
                if (_runs.IsFull) return false;
                if (entry is null)
                {
                    // This must not happen. If it does, it costs a full transfer, but sync still works.
                    Log.Holes++;
                    return null;
                }

                if (entry.Mark == part.Mark || entry.Priority != priority) continue;
                entry.Mark = part.Mark;
                if (entry.Delta is not null) _runs.Add(entry);
                else if (!TryAddState(part, entry.Key)) return null;
            }
        }

        return true;
    }

    /// <summary>Returns false if the peer can only get the key in a full transfer.</summary>
    private bool TryAddState(Part part, Key key)
    {
        var entry = durable.EntryOf(key);
        if (entry.ByteCount >= durable.Options.LargeKeyBytes && !entry.IsCold) AddDifference(part, key, entry.Value);
        else if (durable.Options.Limits.IsHuge(entry.InMemory)) return false;
        else AddState(part, entry);
        return true;
    }

    private void AddDifference(Part part, Key key, ItemTree tree)
    {
        var dots = Log.DotsOf(key, part.Mark).Intersect(part.Missing);
        part.Differences.Add(new KeyDifference(key, tree, dots, durable.Clock.ToSet(), part.Peer));
        _runs.Replace(key, tree.ByteCount);
        part.Covered.Add(dots);
    }

    private void AddState(Part part, KeyEntry entry)
    {
        var states = part.States ??= new KeyStates.Builder(durable.Table, durable.Clock.ToSet(), part.Peer);
        var (before, dots) = (states.BodyBytes, Log.DotsOf(entry.Key, part.Mark).Intersect(part.Missing));
        if (entry.IsCold)
        {
            part.Cold.Add((entry, dots));
            _runs.Replace(entry.Key, entry.ByteCount);
            return;
        }

        states.Add(entry.Key, entry.Value, dots);
        _runs.Replace(entry.Key, states.BodyBytes - before);
        part.Covered.Add(dots);
    }

    /// <summary>A row never changes, so it still fits the clock of the part. Returns false if some rows cannot be read.</summary>
    private async Sliced<bool> AddColdStates(Part part, Slicer slicer)
    {
        var hasAll = true;
        var rows = new RowsAhead(durable.Cold);
        rows.Plan(part.Cold.Select(cold => cold.Entry));
        foreach (var (entry, dots) in part.Cold)
        {
            var items = await rows.ItemsOf(entry, slicer);
            hasAll &= items is not null;
            if (items is null) continue;

            part.States!.Add(entry.Key, items.Value, dots);
            part.Covered.Add(dots);
        }

        return hasAll;
    }

    /// <summary>Returns false if the runs are longer than estimated, so that some must wait for the next part.</summary>
    private bool AddRuns(Part part, long bytesLeft)
    {
        for (var i = 0; i < _runs.Count; i++)
        {
            if (!_runs.TryTake(i, _run)) continue;
            if (bytesLeft <= 0) return false;
            var first = part.Records.Count;
            if (_run is [{ Delta: Delta single }]) part.Records.Add(single.ToRecord());
            else part.Records.Add((joiner.Join(_run, part.Peer) ?? _run[0].Delta!).ToRecord());
            for (; first < part.Records.Count; first++) bytesLeft -= part.Records[first].WireBytes;
            foreach (var entry in _run) entry.AddDotsTo(part.Covered, durable.Table);
        }

        return true;
    }

    /// <summary>One part of a sync, while it is built.</summary>
    private sealed record Part(DotSet Peer, DotSet Missing, int Mark)
    {
        public List<Record> Records { get; } = [];

        public DotSet.Builder Covered { get; } = new();

        public KeyStates.Builder? States { get; set; }

        /// <summary>The keys whose states are added when their rows are loaded.</summary>
        public List<(KeyEntry Entry, DotSet Dots)> Cold { get; } = [];

        public List<KeyDifference> Differences { get; } = [];
    }
}
