using System.Runtime.CompilerServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Simulation.Tests;

/// <summary>Records everything that became durable anywhere in one partition and never forgets: a simple check for complex code.</summary>
/// <remarks>A write of a lost disk can still arrive as the past of another delta. Forgetting it would blame a correct node.</remarks>
internal sealed class Oracle
{
    private readonly List<Write> _writes = [];
    private readonly Dictionary<(ReplicaId, long), Write> _byFirst = [];
    private readonly Dictionary<Dot, List<Dot>> _killers = [];
    private readonly Dictionary<Key, List<Write>> _byKey = [];
    private readonly HashSet<Dot> _dots = [];
    private readonly Dictionary<Dot, Write> _events = [];

    // The final name of every dot, as if all nodes knew all compactions of ids.
    private readonly ReplicaTable _names = new();
    private readonly Dictionary<(ReplicaId, long), IdCompaction> _idCompactions = [];
    private DotSet _lostNames = DotSet.Empty;

    public IReadOnlyList<Write> Writes => _writes;

    /// <summary>Registers a delta that is durable on the node that created it.</summary>
    public Write Register(Delta delta, ReplicaTable table, out bool isNew)
    {
        isNew = false;
        var writer = table[delta.WriterSlot];
        if (_byFirst.TryGetValue((writer, delta.First), out var known) && known.Bytes.Span.SequenceEqual(delta.Bytes.Span)) return known;
        isNew = true;
        var write = Write.Of(delta, table);
        foreach (var dot in write.Own.Dots()) Check.That(_dots.Add(dot), $"the dot {dot} was used twice");
        _writes.Add(write);
        _byFirst[(writer, delta.First)] = write;
        if (!_byKey.TryGetValue(write.Key, out var ofKey)) _byKey[write.Key] = ofKey = [];
        ofKey.Add(write);
        if (write.Event is not { } happened) return write;
        _events.Add(happened, write);
        foreach (var superseded in write.Superseded.Dots())
        {
            var dot = Present(superseded);
            if (!_killers.TryGetValue(dot, out var killers)) _killers[dot] = killers = [];
            killers.Add(happened);
        }

        return write;
    }

    /// <summary>Returns the write that created these dots.</summary>
    public Write Of(ReplicaId writer, long first) => _byFirst[(writer, first)];

    /// <summary>True for the event dot of a write.</summary>
    public bool IsEvent(Dot dot) => _events.ContainsKey(dot);

    /// <summary>The writes that superseded an item.</summary>
    public IEnumerable<Write> KillersOf(Dot dot) => _killers.GetValueOrDefault(Present(dot), []).Select(killer => _events[killer]);

    /// <summary>The writes that superseded an item, as far as a clock covers them.</summary>
    public IEnumerable<Write> KillersOf(Dot dot, DotSet clock)
    {
        var present = Present(clock);
        return KillersOf(dot).Where(killer => present.Contains(Present(killer.Event!.Value)));
    }

    public IReadOnlyList<Write> WritesOf(Key key) => _byKey.GetValueOrDefault(key, []);

    /// <summary>The writes of a key that a clock covers.</summary>
    public IEnumerable<Write> WritesOf(Key key, DotSet clock)
    {
        var present = Present(clock);
        return WritesOf(key).Where(write => present.Dominates(Present(write)));
    }

    /// <summary>Returns the live items that a clock implies: rule 2 (clock = effect).</summary>
    /// <param name="clock">The clock, with old or new names.</param>
    /// <param name="only">The keys; null for all.</param>
    /// <returns>The items by the current names of their dots.</returns>
    public Dictionary<Dot, LiveItem> StateAt(DotSet clock, IReadOnlyCollection<Key>? only = null)
    {
        var known = _names.Resolve(clock);
        bool Knows(Dot dot) => known.Contains(Present(dot));
        var live = new Dictionary<Dot, LiveItem>();
        foreach (var key in only ?? _byKey.Keys)
        {
            if (!_byKey.TryGetValue(key, out var writes)) continue;
            foreach (var write in writes)
            {
                foreach (var item in write.Items)
                {
                    if (Knows(item.Dot) && !(_killers.TryGetValue(Present(item.Dot), out var killers) && killers.Exists(Knows))) live[Present(item.Dot)] = item;
                }
            }
        }

        return live;
    }

    /// <summary>The value of the live items that a clock implies, at a time of day; null if the key does not exist.</summary>
    public DataValue? ValueAt(DotSet clock, Key key, long now)
    {
        var items = new KeyEditor().Start(ItemTree.Empty, Slicer.Unlimited);
        foreach (var (dot, item) in StateAt(clock, [key]))
            items.Add(ItemEdit.Add(item.Path, _names.SlotOf(dot.Replica), dot.Counter, item.Payload));
        return ValueReader.Read(items.Apply(), _names, now);
    }

    /// <summary>Checks that a replica's durable items are those that its clock implies, for all keys or some.</summary>
    public void CheckState(Replica replica, string who, IReadOnlyCollection<Key>? only = null)
    {
        var expected = StateAt(replica.Clock, only);
        var count = 0;
        foreach (var key in only ?? replica.Durable.Keys.Select(entry => entry.Key))
        {
            var tree = replica.Durable.TreeOf(key);
            if (only is not null && tree.IsEmpty) continue;
            Check.That(!tree.IsEmpty, $"{who} keeps an empty key");
            foreach (ref readonly var item in tree)
            {
                count++;
                var dot = Present(new Dot(replica.Table[item.Slot], item.Counter));
                Check.That(
                    expected.TryGetValue(dot, out var live) && live.Key == key && item.Path.SequenceEqual(live.Path) && item.StoredPayload.Span.SequenceEqual(live.Payload),
                    $"{who} has the live item {dot} of {key}, which its clock {replica.Clock} does not name");
            }
        }

        Check.That(count == expected.Count, $"{who} has {count} live items, but its clock names {expected.Count}: {replica.Clock}");
    }

    /// <summary>Returns the current names of dots.</summary>
    public DotSet Present(DotSet dots) => _names.Resolve(dots);

    /// <summary>Returns the current names of dots in a client's context, without those that no node can translate any more.</summary>
    public DotSet PresentInContext(DotSet context) => Present(context.Except(_lostNames));

    /// <summary>After the loss of a disk: if no replica knows a compaction any more, nobody can tell which dots its new names refer to.</summary>
    public void LoseNames(IReadOnlyCollection<Replica> replicas)
    {
        foreach (var compaction in _idCompactions.Values)
        {
            var record = compaction.ToRecord();
            if (replicas.Any(replica => replica.Compactions.Knows(record))) continue;
            foreach (var id in compaction.Ids) _lostNames = _lostNames.Union(DotSet.Of(compaction.By, id.FirstNew, id.FirstNew + id.Count - 1));
        }
    }

    /// <summary>Returns the current names of a write's own dots.</summary>
    public DotSet Present(Write write)
    {
        if (write.Present.IdCompactions != _idCompactions.Count) write.Present = (_idCompactions.Count, Present(write.Own));
        return write.Present.Own;
    }

    /// <summary>Returns the current name of a dot.</summary>
    public Dot Present(Dot dot)
    {
        if (!_names.HasRenamings) return dot;
        var (slot, counter) = (_names.SlotOf(dot.Replica), dot.Counter);
        _names.Resolve(ref slot, ref counter);
        return new Dot(_names[slot], counter);
    }

    /// <summary>Registers the dots that a compaction uses as new names.</summary>
    public void Register(IdCompaction idCompaction)
    {
        if (!_idCompactions.TryAdd((idCompaction.By, idCompaction.Event), idCompaction)) return;
        foreach (var id in idCompaction.Ids)
        {
            Rename(id, idCompaction.By);
            for (var i = 0L; i < id.Count; i++) Check.That(_dots.Add(new Dot(idCompaction.By, id.FirstNew + i)), $"the dot {idCompaction.By}:{id.FirstNew + i} was used twice");
        }

        foreach (var (dot, killers) in _killers.ToArray())
        {
            var present = Present(dot);
            if (present == dot) continue;
            _killers.Remove(dot);
            if (_killers.TryGetValue(present, out var others)) others.AddRange(killers);
            else _killers[present] = killers;
        }

        Check.That(_dots.Add(new Dot(idCompaction.By, idCompaction.Event)), $"the dot {idCompaction.By}:{idCompaction.Event} was used twice");
    }

    /// <summary>
    /// Records that old and new names refer to the same dots. If an earlier compaction was lost with its node's disk, the old names
    /// already have newer ones; then all three refer to the same dots.
    /// </summary>
    private void Rename(CompactedId id, ReplicaId by)
    {
        var (old, to) = (_names.SlotOf(id.Old), _names.SlotOf(by));
        var first = id.FirstNew;

        // Two of the old names may refer to the same dot, which already has its new name when the second one comes.
        foreach (var part in NamesOf(new SlotRange(old, id.First, id.Last)).SelectMany(NamesOf))
        {
            var last = first + part.Last - part.First;
            if (part.Slot == old) _names.Rename(new Renaming(old, part.First, part.Last, to, first));
            else if (part.Slot != to || part.First != first) _names.Rename(new Renaming(to, first, last, part.Slot, part.First));
            first = last + 1;
        }
    }

    private List<SlotRange> NamesOf(SlotRange dots)
    {
        var names = new List<SlotRange>();
        _names.Resolve(dots, names);
        return names;
    }

    /// <param name="Dot">Its current name.</param>
    /// <param name="Key">The key.</param>
    /// <param name="Path">The path in the key.</param>
    /// <param name="Payload">The payload as it is stored.</param>
    internal sealed record LiveItem(Dot Dot, Key Key, byte[] Path, byte[] Payload)
    {
        /// <summary>True for a note that the item was removed before it arrived, or that the effect of its write was removed elsewhere.</summary>
        public bool Removes(LiveItem item, Oracle oracle) => Key == item.Key && ItemPath.IsAboutRemoves(Path)
            && item.Path.AsSpan(1).StartsWith(PlaceOfNote) && (Path[1] == ItemPath.Unseen
            ? DotSet.TryRead(Content[1..], out var dots, out _) && oracle.Present(dots).Contains(oracle.Present(item.Dot))
            : WriteId.Of(item.Path, item.Content) is { IsEmpty: false } id && Content.IndexOf(id) > 0);

        /// <summary>When the item exists. Only if its path has a lifespan.</summary>
        public Lifespan Lifespan => Lifespan.Read(Payload);

        /// <summary>The dots that a cover names; null for other items.</summary>
        public DotSet? Covered => Path[1] == ItemPath.Cover && DotSet.TryRead(Content, out var dots, out _) ? dots : null;

        /// <summary>True for a cover that names the item.</summary>
        public bool Covers(LiveItem item, Oracle oracle) => Covered is { } dots && oracle.Present(dots).Contains(oracle.Present(item.Dot));

        /// <summary>A note about the versions of a document has the id of their write before its place.</summary>
        private ReadOnlySpan<byte> PlaceOfNote =>
            Path.AsSpan(IsInDocument && Path is [_, _, ItemPath.Write, ..] ? 3 + WriteId.ByteCount : 2);

        private ReadOnlySpan<byte> Content => ItemPath.HasLifespan(Path) ? Payload.AsSpan(Lifespan.ByteCount) : Payload;

        /// <summary>True if both are effects of writes with one id.</summary>
        public bool IsOfSameWrite(LiveItem other) => WriteId.Of(Path, Content) is { IsEmpty: false } id && id.SequenceEqual(WriteId.Of(other.Path, other.Content));

        /// <summary>False for a note, and for a member of a document, which exists only with its marker.</summary>
        private bool IsInDocument => ItemPath.TypeOf(Path[0]) == DataType.Document;

        public bool MakesKeyExist => !IsNote && (!IsInDocument || Path[1] == ItemPath.Value);

        /// <summary>True for a note about a remove or a repeated write, which gives the key no value.</summary>
        public bool IsNote => !ItemPath.IsOfValue(Path) || ItemPath.IsNote(Path, Content);
    }
}

/// <summary>One write, as recorded by the oracle.</summary>
internal sealed record Write(ReplicaId Writer, long First, Key Key, ReadOnlyMemory<byte> Bytes, Oracle.LiveItem[] Items, DotSet Superseded, Dot? Event, DotSet Own)
{
    /// <summary>True if a clock covers the write's own dots. What the write supersedes may be known for other reasons.</summary>
    public bool IsIn(DotSet clock, Oracle oracle) => oracle.Present(clock).Dominates(oracle.Present(this));

    /// <summary>Caches the current names of its own dots, with the number of compactions at that time.</summary>
    public (int IdCompactions, DotSet Own) Present { get; set; } = (0, Own);

    public bool IsAcknowledged { get; set; }

    /// <summary>The nodes that have lost a copy of the write with a disk.</summary>
    public HashSet<NodeName> LostOn { get; } = [];

    /// <summary>True if a node has lost the write because it got an older copy of its disk, and not an empty one.</summary>
    public bool WasRolledBack { get; set; }

    /// <summary>True if a node has got the write back with an older copy of its disk.</summary>
    public bool HasReturned { get; set; }

    /// <summary>True if every copy was lost at some time. A late message may have brought the write back.</summary>
    public bool HadNoCopy { get; set; }

    /// <summary>The attempt that created the write; null if its node crashed before it learned that the write was durable.</summary>
    public WriteAttempt? Attempt { get; set; }

    /// <summary>The client's operation.</summary>
    public ClientOp? Op => Attempt?.Op;

    public bool Equals(Write? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => First.GetHashCode();

    public static Write Of(Delta delta, ReplicaTable table)
    {
        var writer = table[delta.WriterSlot];
        var items = new List<Oracle.LiveItem>();
        var reader = delta.Items;
        for (var counter = delta.First; reader.MoveNext(); counter++)
        {
            items.Add(new Oracle.LiveItem(new Dot(writer, counter), delta.Key, reader.Path.ToArray(), reader.Payload.ToArray()));
        }

        var superseded = new DotSet.Builder();
        var groups = delta.Groups;
        while (groups.MoveNext())
        {
            while (groups.MoveNextRun(out var index, out var ranges))
            {
                long previous = -1;
                for (var i = 0; i < ranges; i++)
                {
                    var range = groups.ReadRange(ref previous);
                    superseded.Add(table[delta.Slots[index]], range.First, range.Last);
                }
            }
        }

        return new Write(
            writer, delta.First, delta.Key, delta.Bytes, [.. items], superseded.ToSet(), delta.HasEvent ? new Dot(writer, delta.Last) : null, DotSet.Of(writer, delta.First, delta.Last));
    }
}

/// <summary>A violated invariant in a simulated run.</summary>
internal sealed class InvariantException(string message) : Exception(message);

internal static class Check
{
    /// <summary>If true, the run on this thread continues after violations, like a cluster that nobody checks.</summary>
    [field: ThreadStatic]
    public static bool IsBlind { get; set; }

    public static void That(bool condition, [InterpolatedStringHandlerArgument(nameof(condition))] LazyText otherwise)
    {
        if (!condition && !IsBlind) throw new InvariantException(otherwise.ToString());
    }

    public static void That(bool condition, string otherwise)
    {
        if (!condition && !IsBlind) throw new InvariantException(otherwise);
    }
}
