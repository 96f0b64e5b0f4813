using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Indexes;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Clients edit and query so many documents that results have several pages, under all faults of the simulation.</summary>
internal class QueryRun : ISeededRun
{
    private const int Steps = 130;
    private const int ValueMax = 5;

    protected static readonly Key[] Keys = [.. Enumerable.Range(0, 8).Select(number => Key.Of("orders", "b", $"d{number}"))];

    private readonly Random _random;
    private readonly QueryClients _queries;

    public QueryRun(int seed, QueryMutant mutant = QueryMutant.None, bool trace = false)
        : this(seed, new SimIndexRules(mutant), ["/v", "/o/v", IndexList.Keys], trace)
    {
    }

    protected QueryRun(int seed, SimIndexRules rules, string[] indexes, bool trace)
    {
        _random = new Random(seed);
        var plan = SimPlan.Of(seed);
        plan = plan with { StartsSynced = true, DelayMax = Math.Min(plan.DelayMax, 80), EventsMax = 200_000 };
        World = new Simulation(seed % 23 == 0 ? plan.InRegions() : plan, trace) { IndexRules = rules };
        _queries = new QueryClients(World, Keys, indexes, ValueMax);
    }

    public Simulation World { get; }

    protected Random Random => _random;

    protected QueryClients Queries => _queries;

    private string Number => $"{_random.Next(ValueMax)}";

    public void Run()
    {
        foreach (var node in World.Nodes) node.Start();
        World.Advance(TimeSpan.FromSeconds(1));
        World.Round();
        foreach (var key in Keys) Write(key, NewDocument());
        _queries.Declare();
        for (var step = 0; step < Steps; step++)
        {
            if (World.Plan.Seed % 5 == 0 && step is (60 or 70)) _queries.Declare(areDropped: step == 60);
            Step();
            World.Advance(World.Delay(20));
        }

        World.Quiesce();
        CheckEnd();
    }

    protected virtual void BeginQuery() => _queries.Begin();

    protected virtual void CheckEnd() => _queries.CheckEnd();

    private void Step()
    {
        var choice = _random.Next(100);
        if (choice < 40) Write(Keys[_random.Next(Keys.Length)], NextOperation());
        else if (choice < 60) BeginQuery();
        else if (choice < 85) World.Housekeeping();
        else World.Nemesis();
    }

    protected virtual Operation NextOperation() => _random.Next(12) switch
    {
        0 => Operation.Delete.Instance,
        1 or 2 => NewDocument(),
        3 => Edit("/o", _random.Next(2) == 0 ? Set(Number) : Set($"{{'v':{Number}}}")),
        4 or 5 => Edit("/o/v", _random.Next(2) == 0 ? Set(Number) : Append(Number)),
        6 => Edit("/v", Remove),
        7 => Edit("/v", Set(_random.Next(2) == 0 ? "\"text\"" : $"[{Number},{Number}]")),
        > 8 when World.Plan.Seed % 2 == 0 => Edit("/v", Increment(_random.Next(-1, 3))),
        _ => Edit("/v", Set(Number)),
    };

    protected virtual Operation NewDocument() => Put($"{{'v':{Number},'o':{{'v':[{Number}]}}}}");

    private void Write(Key key, Operation operation)
    {
        var plan = World.Plan;
        var node = World.Nodes[_random.Next(World.Nodes.Count)];
        WriteId? id = plan.RetryWindow is null ? null : World.NewWriteId();
        if (node.IsAlive) World.Write(node, key, DataType.Document, operation, id: id, timeToLive: plan.Expires ? NextLife() : null);
    }

    private TimeToLive? NextLife()
    {
        TimeSpan? renewed = _random.Next(4) == 0 ? TimeSpan.FromMilliseconds(_random.Next(100, 2000)) : null;
        if (!World.Plan.UsesCovers) return new TimeToLive(TimeToLive.Never, renewed);
        return renewed is null ? null : new TimeToLive(null, renewed);
    }
}
