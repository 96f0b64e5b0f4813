using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>The network splits at some step of a reconfiguration. The pause of decisions must not outlast the split for long.</summary>
/// <remarks>In every third run, the home moves to another region. Otherwise one to three primaries are replaced.</remarks>
internal sealed class HealedCutRun : ISeededRun
{
    public static readonly Promise Decides = new("decisions go on soon after a split", _ => true);

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private readonly Random _random;
    private readonly Story _story;

    public HealedCutRun(int seed, bool trace = false)
    {
        _random = new Random(seed);

        // A short split ends before the links have noticed it, so that messages are lost without a sign.
        var plan = Story.SixMembers(Story.Calm(seed)) with { Deciding = DecidingMutant.None, DetectorDelayMax = Pick([0, 1000]) };
        if (seed % 3 == 0) plan = Story.TwoRegions(plan) with { HasLimits = seed % 2 == 0 };
        _story = new Story(new Simulation(plan with { EventsMax = 1_000_000 }, trace));
    }

    public Simulation World => _story.World;

    public void Run()
    {
        World.StartAll();
        _story.Wait(3);
        _story.Run(_story.A, "INCR");

        var stepsLeft = _random.Next(40);
        SimNode[] side = [.. World.Nodes.Where(_ => _random.Next(2) == 0)];
        World.Net.Hold(message =>
        {
            if (message.Content is VotersRequest or VotersReply && stepsLeft-- == 0) Split(side);
            return false;
        });
        ChangeRing();
        RunClients(TimeSpan.FromSeconds(Pick([1.0, 3, 8, 20])));

        stepsLeft = -1;
        World.Net.HealAll();
        Probe.CheckAll(World, PauseMax, [.. World.Nodes.Select(node => new Probe(Decides, () => Outcome(Increment(node))))]);
    }

    private static Func<bool?> Outcome(Call call) => () => call.Reply is null ? null : call.IsAnswered;

    private void Split(SimNode[] side)
    {
        World.Trace($"{string.Join(' ', side.Select(node => node.Name))} are cut off");
        foreach (var one in side)
        {
            foreach (var other in World.Nodes.Except(side)) _story.Cut(one, other);
        }
    }

    private void ChangeRing()
    {
        var ring = World.Rings[^1];
        if (World.Plan.Regions > 1) World.DefaultHomes[World.Rings.Count] = 1;
        foreach (var place in World.Plan.Regions > 1 ? [0] : Enumerable.Range(3, _random.Next(1, 4)))
            ring = ring.WithWeight(_story.Member(place).Name, RingMember.WeightMax);

        World.AddRing(ring);
        foreach (var node in World.Nodes) World.After(World.Delay(100), () => node.See(World.Rings.Count - 1));
    }

    private void RunClients(TimeSpan duration)
    {
        for (var endsAt = World.Now + duration; World.Now < endsAt; _story.Wait(.2)) Increment(Pick(World.Nodes));
    }

    private Call Increment(SimNode client) =>
        new Call(World, "key", "INCR", Deciding.Always) { Timeout = TimeSpan.FromSeconds(4) }.SendTo(client);

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
