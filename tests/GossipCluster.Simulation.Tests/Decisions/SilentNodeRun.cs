using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>How D takes the place of a primary.</summary>
public enum RingChange
{
    /// <summary>D joins. The others learn the new ring while D is still starting.</summary>
    Join,

    /// <summary>A primary leaves, and goes on running.</summary>
    Leave,

    /// <summary>D was a voter before, and has deleted its replica since.</summary>
    Return,
}

/// <summary>The ring changes under load, and one node falls silent at a given step of the reconfiguration. Decisions must go on.</summary>
internal sealed class SilentNodeRun
{
    public static readonly Promise Decides = new("a majority decides again after a node fell silent", _ => true);

    // The links notice a silent node after 2 s.
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ChangeTimeMax = TimeSpan.FromSeconds(4);

    private readonly Random _random;
    private readonly Story _story;
    private readonly SimNode _newcomer;
    private readonly SimNode _replaced;
    private readonly SimNode[] _staying;
    private int _stepsLeft;
    private TimeSpan? _silentSince;

    public SilentNodeRun(int seed, DecidingMutant mutant = DecidingMutant.None, bool trace = false)
    {
        _random = new Random(seed);
        var plan = Story.SixMembers(Story.Calm(seed)) with { Deciding = mutant, DetectorDelayMax = 2000 };
        _story = new Story(new Simulation(plan, trace));
        _newcomer = _story.Member(3);
        _replaced = _story.Member(seed % 3);
        _staying = [.. Enumerable.Range(0, 3).Select(_story.Member).Where(node => node != _replaced)];
    }

    public Simulation World => _story.World;

    /// <summary>Returns false if the reconfiguration has fewer steps, so that no node fell silent.</summary>
    /// <param name="change">The change of the ring.</param>
    /// <param name="silent">0 or 1 for a primary that stays, 2 for the replaced one, 3 for D.</param>
    /// <param name="step">After so many messages about configurations, the node neither sends nor receives anything.</param>
    public bool Run(RingChange change, int silent, int step)
    {
        World.StartAll();
        _story.Wait(3);
        Prepare(change);

        SimNode[] involved = [.. _staying, _replaced, _newcomer];
        _stepsLeft = step;
        World.Net.Hold(message => CountStep(message, involved[silent]));
        Change(change);
        var client = _story.Member(5);
        var endsAt = World.Now + ChangeTimeMax;
        while (_silentSince is null && World.Now < endsAt)
        {
            if (_random.Next(10) == 0) Increment(client);
            _story.Wait(.01);
        }

        if (_silentSince is not { } since) return false;
        Probe.CheckAll(World, since + PauseMax - World.Now, new Probe(Decides, () => Outcome(Increment(client))));
        _story.Wait(1);
        Probe.CheckAll(World, PauseMax, new Probe(Decides, () => Outcome(Increment(client))));
        return true;
    }

    private static Func<bool?> Outcome(Call call) => () => call.Reply is null ? null : call.IsAnswered;

    private void Prepare(RingChange change)
    {
        if (change == RingChange.Return)
        {
            _story.Prefer([.. _staying, _newcomer], World.Nodes);
            _story.Wait(5);
        }

        _story.Prefer([.. _staying, _replaced], World.Nodes);
        _story.Wait(5);
        _story.Run(_replaced, "INCR");
        if (change != RingChange.Join) return;

        _story.Remove(_newcomer);
        _newcomer.Crash("is stopped");
        _story.Wait(3);
    }

    private void Change(RingChange change)
    {
        var ring = World.Rings[^1];
        ring = change == RingChange.Join ? ring.With(new RingMember(_newcomer.Name)) : ring;
        ring = change == RingChange.Leave ? ring.Without(_replaced.Name) : ring.WithWeight(_replaced.Name, RingMember.WeightMin);
        World.AddRing(ring.WithWeight(_newcomer.Name, RingMember.WeightMax));
        World.After(TimeSpan.FromSeconds(.2) + World.Delay(300), _newcomer.Start);

        var view = World.Rings.Count - 1;
        foreach (var node in World.Nodes) World.After(World.Delay(100), () => node.See(view));
    }

    /// <summary>Holds nothing. A cut also drops the messages that are on their way.</summary>
    private bool CountStep(SimMessage message, SimNode silent)
    {
        if (_silentSince is not null || message.Content is not (VotersRequest or VotersReply)) return false;
        _stepsLeft--;
        if (_stepsLeft > 0) return false;

        World.Trace($"{silent.Name} falls silent");
        _silentSince = World.Now;
        foreach (var other in World.Nodes.Where(other => other != silent)) _story.Cut(silent, other);
        return false;
    }

    private Call Increment(SimNode client) =>
        new Call(World, "key", "INCR", Deciding.Always) { Timeout = TimeSpan.FromSeconds(5) }.SendTo(client);
}
