using GossipCluster.Documents.Devices;
using GossipCluster.Offline.Protocol;
using GossipCluster.Simulation.Tests.Devices.Fleets;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>Technicians edit jobs as objects, while the office migrates, reassigns and resolves, and the cluster is restored.</summary>
internal sealed class CrewRun : ISeededRun
{
    private const int Steps = 48;
    private const int RoundsMax = 200;

    private readonly Random _random;
    private readonly CrewPlan _plan;
    private readonly Depot _depot;
    private readonly Dispatcher _office;
    private readonly HashSet<Laptop> _offline = [];
    private double _loss;

    public CrewRun(int seed, CrewMutant mutant = CrewMutant.None, bool trace = false)
    {
        World = new Simulation(SimPlan.Of(seed), trace);
        _random = new Random(~seed);
        _plan = CrewPlan.Of(_random, mutant);
        _depot = new Depot(new OneReplica(World, _random, _plan.OfNodes), _random);
        _office = new Dispatcher(_depot, _random);
        _loss = _plan.Loss;
    }

    public Simulation World { get; }

    public void Run()
    {
        World.Trace($"{_plan}");
        _depot.Begin(WorkOrder.New("a"), WorkOrder.New("a") with { Version = _random.Next(2), Owners = ["a", "b"] });
        Laptop[] laptops = [new(_depot, _random, _plan, "a"), new(_depot, _random, _plan, "b")];
        for (var step = 0; step < Steps; step++)
        {
            Operate();
            foreach (var laptop in laptops) Use(laptop);
            World.Advance(World.Delay(40));
            if (step % 4 == 0) _depot.Check();
        }

        _loss = 0;
        World.Advance(TimeSpan.FromSeconds(1));
        foreach (var laptop in laptops) laptop.Restart(hasAllCallbacks: true);
        SyncAll(laptops);
        if (_plan.HasConflicts && _random.OneIn(2))
        {
            _office.ResolveAll();
            World.Advance(TimeSpan.FromSeconds(1));
            SyncAll(laptops);
        }

        var counted = _depot.Check();
        foreach (var laptop in laptops) laptop.CheckEnd(counted, _office.GivenUp);
    }

    private void Operate()
    {
        if (_random.OneIn(7)) _office.Migrate();
        if (_plan.HasConflicts && _random.OneIn(3)) _office.Interfere();
        if (_plan.HasConflicts && _random.OneIn(3)) _office.Resolve();
        if (_plan.HasRestores && _random.OneIn(8)) _depot.BackUp();
        if (_plan.HasRestores && _random.OneIn(16)) _depot.Restore();
    }

    private void Use(Laptop laptop)
    {
        if (_random.OneIn(4)) laptop.Work();
        if (_plan.HasConflicts && _random.OneIn(12)) laptop.HandleFailure();
        if (_random.OneIn(15)) laptop.Restart(hasAllCallbacks: false);
        if (_offline.Contains(laptop) ? _random.OneIn(5) : _random.OneIn(10)) _offline.SymmetricExceptWith([laptop]);
        if (_offline.Contains(laptop)) return;

        Send(laptop, (_random.OneIn(2) ? laptop.Copy.NextReports() : null) ?? laptop.Copy.NextRequest(), answered: null);
    }

    private void Send(Laptop laptop, SyncRequest request, Action<bool>? answered)
    {
        var copy = laptop.Copy;
        var sync = Translation.ToCore(request, laptop.User, Admit);
        var access = new Grant(laptop.User, laptop.User, MayHandOver: false).Access;
        Carry(() =>
        {
            if (_depot.IsRestoring) return;

            _depot.Send(sync with { Access = access, History = _depot.History }, result => Answer(result as DeviceReply));
        });

        void Answer(DeviceReply? reply)
        {
            var isServed = reply is { Status: DeviceStatus.Ok };
            if (isServed) _office.Take(laptop.User, request);
            if (reply?.Status == DeviceStatus.MarkLost) Check.That(condition: false, $"{laptop.User} has lost its mark");
            Carry(() =>
            {
                if (isServed && copy == laptop.Copy) laptop.Receive(request, reply!);
                answered?.Invoke(isServed);
            });
        }

        static DeviceChange Admit(SentChange change) => Translation.ToCore(
            change, [.. change.Steps.Select(Translation.ToCore)], change.Refusal is { } own ? new(own.Error, own.Message) : null);
    }

    private void Carry(Action arrived)
    {
        if (!World.Chance(_loss)) World.After(World.Delay(World.Chance(_loss) ? 150 : 2), arrived);
    }

    /// <summary>Ends after a round in which no laptop has had anything to upload.</summary>
    private void SyncAll(Laptop[] laptops)
    {
        for (var round = 0; round < RoundsMax; round++)
        {
            var quietCount = 0;
            foreach (var laptop in laptops)
            {
                if (laptop.Copy.IsSettled) laptop.Copy.RestartComparison();
                var request = laptop.Copy.NextRequest();
                bool? isServed = null;
                Send(laptop, request, served => isServed = served);
                World.AdvanceUntil(() => isServed is not null);
                if (isServed == true && request.Changes is [] && laptop.Copy.IsSettled) quietCount++;
            }

            if (quietCount == laptops.Length) return;
        }

        Check.That(condition: false, "there are no faults, but the syncs do not end");
    }
}
