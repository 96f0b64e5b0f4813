using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What the log has for some dots: their key and, while there is room, their delta.</summary>
public class LogEntry
{
    // Nearly always there is one range. Only more ranges need an array.
    private readonly SlotRange[]? _ranges;
    private SlotRange _range;

    internal LogEntry(Key key, LoggedDelta? delta, ReadOnlySpan<SlotRange> ranges)
    {
        Key = key;
        Delta = delta;
        if (ranges.Length == 1) _range = ranges[0];
        else _ranges = ranges.ToArray();
    }

    /// <summary>The key that has changed.</summary>
    public Key Key { get; }

    internal LoggedDelta? Delta { get; set; }

    /// <summary>The record of an id compaction, which belongs to no key. Null in all other entries.</summary>
    public virtual Record? IdCompaction => null;

    /// <summary>The dots that this entry added to the clock.</summary>
    internal ReadOnlySpan<SlotRange> Ranges => _ranges ?? new ReadOnlySpan<SlotRange>(in _range);

    internal int AliveRanges { get; set; }

    /// <summary>The priority of the entry. Peers receive entries with a higher priority first.</summary>
    internal int Priority { get; set; }

    /// <summary>The number of the last search that took this entry, so that no search takes it twice.</summary>
    internal int Mark { get; set; }

    internal LogEntry? Older { get; set; }

    internal LogEntry? Newer { get; set; }

    internal LogEntry? OlderOfKey { get; set; }

    internal LogEntry? NewerOfKey { get; set; }

    /// <summary>Gives one of the ranges a new name.</summary>
    internal void Rename(SlotRange from, SlotRange to)
    {
        if (_range == from) _range = to;
        for (var i = 0; i < _ranges?.Length; i++)
        {
            if (_ranges[i] == from) _ranges[i] = to;
        }
    }

    /// <summary>True if a clock has all dots of this entry.</summary>
    internal bool IsIn(DotSet clock, ReplicaTable table)
    {
        foreach (var range in Ranges)
        {
            if (clock.ContainsAll(table[range.Slot], range.First, range.Last)) continue;

            // A range that was trimmed before a compaction of ids keeps its old name here.
            foreach (var present in table.Present(range))
            {
                if (!clock.ContainsAll(table[present.Slot], present.First, present.Last)) return false;
            }
        }

        return true;
    }

    internal void AddDotsTo(DotSet.Builder dots, ReplicaTable table)
    {
        foreach (var range in Ranges) dots.Add(table[range.Slot], range.First, range.Last);
    }
}

/// <summary>The entry of an id compaction.</summary>
internal sealed class CompactionEntry(Record idCompaction, SlotRange happened) : LogEntry(default, null, [happened])
{
    public override Record? IdCompaction => idCompaction;
}
