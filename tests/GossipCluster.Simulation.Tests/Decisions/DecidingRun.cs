using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Clients decide on two keys through all nodes, during <see cref="DecidingFaults"/>. Then nothing may stay open.</summary>
internal sealed class DecidingRun : ISeededRun
{
    public const string Noticed = "clients notice";

    private const int Steps = 100;

    private readonly Random _random;
    private readonly Workload[] _workloads;
    private readonly DecidingFaults _faults;
    private readonly List<Call> _calls = [];

    public DecidingRun(int seed, DecidingMutant mutant = DecidingMutant.None, bool trace = false)
    {
        _random = new Random(~seed);
        _workloads = [.. _random.GetItems(Workload.All, 2).Distinct()];
        var n = Pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 5]);
        var plan = SimPlan.Of(seed) with
        {
            Deciding = mutant, N = n, W = (n / 2) + 1, Nodes = 5, Partitions = 1, IsAutomatic = true, IsScheduleFast = _random.Next(2) == 0,
            IsUpgrade = false, Expires = false, HasEqualClocks = true, DelayMax = Pick([3, 3, 10, 30]), Loss = Pick([0, 0, .05]),
            CrashBetweenEffects = Pick([0, 0, .001]), RetryWindow = TimeSpan.FromSeconds(2), PaceMax = 64 << 20, EventsMax = 300_000,
            SliceInterval = TimeSpan.FromMilliseconds(.1), HasOlderVoters = seed % 8 == 7 || SimDecidingRules.IsOfCensus(mutant),
            HasFounders = n != Founding.FoundersN,
        };
        if (_random.Next(8) == 0) plan = plan.InRegions() with { FirstMembers = 6 };
        World = new Simulation(plan, trace);
        _faults = new DecidingFaults(World, _random, _workloads.Contains(Workload.Lease) ? Workload.SkewMax * .99 : TimeSpan.FromHours(1));
    }

    public Simulation World { get; }

    public void Run()
    {
        foreach (var node in World.Nodes) node.Start();
        if (World.Plan.HasFounders) CreateTypesSoon();
        World.Advance(TimeSpan.FromMilliseconds(World.Plan.IsScheduleFast ? 300 : 2000));
        var copies = World.Plan.Seed % 3 == 0 ? World.Net.HoldCopies() : null;
        for (var step = 0; step < Steps; step++)
        {
            _faults.Step();
            Send(Pick(_workloads), $"{100 + step}");
            World.Advance(World.Delay(20 + (3 * World.Plan.DelayMax)));
        }

        _faults.End();
        copies?.Close();
        World.Quiesce();
        foreach (var workload in _workloads) CheckHistory(workload);

        Check.That(World.AdvanceUntil(IsAtRest, TimeSpan.FromSeconds(30)), "requests, open slots or retired ids remain");
        World.Converge();
        foreach (var node in World.Nodes) World.Oracles[0].CheckState(node.ReplicaOf(0), node.Name.Text);
    }

    /// <summary>Before the first list of the founders, or among the faults.</summary>
    private void CreateTypesSoon()
    {
        var created = _random.Next(3) == 0 ? World.Delay(20) : World.Delay(World.Plan.IsScheduleFast ? 800 : 2500);
        foreach (var node in World.Nodes) World.After(created + World.Delay(Pick([10, 200])), node.LearnTypes);
    }

    private void Send(Workload workload, string value)
    {
        var recent = _calls.Where(call => call.Key == workload.Key && call.IsAnswered).TakeLast(2);
        var earlier = Pick([.. recent.SelectMany(call => call.Seen.Append(call.Value)).DefaultIfEmpty("0")]);
        var call = workload.CallOf(World, _random.Next(4) == 0 ? null : Pick(workload.Writes), value, earlier);
        if (Pick(World.Nodes) is { KnowsTypes: true } node) _calls.Add(call.SendTo(node));
    }

    private void CheckHistory(Workload workload)
    {
        // A census starts again after 10 s if changes were lost with a disk.
        var endsAt = World.Now + TimeSpan.FromSeconds(15);
        do
        {
            Check.That(World.Now < endsAt, $"there are no faults, but a decision ends with {_calls[^1].Reply}");
            _calls.Add(workload.CallOf(World, write: null).SendTo(Pick(World.Nodes)));
            World.AdvanceUntil(() => _calls[^1].Reply is not null);
            World.Advance(TimeSpan.FromMilliseconds(20));
        }
        while (!_calls[^1].IsAnswered);

        var calls = _calls.FindAll(call => call.Key == workload.Key && !call.IsRefused);
        foreach (var violation in workload.Violations(World, calls)) Check.That(false, $"{Noticed} in the {workload.Key}: {violation}");
        World.Checks.Count(Workload.Kept, calls.Count(call => call is { Decides: true, IsAnswered: true }));
    }

    private bool IsAtRest() => World.Nodes.All(node => !node.HasRequests && (!node.Protocols[0].IsPrimary || IsClosed(node.ReplicaOf(0))));

    private static bool IsClosed(Replica replica) => replica.Ballots.SettlesUpTo == long.MaxValue && replica.Compactions.RetiredIds is [];

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
