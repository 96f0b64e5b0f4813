using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The dots that a delta supersedes. Usually they are a few ranges, which are compared one by one. Only a large remove needs a set.</summary>
internal sealed class DeadDots(ReplicaTable table)
{
    private const int FewMax = 8;

    private readonly List<SlotRange> _few = [];
    private DotSet.Builder? _many;

    public bool IsEmpty => _few.Count == 0;

    public void Clear()
    {
        _few.Clear();
        _many = null;
    }

    public void Add(SlotRange range)
    {
        if (_few.Count < FewMax) _few.Add(range);
        else (_many ??= new DotSet.Builder()).Add(table[range.Slot], range.First, range.Last);
    }

    public bool Contains(int slot, long counter)
    {
        foreach (ref readonly var range in CollectionsMarshal.AsSpan(_few))
        {
            if (range.Slot == slot && range.First <= counter && counter <= range.Last) return true;
        }

        return _many?.Contains(table[slot], counter) == true;
    }
}
