using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What is staged on top of the durable state: the batch being gathered, and the batches on their way to the disk.</summary>
public sealed class PendingChanges(DurableState durable, ReplicaId self)
{
    private readonly Dictionary<Key, ItemTree> _held = [];
    private readonly List<Batch> _inFlight = [];
    private Batch? _committed;
    private Batch.Contents? _spare;

    internal DurableState Durable => durable;

    internal OwnDots Own { get; } = new(durable, self);

    internal Batch Gathering { get; private set; } = new(1, new Batch.Contents());

    /// <summary>The clock when everything staged is durable. Never send it to a peer or client: rule 5 (durable before sent).</summary>
    public DotSet.Builder Clock { get; } = new();

    /// <summary>Pauses large changes. During a pause the replica can be read, committed and aborted, but not staged or sealed.</summary>
    internal Slicer Slicer { get; } = new(durable.Options.SliceBytes) { CanWait = true };

    /// <summary>True from the start of staging a record that may change every key until it is committed, refused or aborted.</summary>
    internal bool IsRewriting { get; set; }

    /// <summary>True while the replica is rebuilt from its disk. Whatever is staged then is committed, or the replica is dropped.</summary>
    internal bool IsReplaying { get; set; }

    /// <summary>True from <see cref="Hold"/> to <see cref="Release"/>. No key cools meanwhile.</summary>
    internal bool IsHolding { get; private set; }

    /// <summary>The size of all cold keys that <see cref="Load"/> was asked for.</summary>
    internal long LoadedBytes { get; private set; }

    /// <summary>The number of the newest batch that is not empty and not durable yet; null if everything is durable.</summary>
    internal long? LastNumber => !Gathering.IsEmpty ? Gathering.Number : _inFlight.Count > 0 ? Gathering.Number - 1 : null;

    /// <inheritdoc cref="Batch.HeapBytes"/>
    internal long HeapBytes
    {
        get
        {
            var bytes = Gathering.HeapBytes;
            foreach (var batch in _inFlight) bytes += batch.HeapBytes;
            return bytes;
        }
    }

    internal IEnumerable<Key> ChangedKeys => _inFlight.Append(Gathering).SelectMany(batch => batch.ChangedKeys);

    /// <summary>The state of voters, including everything that is staged.</summary>
    internal VoterState Voters
    {
        get
        {
            var voters = Gathering.Voters;
            for (var i = _inFlight.Count - 1; i >= 0; i--) voters ??= _inFlight[i].Voters;
            return voters ?? durable.Voters;
        }
    }

    /// <summary>The items of a key, including everything that is staged.</summary>
    public ItemTree TreeOf(Key key) => EntryOf(key).Value;

    /// <summary>A key, including everything that is staged. This never reads the disk.</summary>
    public KeyEntry EntryOf(Key key)
    {
        if (Gathering.Changes.TryGetValue(key, out var change)) return new KeyEntry(key, change.Tree);
        for (var i = _inFlight.Count - 1; i >= 0; i--)
        {
            if (_inFlight[i].Changes.TryGetValue(key, out change)) return new KeyEntry(key, change.Tree);
        }

        return durable.EntryOf(key);
    }

    /// <summary>Returns the place for the items of cold keys that <see cref="Load"/> must find without the disk.</summary>
    internal Dictionary<Key, ItemTree> Hold()
    {
        IsHolding = true;
        return _held;
    }

    internal void Release()
    {
        IsHolding = false;
        _held.Clear();
    }

    /// <summary>Like <see cref="TreeOf"/>, but pauses for a cold key. Null if the disk has failed.</summary>
    internal Sliced<ItemTree?> Load(Key key, Slicer slicer)
    {
        var entry = EntryOf(key);
        LoadedBytes += entry.Stub?.ItemBytes ?? 0;
        if (entry.IsCold && _held.TryGetValue(key, out var held)) return (ItemTree?)held;
        return durable.Cold.Load(entry, slicer);
    }

    /// <summary>The ballot of a bucket type, including everything that is staged; null if there is none.</summary>
    internal Ballot? BallotOf(string type)
    {
        var ballot = Gathering.Ballots?.GetValueOrDefault(type);
        for (var i = _inFlight.Count - 1; i >= 0; i--) ballot ??= _inFlight[i].Ballots?.GetValueOrDefault(type);
        return ballot ?? durable.Ballots.GetValueOrDefault(type);
    }

    internal void StageVoters(VoterState voters)
    {
        RequireOpen();
        Gathering.Add(voters);
    }

    /// <summary>Returns null, or why a record from the disk is refused.</summary>
    internal WireError? ReplayVoters(Record record)
    {
        if (!VoterState.Form.TryRead(record.Bytes.Span, out var voters, out var error)) return error;
        StageVoters(voters);
        return null;
    }

    /// <summary>True if a dot is durable or staged. It must have its current name.</summary>
    internal bool HasSeen(int slot, long counter) => Clock.Contains(durable.Table[slot], counter);

    /// <summary>True if all these dots are durable or staged. They may have old names.</summary>
    internal bool HasSeenAll(SlotRange dots)
    {
        foreach (var present in durable.Table.Present(dots))
        {
            if (!Clock.ContainsAll(durable.Table[present.Slot], present.First, present.Last)) return false;
        }

        return true;
    }

    /// <summary>Those of the dots that are neither durable nor staged.</summary>
    internal DotSet Unseen(DotSet dots) => Clock.Dominates(dots) ? DotSet.Empty : dots.Except(Clock.ToSet());

    /// <summary>Refuses to stage anything during a pause, or while a change of the whole replica would invalidate it.</summary>
    internal void RequireOpen()
    {
        if (Slicer.IsPaused) throw new InvalidOperationException("Nothing can be staged while other work on the replica is paused.");
        if ((_inFlight is [var oldest, ..] ? oldest : Gathering) is not { IsAlone: true } alone) return;
        throw new InvalidOperationException(
            $"Nothing can be staged while a record of kind {alone.Records[0].Kind} is pending. Try again when it is durable.");
    }

    internal void RequireNothingPending(RecordKind kind)
    {
        if (LastNumber is not null)
            throw new InvalidOperationException($"A record of kind {kind} can only be staged while nothing else is pending.");
    }

    internal Batch Seal()
    {
        if (Slicer.IsPaused) throw new InvalidOperationException("A batch cannot be closed while a change is paused.");
        var batch = Gathering;
        if (batch.IsEmpty) return Batch.Nothing;
        (Gathering, _spare) = (new Batch(batch.Number + 1, _spare ?? new Batch.Contents()), null);
        _inFlight.Add(batch);
        return batch;
    }

    /// <summary>Removes a batch that is durable. It stays readable until the next one is removed.</summary>
    internal void Remove(Batch batch)
    {
        if (_inFlight.Count == 0 || _inFlight[0] != batch)
            throw new InvalidOperationException($"Batch {batch.Number} is not the oldest batch in flight.");
        _inFlight.RemoveAt(0);
        ReleaseCommitted();
        _committed = batch;
    }

    /// <summary>Frees the records of the last durable batch, which nobody reads any longer.</summary>
    internal void ReleaseCommitted()
    {
        _spare = _committed?.Release() ?? _spare;
        _committed = null;
    }

    internal void Abort()
    {
        Release();
        _inFlight.Clear();
        (Gathering, IsRewriting) = (new Batch(Gathering.Number + 1, new Batch.Contents()), false);
        FollowDurable();
        Own.Abort();
        Slicer.Reset();
    }

    /// <summary>Takes over the durable clock. Nothing may be pending.</summary>
    internal void FollowDurable() => Clock.Set(durable.Clock.ToSet());
}
