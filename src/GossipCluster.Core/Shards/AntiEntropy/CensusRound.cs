using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>One question of a replica to every other node that may have its data.</summary>
internal sealed class CensusRound
{
    private static readonly RoundTerms Terms = new()
    {
        ResendAfter = TimeSpan.FromMilliseconds(100),
        BacksOff = true,
        WaitsForUnreachable = true,

        // Changes that do not arrive in this time after the last answer may have been lost with a disk.
        Patience = TimeSpan.FromSeconds(10),
    };

    private readonly ShardContext _shard;
    private readonly Round _round;

    /// <summary><paramref name="ask"/> sends a node the question, with the number of the call.</summary>
    public CensusRound(ShardContext shard, Action<NodeName, ulong> ask)
    {
        _shard = shard;
        Call = shard.NextNumber();
        var nodes = shard.View.Ring.Members.Select(member => member.Name).Union(shard.View.Departed).Where(node => node != shard.Self);
        _round = new Round(shard, nodes, Terms, node => ask(node, Call));
    }

    public ulong Call { get; }

    /// <summary>Everything that the nodes have reported. Sync and handoff bring it here.</summary>
    public DotSet Clock => _round.Clock;

    /// <summary>True if the reported changes should have arrived by now. The census then starts again.</summary>
    public bool IsOverdue => _round.IsOverdue;

    /// <inheritdoc cref="Round.IsNearEnd"/>
    public bool IsNearEnd => _round.IsNearEnd;

    /// <summary>Asks the nodes whose turn it is. Returns true once all have answered.</summary>
    public bool Continue()
    {
        // A removed node that is unreachable counts as a lost disk.
        foreach (var node in _shard.View.Departed)
        {
            if (!_shard.Reaches(node) && !_shard.View.Ring.Contains(node)) _round.Decline(node, DotSet.Empty);
        }

        if (_round.IsWon) return true;
        _round.Prolong();
        _round.Continue();
        return false;
    }

    /// <summary>Returns false for an answer to another round, and for a repeated one.</summary>
    public bool Receive(NodeName from, ulong call, DotSet clock) => call == Call && _round.Receive(from, clock);
}
