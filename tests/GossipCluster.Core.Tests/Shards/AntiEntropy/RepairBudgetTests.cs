using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Tests.Shards.AntiEntropy;

/// <summary>The budget of a node, with the token bucket of one shard.</summary>
public sealed class RepairBudgetTests
{
    private const int Part = 64 << 10;
    private static readonly RepairOptions Options = new() { BytesPerSecondMax = 10_000_000, BytesPerSecondMin = 100_000 };

    private readonly RepairBudget _budget = new(Options, shardCount: 1);
    private readonly TokenBucket _bucket = new(Options.BytesPerSecondMax);
    private TimeSpan _now = TimeSpan.FromSeconds(5);
    private int _slowdowns;

    [Fact]
    public void Without_client_requests_repairs_use_the_maximum_rate() =>
        Assert.InRange(Repair(seconds: 10, latency: null), 95_000_000, 103_000_000);

    [Fact]
    public void After_a_very_large_part_the_next_one_waits_longer()
    {
        Assert.True(_bucket.HasRoom(_now));

        _bucket.Spend(21_000_000);

        Assert.False(_bucket.HasRoom(_now + TimeSpan.FromSeconds(1.9)));
        Assert.True(_bucket.HasRoom(_now + TimeSpan.FromSeconds(2.1)));
    }

    [Fact]
    public void The_rate_falls_to_its_minimum_if_repairs_make_clients_wait_longer()
    {
        Rest(seconds: 2, latency: 5);

        var received = Repair(seconds: 10, latency: 50);

        Assert.Equal(Options.BytesPerSecondMin, _bucket.BytesPerSecond);
        Assert.True(_slowdowns > 3);
        Assert.InRange(received, 900_000, 6_000_000);
    }

    [Fact]
    public void The_rate_stays_if_clients_do_not_wait_longer()
    {
        Rest(seconds: 2, latency: 20);

        Assert.InRange(Repair(seconds: 10, latency: 24), 95_000_000, 103_000_000);
        Assert.Equal(0, _slowdowns);
    }

    [Fact]
    public void The_rate_stays_if_clients_wait_equally_long_without_repairs()
    {
        Rest(seconds: 1, latency: 5);
        Rest(seconds: 20, latency: 80);

        Repair(seconds: 2, latency: 80);

        Assert.Equal(Options.BytesPerSecondMax, _bucket.BytesPerSecond);
    }

    [Fact]
    public void The_rate_rises_again_when_client_latency_is_normal()
    {
        Rest(seconds: 2, latency: 5);
        Repair(seconds: 10, latency: 50);

        Repair(seconds: 5, latency: 5);

        Assert.Equal(Options.BytesPerSecondMax, _bucket.BytesPerSecond);
    }

    [Fact]
    public void Clients_that_start_during_repairs_are_compared_with_the_best_latency()
    {
        Repair(seconds: 1, latency: 6);

        Repair(seconds: 10, latency: 60);

        Assert.Equal(Options.BytesPerSecondMin, _bucket.BytesPerSecond);
    }

    [Fact]
    public void Bytes_that_were_reserved_and_did_not_arrive_are_returned()
    {
        _bucket.Spend(50_000_000);
        _bucket.Spend(-50_000_000);

        Assert.True(_bucket.HasRoom(_now));
    }

    [Fact]
    public void A_shard_that_repairs_gets_most_of_the_budget_and_the_shares_do_not_exceed_it()
    {
        var budget = new RepairBudget(Options, shardCount: 3);
        var shares = new long[3];

        for (var shard = 0; shard < 3; shard++)
        {
            var use = new RepairUse(shard, BytesPerSecond: 0, IsRepairing: shard == 2, Requests: 0, TimeSpan.Zero);
            foreach (var (to, order) in budget.Receive(use, _now)) shares[to] = order.BytesPerSecond;
        }

        Assert.Equal([1_000_000, 1_000_000, 8_000_000], shares);
    }

    /// <summary>Requests parts as fast as the bucket permits. Returns the bytes that arrived.</summary>
    private long Repair(int seconds, int? latency)
    {
        var received = 0L;
        for (var step = 0; step < 10 * seconds; step++)
        {
            for (var tick = 0; tick < 20; tick++)
            {
                _now += RepairBudget.Step / 20;
                for (; _bucket.HasRoom(_now); received += Part) _bucket.Spend(Part);
            }

            Report(isRepairing: true, latency);
        }

        return received;
    }

    private void Rest(int seconds, int latency)
    {
        for (var step = 0; step < 10 * seconds; step++)
        {
            _now += RepairBudget.Step;
            Report(isRepairing: false, latency);
        }
    }

    private void Report(bool isRepairing, int? latency)
    {
        var use = new RepairUse(0, _bucket.BytesPerSecond, isRepairing, latency is null ? 0 : 1, TimeSpan.FromMilliseconds(latency ?? 0));
        foreach (var (_, order) in _budget.Receive(use, _now))
        {
            _bucket.BytesPerSecond = order.BytesPerSecond;
            if (order.IsSlowdown) _slowdowns++;
        }
    }
}
