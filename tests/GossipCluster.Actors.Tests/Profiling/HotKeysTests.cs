using GossipCluster.Actors.Profiling;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Actors.Tests.Profiling;

public sealed class HotKeysTests
{
    private static readonly Key Hot = Key.Of("redis", "0", "hot");

    private readonly HotKeys _keys = new();

    [Fact]
    public void A_key_with_five_percent_stands_out_of_half_a_million_in_bounded_memory()
    {
        const int requests = 500_000;
        var random = new Random(1);
        var samples = 0;
        for (var i = 0; i < requests; i++)
        {
            var weight = _keys.WeightOf(TimeSpan.Zero, random.Next());
            if (weight == 0) continue;

            samples++;
            _keys.Add(i % 20 == 0 ? Hot : Key.Of("redis", "0", $"{i}"), operation: null, weight, TimeSpan.Zero);
        }

        var traffic = _keys.Read(TimeSpan.Zero);
        Assert.InRange(Assert.Single(traffic.Keys, key => key.Reads > 1).Reads, 18_750, 31_250);
        Assert.InRange(traffic.Requests, 0.9 * requests, 1.1 * requests);
        Assert.InRange(traffic.Keys.Count, 1, HotKeys.KeysMax);
        Assert.InRange(samples, 1, requests / 100);
    }

    [Fact]
    public void Few_requests_are_counted_exactly_and_forgotten_after_a_minute()
    {
        _keys.Add(Hot, new RunCommands(Words("GET", "SET v", "GET", "TYPE", "MEMORY.USAGE"), false, 2, 0), 1, TimeSpan.Zero);
        _keys.Add(Hot, Operation.Delete.Instance, 1, TimeSpan.FromSeconds(30));

        Assert.Equal([new KeyTraffic(Hot, Reads: 2, Writes: 2)], _keys.Read(TimeSpan.FromSeconds(59)).Summed().Keys);
        Assert.Equal([new KeyTraffic(Hot, Reads: 0, Writes: 1)], _keys.Read(TimeSpan.FromSeconds(60)).Keys);
        Assert.Empty(_keys.Read(TimeSpan.FromSeconds(90)).Keys);
    }

    [Fact]
    public void In_an_atomic_bucket_a_command_counts_for_its_first_key_and_a_first_sample_counts_once()
    {
        var commands = Words("get a", "RENAME a b", "EVAL.WRITE 0 text 1 a", "EVAL.WRITE 0 text 0 argument", "DBSIZE", "GET", "NEW a");

        _keys.Add(Key.OfAtomicBucket("jobs", "16"), new RunInBucket(commands, 0, false), weight: 64, TimeSpan.Zero);

        Assert.Equal([new KeyTraffic(Key.Of("jobs", "16", "a").ToAtomic(), Reads: 1, Writes: 2)], _keys.Read(TimeSpan.Zero).Keys);
    }

    private static ReadOnlyMemory<byte>[][] Words(params string[] commands) =>
        [.. commands.Select(command => command.Split(' ').Select(RedisText.WordOf).ToArray())];
}
