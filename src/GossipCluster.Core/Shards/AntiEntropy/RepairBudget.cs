using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>The bytes per second that the repairs of a node may receive, and each shard's share of them.</summary>
/// <remarks>
/// The rate rises by a quarter and falls by half, in steps of <see cref="Step"/>, like TCP's window (Chiu and Jain, 1989: additive or
/// gentle increase, multiplicative decrease). It falls when client latency grows compared with the latency without repairs, after Brakmo's
/// TCP Vegas (1994), because a fixed number of milliseconds would not fit every machine. Without client requests the rate doubles with
/// each step, up to its maximum.
/// </remarks>
internal sealed class RepairBudget(RepairOptions options, int shardCount)
{
    /// <summary>How often the rate is adjusted while repairs run.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    // The weight of one step without repairs in the average client latency without repairs.
    private const double BaselineWeight = 0.1;

    // A shard that repairs gets so many times the share of another one, which must still be able to begin.
    private const int RepairingWeight = 8;

    // Below this latency, differences are noise.
    private static readonly TimeSpan LatencyMin = TimeSpan.FromMilliseconds(2);

    private readonly double _latencyGrowthMax = options.LatencyPercentMax / 100.0;

    // The last report of each shard, with the rate that it has been given since.
    private readonly RepairUse?[] _uses = new RepairUse?[shardCount];
    private TimeSpan _stepEndsAt;
    private bool _hasRepairedInStep;
    private long _requestsInStep;
    private TimeSpan _latencyInStep;
    private TimeSpan _baseline;

    /// <summary>The current rate of the node.</summary>
    public long BytesPerSecond { get; private set; } = options.BytesPerSecondMax;

    /// <summary>Takes the report of a shard, and returns the shares that change.</summary>
    public List<(int Shard, RepairOrder.SetRate Order)> Receive(RepairUse use, TimeSpan now)
    {
        _uses[use.Shard] = use;
        _hasRepairedInStep |= use.IsRepairing;
        _requestsInStep += use.Requests;
        _latencyInStep += use.Latency;

        var before = BytesPerSecond;
        if (now >= _stepEndsAt) EndStep(now);
        return Distribute(isSlowdown: BytesPerSecond < before);
    }

    private static int WeightOf(RepairUse? use) => use is { IsRepairing: true } ? RepairingWeight : 1;

    private List<(int Shard, RepairOrder.SetRate Order)> Distribute(bool isSlowdown)
    {
        List<(int, RepairOrder.SetRate)> orders = [];
        var weights = _uses.Sum(WeightOf);
        for (var shard = 0; shard < _uses.Length; shard++)
        {
            var share = Math.Max(1, BytesPerSecond * WeightOf(_uses[shard]) / weights);
            if (_uses[shard] is not { } use || use.BytesPerSecond == share) continue;
            _uses[shard] = use with { BytesPerSecond = share };
            orders.Add((shard, new RepairOrder.SetRate(share, isSlowdown && use.IsRepairing)));
        }

        return orders;
    }

    private void EndStep(TimeSpan now)
    {
        var minimum = Math.Min(options.BytesPerSecondMin, options.BytesPerSecondMax);
        BytesPerSecond = Math.Clamp(NextRate(), minimum, options.BytesPerSecondMax);
        _hasRepairedInStep = Array.Exists(_uses, use => use is { IsRepairing: true });
        _requestsInStep = 0;
        _latencyInStep = TimeSpan.Zero;

        // Shards report once a step, and a little early or late.
        _stepEndsAt = now + (Step * 0.8);
    }

    private long NextRate()
    {
        if (_requestsInStep == 0) return BytesPerSecond * 2;

        var latency = _latencyInStep / _requestsInStep;
        if (_hasRepairedInStep) return IsTooSlow(latency) ? BytesPerSecond / 2 : BytesPerSecond + (BytesPerSecond / 4) + 1;

        _baseline = _baseline == TimeSpan.Zero ? latency : _baseline + ((latency - _baseline) * BaselineWeight);
        return BytesPerSecond;
    }

    private bool IsTooSlow(TimeSpan latency)
    {
        // Clients have been active only while repairs were running, so their normal latency is unknown. The current latency is an upper
        // bound.
        if (_baseline == TimeSpan.Zero) _baseline = latency / _latencyGrowthMax;
        if (latency < _baseline) _baseline = latency;
        return latency > LatencyMin && latency > _baseline * _latencyGrowthMax;
    }
}
