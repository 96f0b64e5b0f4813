using GossipCluster.Redis.Tracking;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Tracking;

/// <summary>Clients on all nodes that cache what they read. In the end, each cached reply must be that of a new read.</summary>
/// <remarks>A later write or gap would hide a stale reply. So each key is used only briefly, and the faults end at any time.</remarks>
internal sealed class CachingClients(Random random, TrackingRules rules, bool usesSets = false) : IDecidingClients
{
    public const string Stale = "a cache is stale";

    public static readonly Promise AreCurrent = new("cached replies are current after the faults", _ => false);
    public static readonly Promise SeeOwnWrites = new("a write invalidates its client's cache with its reply", _ => false);

    // Twice the time for which a tracker waits for a lost change.
    private static readonly TimeSpan HealingMax = TimeSpan.FromSeconds(35);

    private static readonly string[] Writes =
        ["SET @ #", "SET @ #", "SET @ #", "DEL @", "INCR @", "SET @ # PX 100", "GET @; SET @ #", "SET @ #; GET @", "SET @ # XX; GET @"];

    private static readonly string[] AtomicWrites = [.. Writes, "RENAME @ %", "RENAME % @", "GET %; RENAME @ %; GET @", "MSET @ # % #"];

    // Members that are added beside a delete or a renewal can expire before the rest of their set.
    private static readonly string[] SetWrites =
        ["SADD @ #", "SADD @ #", "SADD @ #; EXPIRE @ 1", "SADD @ #; EXPIRE @ 20", "EXPIRE @ 10", "PERSIST @", "DEL @", "DEL @; SADD @ #"];

    private readonly List<TrackingNode> _nodes = [];
    private readonly int _stepsMax = random.Next(6, 60);
    private int _steps;

    public TimeSpan SkewMax => TimeSpan.FromSeconds(2);

    public bool AreDone => _steps >= _stepsMax;

    private string ReadCommand => usesSets ? "SCARD" : "GET";

    public SimPlan Adapt(SimPlan plan) => plan with { HasAtomicBucket = random.Next(3) == 0, EventsMax = 2_000_000 };

    public void Send(Simulation world, string value)
    {
        _steps++;
        _nodes.RemoveAll(node => !node.IsConnected);
        var serving = world.Nodes.Where(node => node is { IsAlive: true, KnowsTypes: true });
        foreach (var node in serving.Except(_nodes.ConvertAll(at => at.Node)))
            _nodes.Add(new TrackingNode(world, node, new Tracker(bytesMax: Pick([3000, 1 << 20, 1 << 20])) { Rules = rules }));
        if (_nodes.Count == 0) return;

        var key = _steps / (usesSets ? 8 : 3);
        var write = Pick(usesSets ? SetWrites : world.Plan.HasAtomicBucket ? AtomicWrites : Writes)
            .Replace("@", $"k{key}", StringComparison.Ordinal)
            .Replace("%", $"k{key + 1}", StringComparison.Ordinal)
            .Replace("#", value, StringComparison.Ordinal);
        SendByAny(world, write);
        for (var read = 0; read < 5; read++) SendByAny(world, $"{ReadCommand} k{key - random.Next(2)}");
        SendByAny(world, $"{ReadCommand} k{random.Next(key + 1)}");
    }

    public void CheckHistory(Simulation world)
    {
        // All replies arrive, and all keys with a time to live expire on every clock.
        world.Advance(SkewMax + TimeSpan.FromSeconds(usesSets ? 25 : 1));
        var cached = _nodes.Where(node => node.IsConnected)
            .SelectMany(node => node.Caches.SelectMany(cache => cache.Values.Keys.Select(key => (node.Node, Cache: cache, Key: key))))
            .ToLookup(entry => entry.Key, StringComparer.Ordinal);
        foreach (var entries in cached)
        {
            var value = Read(world, entries.Key);
            foreach (var (node, cache, key) in entries)
            {
                var isCurrent = world.AdvanceUntil(() => (cache.Values.GetValueOrDefault(key)?.Text ?? value) == value, HealingMax);
                if (cache.Values.TryGetValue(key, out var kept))
                    world.Checks.That(AreCurrent, isCurrent, $"{Stale} at {node.Name}: {key} is '{value}', and not '{kept.Text}'");
            }
        }
    }

    private string Read(Simulation world, string key)
    {
        var primary = world.Nodes.First(node => node.Protocols[0].IsPrimary);
        for (var until = world.Now + DecidingRun.RecoveryMax; ; world.Advance(TimeSpan.FromMilliseconds(100)))
        {
            var read = new CachedCall(world, $"{ReadCommand} {key}") { R = world.Plan.W }.SendTo(primary);
            world.AdvanceUntil(() => read.Reply is not null);
            if (read.Text is { } text) return text;

            Check.That(world.Now < until, $"there are no faults, but a read ends with {read.Reply}");
        }
    }

    private void SendByAny(Simulation world, string pipeline)
    {
        var node = Pick(_nodes);
        var call = new CachedCall(world, pipeline)
        {
            R = Pick([1, world.Plan.W]),
            Decides = random.Next(8) == 0,
            Delay = world.Delay(Pick([1, 1, 100])),
        };

        // A node forwards to any primary if its first choice is slow.
        call.SendFor(node, Pick(node.Caches), replica: random.Next(3) == 0 ? Pick(_nodes).Node : null);
    }

    private T Pick<T>(IReadOnlyList<T> from) => from[random.Next(from.Count)];
}
