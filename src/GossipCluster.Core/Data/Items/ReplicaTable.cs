using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>Gives each replica id that a replica has seen a small number, its slot. Slots are never reused or sent to peers.</summary>
/// <remarks>
/// The table also knows which dots of retired ids have new names (<see cref="IdCompaction"/>), so that records with old names can still be read. It
/// grows by one entry for each incarnation of a node in the partition's group: a thousand restarts take about 60 KB.
/// </remarks>
public sealed class ReplicaTable
{
    // The ids that write now are nearly always the last ones. Comparing with those touches less memory than a dictionary.
    private const int ComparedMax = 6;

    private readonly List<ReplicaId> _ids = [];
    private readonly Dictionary<ReplicaId, int> _slots = [];
    private readonly Dictionary<int, List<Renaming>> _renamings = [];
    private readonly Dictionary<int, HashSet<int>> _sources = [];
    private readonly List<int[]> _alone = [];
    private readonly List<SlotRange> _present = [];

    /// <summary>Creates a table without ids.</summary>
    public ReplicaTable()
    {
    }

    /// <summary>Creates a table that shares its slots with another one, and has a copy of its renamings.</summary>
    internal ReplicaTable(ReplicaTable other)
    {
        _ids = other._ids;
        _slots = other._slots;
        _alone = other._alone;
        RenamingCount = other.RenamingCount;
        foreach (var (slot, renamings) in other._renamings) _renamings[slot] = [.. renamings];
        foreach (var (slot, sources) in other._sources) _sources[slot] = [.. sources];
    }

    /// <summary>The id in a slot.</summary>
    public ReplicaId this[int slot] => _ids[slot];

    /// <summary>An array with only this slot, as most deltas need it. Always the same array, so do not change it.</summary>
    internal int[] Alone(int slot) => _alone[slot];

    /// <summary>The slot of an id. An unknown id gets a new slot.</summary>
    internal int SlotOf(ReplicaId id)
    {
        var slot = Find(id);
        if (slot >= 0) return slot;
        _ids.Add(id);
        slot = _ids.Count - 1;
        _alone.Add([slot]);
        _slots.Add(id, slot);
        return slot;
    }

    /// <summary>The slot of an id; -1 if the id is unknown.</summary>
    internal int Find(ReplicaId id)
    {
        for (var slot = _ids.Count - 1; slot >= Math.Max(0, _ids.Count - ComparedMax); slot--)
        {
            if (_ids[slot].Equals(id)) return slot;
        }

        return _slots.GetValueOrDefault(id, -1);
    }

    /// <summary>True if some dots have new names.</summary>
    internal bool HasRenamings => RenamingCount > 0;

    /// <summary>Grows whenever dots get new names.</summary>
    internal int RenamingCount { get; private set; }

    /// <summary>Gives dots of an id new names. Older renamings that lead to these dots now lead to the new names directly.</summary>
    internal void Rename(Renaming renaming)
    {
        if (_sources.TryGetValue(renaming.From, out var sources))
        {
            foreach (var source in sources.ToArray()) LeadOn(source, renaming);
        }

        Add(renaming);
    }

    /// <summary>All renamings. Each leads to a current name.</summary>
    internal IEnumerable<Renaming> Renamings => _renamings.Values.SelectMany(list => list);

    /// <summary>Translates a dot to its current name.</summary>
    internal void Resolve(ref int slot, ref long counter)
    {
        while (HasRenamings && Find(slot, counter) is { } renaming) (slot, counter) = (renaming.To, renaming.NewNameOf(counter));
    }

    /// <summary>Translates consecutive dots to their current names. The result is valid until the next call.</summary>
    internal ReadOnlySpan<SlotRange> Present(in SlotRange dots)
    {
        if (!HasRenamings) return new ReadOnlySpan<SlotRange>(in dots);
        _present.Clear();
        Resolve(dots, _present);
        return CollectionsMarshal.AsSpan(_present);
    }

    /// <summary>Translates consecutive dots to their current names, as ranges.</summary>
    internal void Resolve(SlotRange range, List<SlotRange> into)
    {
        if (!_renamings.TryGetValue(range.Slot, out var list))
        {
            into.Add(range);
            return;
        }

        for (var first = range.First; first <= range.Last;)
        {
            var next = range.Last + 1;
            Renaming? here = null;
            foreach (var renaming in list)
            {
                if (renaming.Contains(first)) here = renaming;
                else if (renaming.First > first) next = Math.Min(next, renaming.First);
            }

            if (here is { } found)
            {
                var last = Math.Min(range.Last, found.Last);
                Resolve(new SlotRange(found.To, found.NewNameOf(first), found.NewNameOf(last)), into);
                first = last + 1;
            }
            else
            {
                into.Add(new SlotRange(range.Slot, first, next - 1));
                first = next;
            }
        }
    }

    /// <summary>Translates a set of dots to their current names.</summary>
    public DotSet Resolve(DotSet dots)
    {
        if (!HasRenamings) return dots;

        // After many restarts a clock has hundreds of ids. Only those with renamings are touched.
        var kept = dots;
        List<SlotRange>? parts = null;
        foreach (var replica in dots.Replicas)
        {
            var slot = Find(replica);
            if (!_renamings.ContainsKey(slot)) continue;
            kept = kept.Without(replica);
            foreach (var range in dots.RangesOf(replica)) Resolve(new SlotRange(slot, range.First, range.Last), parts ??= []);
        }

        if (parts is null) return dots;
        var resolved = kept.ToBuilder();
        foreach (var part in parts) resolved.Add(_ids[part.Slot], part.First, part.Last);
        return resolved.ToSet();
    }

    /// <summary>The renaming that covers a dot; null if the dot has kept its name.</summary>
    internal Renaming? Find(int slot, long counter)
    {
        if (!_renamings.TryGetValue(slot, out var list)) return null;
        foreach (var renaming in list)
        {
            if (renaming.Contains(counter)) return renaming;
        }

        return null;
    }

    /// <summary>Writes the ids and the renamings as they are, for a snapshot whose pages have slots.</summary>
    internal void Write(WireWriter writer)
    {
        writer.WriteCount(_ids.Count);
        foreach (var id in _ids) id.Write(writer);

        writer.WriteCount(Renamings.Count());
        foreach (var (from, first, last, to, toFirst) in Renamings)
        {
            foreach (var number in (ReadOnlySpan<long>)[from, first, last, to, toFirst]) writer.WriteVarint((ulong)number);
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    internal static ReplicaTable Read(ref WireReader reader)
    {
        var table = new ReplicaTable();
        var count = reader.ReadCount(ReplicaId.WireBytesMin);
        for (var slot = 0; slot < count && !reader.Failed; slot++)
        {
            var id = ReplicaId.Read(ref reader);
            if (!reader.Failed && table.SlotOf(id) != slot) reader.Fail("each replica id once");
        }

        for (var left = reader.ReadCount(5); left > 0 && !reader.Failed; left--)
        {
            var from = reader.ReadInt(count - 1, "a slot");
            var first = reader.ReadLong();
            var last = reader.ReadLong();
            table.Add(new Renaming(from, first, last, reader.ReadInt(count - 1, "a slot"), reader.ReadLong()));
        }

        return table;
    }

    /// <summary>Replaces all ids and renamings. Nothing may refer to a slot yet.</summary>
    internal void Become(ReplicaTable other)
    {
        _ids.Clear();
        _slots.Clear();
        _alone.Clear();
        _renamings.Clear();
        _sources.Clear();
        RenamingCount = 0;
        foreach (var id in other._ids) SlotOf(id);
        foreach (var renaming in other.Renamings) Add(renaming);
    }

    private void Add(Renaming renaming)
    {
        if (!_renamings.TryGetValue(renaming.From, out var list)) _renamings[renaming.From] = list = [];
        list.Add(renaming);
        RenamingCount++;
        SourcesOf(renaming.To).Add(renaming.From);
    }

    private void LeadOn(int source, Renaming renaming)
    {
        var list = _renamings[source];
        for (var i = 0; i < list.Count; i++)
        {
            var earlier = list[i];
            if (earlier.To != renaming.From || !renaming.Contains(earlier.ToFirst) || !renaming.Contains(earlier.NewNameOf(earlier.Last))) continue;
            list[i] = earlier with { To = renaming.To, ToFirst = renaming.NewNameOf(earlier.ToFirst) };
            SourcesOf(renaming.To).Add(source);
        }

        if (!list.Exists(left => left.To == renaming.From)) SourcesOf(renaming.From).Remove(source);
    }

    private HashSet<int> SourcesOf(int slot)
    {
        if (!_sources.TryGetValue(slot, out var sources)) _sources[slot] = sources = [];
        return sources;
    }
}

/// <summary>Consecutive dots of one id, and their new names.</summary>
/// <param name="From">The slot of the old id.</param>
/// <param name="First">The first old counter.</param>
/// <param name="Last">The last old counter.</param>
/// <param name="To">The slot of the new id.</param>
/// <param name="ToFirst">The new counter of the first dot.</param>
internal readonly record struct Renaming(int From, long First, long Last, int To, long ToFirst)
{
    public bool Contains(long counter) => First <= counter && counter <= Last;

    public long NewNameOf(long counter) => counter - First + ToFirst;

    public Renaming Inverse => new(To, ToFirst, NewNameOf(Last), From, First);
}
