using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Counts the questions of a shard's voters that each node has not answered, so that a slow node does not get more.</summary>
internal sealed class Backlogs(ShardContext shard)
{
    // Comparisons leave room for the rounds, which have stopped the voters.
    private const int ForComparisonsMax = 16;
    private const int ForRepetitionsMax = 32;

    // After this time without an answer, the open questions count as lost.
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeName, (int Count, TimeSpan Since)> _open = [];

    public bool MayCompare(NodeName node) => CountOf(node) < ForComparisonsMax;

    public bool MayRepeat(NodeName node) => CountOf(node) < ForRepetitionsMax;

    public void NoteQuestion(NodeName node)
    {
        var count = CountOf(node);
        _open[node] = (count + 1, count == 0 ? shard.Now : _open[node].Since);
    }

    public void NoteAnswer(NodeName node)
    {
        if (_open.Remove(node, out var open) && open.Count > 1) _open.Add(node, (open.Count - 1, shard.Now));
    }

    private int CountOf(NodeName node) => _open.TryGetValue(node, out var open) && shard.Now - open.Since < LostAfter ? open.Count : 0;
}
