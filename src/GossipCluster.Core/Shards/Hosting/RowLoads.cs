using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The loads of rows that a shard has asked its disk for, and the cache that its replicas share.</summary>
/// <remarks>While a load is overdue, new ones fail at once. Their requests then go to other nodes, and nothing piles up.</remarks>
internal sealed class RowLoads(ShardContext shard) : ShardPart, IRowLoader
{
    /// <summary>A thousand times what a healthy disk needs.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private const int RunningMax = 4096;

    // In the order of their start. An overdue load stays until the disk has answered.
    private readonly LinkedList<(RowLoad Load, TimeSpan EndsAt)> _running = new();

    public RowCache Cache { get; } = new();

    public RowCounts Counts { get; } = new();

    public override bool IsBusy => _running.Count > 0;

    public void Attach(ColdRows rows)
    {
        rows.Cache = Cache;
        rows.Counts = Counts;
        rows.Loader = this;
    }

    public void Begin(RowLoad load)
    {
        if (_running.Count == RunningMax || _running.First?.Value.EndsAt <= shard.Now)
        {
            load.End(reads: null);
            return;
        }

        _running.AddLast((load, shard.Now + Patience));
        shard.Effects.Load(load);
    }

    /// <summary>The disk has answered.</summary>
    public void End(RowLoad load, RowRead[] reads)
    {
        var node = _running.First;
        while (node is not null && node.Value.Load != load) node = node.Next;
        if (node is null) return;

        _running.Remove(node);
        load.End(reads);
    }

    public override void Tick()
    {
        foreach (var (load, _) in _running.TakeWhile(running => running.EndsAt <= shard.Now).ToArray()) load.End(reads: null);
    }
}
