using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards;

/// <summary>One question of a replica to every other node that may have its data.</summary>
internal sealed class CensusRound(ShardContext shard)
{
    private static readonly TimeSpan ResendAfter = TimeSpan.FromMilliseconds(100);

    // Changes that do not arrive in this time may have been lost with a disk.
    private static readonly TimeSpan DataPatience = TimeSpan.FromSeconds(10);

    private HashSet<NodeName>? _open;
    private TimeSpan _sendAt = shard.Now;

    public ulong Call { get; } = shard.NextNumber();

    /// <summary>Everything that the nodes have reported. Sync and handoff bring it here.</summary>
    public DotSet Clock { get; set; } = DotSet.Empty;

    /// <summary>The ballots that the nodes have reported, if they were asked for.</summary>
    public List<Ballot> Ballots { get; } = [];

    public bool IsAnswered => _open is { Count: 0 };

    /// <summary>True if the reported changes should have arrived by now. The census then starts again.</summary>
    public bool IsOverdue => shard.Now > _sendAt + DataPatience;

    /// <summary>The nodes to ask now, for the first time or again.</summary>
    public IEnumerable<NodeName> TakeDue()
    {
        _open ??= [.. shard.View.Ring.Members.Select(member => member.Name), .. shard.View.Departed];

        // A removed node that is unreachable counts as a lost disk.
        _open.RemoveWhere(node => node == shard.Self || !(shard.View.Ring.Contains(node) || shard.Reachable.Contains(node)));
        if (IsAnswered || shard.Now < _sendAt) return [];

        _sendAt = shard.Now + ResendAfter;
        return _open.Where(shard.Reachable.Contains);
    }

    /// <summary>Returns false for an answer to another round, and for a repeated one.</summary>
    public bool Receive(NodeName from, ulong call, DotSet clock)
    {
        if (call != Call || _open?.Remove(from) != true) return false;
        Clock = Clock.Union(clock);
        return true;
    }
}
