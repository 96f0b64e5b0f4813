using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>The clients of a <see cref="DecidingRun"/>.</summary>
internal interface IDecidingClients
{
    /// <summary>The most by which two clocks may differ.</summary>
    TimeSpan SkewMax { get; }

    /// <summary>True if the faults may end early, because the clients have got enough answers.</summary>
    bool AreDone => false;

    /// <inheritdoc cref="SimPlan.HasAtomicBucket"/>
    bool HasAtomicBucket => false;

    /// <summary>Adds the settings that only these clients need.</summary>
    SimPlan Adapt(SimPlan plan) => plan;

    /// <summary>Sends a request. No other one has the same value.</summary>
    void Send(Simulation world, string value);

    /// <summary>Checks all answers, after the faults have ended.</summary>
    void CheckHistory(Simulation world);
}

/// <summary>Clients decide through all nodes, during <see cref="DecidingFaults"/>. Then nothing may stay open.</summary>
internal sealed class DecidingRun : ISeededRun
{
    public const string Noticed = "clients notice";

    /// <summary>When decisions must succeed after the faults. A census starts again after 10 s if changes were lost with a disk.</summary>
    public static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(15);

    private const int Steps = 100;

    private readonly Random _random;
    private readonly IDecidingClients _clients;
    private readonly DecidingFaults _faults;

    public DecidingRun(int seed, Func<Random, IDecidingClients> clients, DecidingMutant mutant = DecidingMutant.None, bool trace = false)
    {
        _random = new Random(~seed);
        _clients = clients(_random);
        var n = Pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 5]);
        var plan = SimPlan.Of(seed) with
        {
            Deciding = mutant, N = n, W = (n / 2) + 1, Nodes = 5, Partitions = 1, IsAutomatic = true, IsScheduleFast = _random.Next(2) == 0,
            Expires = false, HasEqualClocks = true, DelayMax = Pick([3, 3, 10, 30]), Loss = Pick([0, 0, .05]),
            CrashBetweenEffects = Pick([0, 0, .001]), RetryWindow = TimeSpan.FromSeconds(2), PaceMax = 64 << 20, EventsMax = 300_000,
            SliceInterval = TimeSpan.FromMilliseconds(.1),
            HasFounders = n != Founding.FoundersN, HasAtomicBucket = _clients.HasAtomicBucket,
        };
        if (seed % 3 == 0) plan = plan with { Replica = plan.Replica with { AliasBytesMin = 1 } };
        if (_random.Next(8) == 0) plan = plan.InRegions() with { FirstMembers = 6 };
        World = new Simulation(_clients.Adapt(plan), trace);
        _faults = new DecidingFaults(World, _random, _clients.SkewMax);
    }

    public Simulation World { get; }

    public void Run()
    {
        foreach (var node in World.Nodes) node.Start();
        if (World.Plan.HasFounders) CreateTypesSoon();
        World.Advance(TimeSpan.FromMilliseconds(World.Plan.IsScheduleFast ? 300 : 2000));
        var copies = World.Plan.Seed % 3 == 0 ? World.Net.HoldCopies() : null;
        for (var step = 0; step < Steps && !_clients.AreDone; step++)
        {
            _faults.Step();
            _clients.Send(World, $"{100 + step}");
            World.Advance(World.Delay(20 + (3 * World.Plan.DelayMax)));
        }

        _faults.End();
        copies?.Close();
        World.Quiesce();
        _clients.CheckHistory(World);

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

    private bool IsAtRest() => World.Nodes.All(node => !node.HasRequests && (!node.Protocols[0].IsPrimary || IsClosed(node.ReplicaOf(0))));

    private static bool IsClosed(Replica replica) => replica.Ballots.SettlesUpTo == long.MaxValue && replica.Compactions.RetiredIds is [];

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
