using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Rings follow each other while reconfigurations stall. In each ring, two primaries are cut off and take a plain write.</summary>
internal sealed class BriefRingsRun : ISeededRun
{
    public static readonly Promise Sees = new("a decision sees the plain writes of all earlier rings", _ => true);
    public static readonly Promise Decides = new("decisions go on after many rings, beside a dead node", _ => true);

    private const int RingCount = 5;

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private readonly Random _random;
    private readonly Story _story;
    private readonly List<string> _acknowledged = [];

    // Further messages of reconfigurations are lost.
    private int _messagesLeft = int.MaxValue;

    public BriefRingsRun(int seed, DecidingMutant mutant = DecidingMutant.None, bool trace = false)
    {
        _random = new Random(seed);
        var plan = Story.SixMembers(Story.Calm(seed)) with { Deciding = mutant, EventsMax = 1_000_000 };
        _story = new Story(new Simulation(plan, trace));
    }

    public Simulation World => _story.World;

    public void Run()
    {
        World.StartAll();
        _story.Wait(3);
        World.Net.Hold(message => message.Content is VotersRequest or VotersReply && IsLost());
        for (var ring = 0; ring < RingCount; ring++) RunRing($"e{ring}");

        _messagesLeft = int.MaxValue;
        var nodes = Shuffled();
        _story.Prefer(Shuffled()[..3], World.Nodes);
        nodes[0].Crash("is killed");
        World.Net.HealAll();
        Probe.CheckAll(World, PauseMax, new Probe(Decides, () => BeginRead(nodes[1])));
    }

    /// <summary>The split of the last ring is still there when this one begins.</summary>
    private void RunRing(string element)
    {
        var primaries = Shuffled()[..3];
        _messagesLeft = _random.Next(2) == 0 ? _random.Next(50) : int.MaxValue;
        _story.Prefer(primaries, World.Nodes);
        _story.Wait(.05);
        if (_random.Next(2) == 0) ReadEverywhere();

        _story.Split();
        World.Advance(World.Delay(_random.Next(2) == 0 ? 20 : 1000));
        _story.Split(primaries[..2]);
        if (_story.Run(primaries[0], $"SADD {element}", Deciding.Never).IsAnswered) _acknowledged.Add(element);
        if (_random.Next(6) == 0) _story.Restart(Shuffled()[0]);
    }

    private void ReadEverywhere()
    {
        _story.Wait(.6);
        var reads = World.Nodes.Select(BeginRead).ToList();
        foreach (var read in reads) World.AdvanceUntil(() => read() is not null);
    }

    private Func<bool?> BeginRead(SimNode client)
    {
        var call = new Call(World, "key", "SMEMBERS", Deciding.Always).SendTo(client);
        return () =>
        {
            if (call.IsAnswered) World.Checks.That(Sees, _acknowledged.TrueForAll(call.Seen.Contains), $"{call} misses a plain write");
            return call.Reply is null ? null : call.IsAnswered;
        };
    }

    private bool IsLost()
    {
        _messagesLeft--;
        return _messagesLeft < 0;
    }

    private SimNode[] Shuffled()
    {
        SimNode[] nodes = [.. World.Nodes];
        _random.Shuffle(nodes);
        return nodes;
    }
}
