using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Simulation.Tests.Queries;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>Clients put, patch, edit and delete documents through all nodes, and repeat their writes, during all kinds of faults.</summary>
internal sealed class DocumentRun : ISeededRun, IClients
{
    /// <summary>Clients only add to this document, and create it if it is missing. So nothing of it may ever be lost.</summary>
    public static readonly Key Cart = Key.Of("documents", "b", "cart");

    private const int Steps = 140;

    // Each increment of a key is another power of four, so that a sum shows which increments it contains, and how often.
    private const int AmountsMax = 30;

    private readonly Random _random;
    private readonly DocumentChecks _checks;
    private readonly QueryClients? _queries;
    private readonly Dictionary<Key, int> _amountCounts = [];
    private int _writeCount;

    public DocumentRun(int seed, DocumentMutant mutant = DocumentMutant.None, bool trace = false)
    {
        _random = new Random(~seed);
        World = new Simulation(PlanOf(seed, _random, mutant), trace, this);
        _checks = new DocumentChecks(World);
        if (mutant == DocumentMutant.None) _queries = new QueryClients(World, Keys, ["/n", "/l", "/o/n"], valueMax: 20);
    }

    public Simulation World { get; }

    public DataType Type => DataType.Document;

    public IReadOnlyList<Key> Keys { get; } = [Cart, Key.Of("documents", "b", "order"), Key.Of("documents", "b", "session")];

    public static SimPlan PlanOf(int seed, Random random, DocumentMutant mutant)
    {
        var plan = SimPlan.Of(seed);
        if (random.Next(6) == 0) plan = plan.WithBusyCounters();
        if (random.Next(8) == 0) plan = plan.InRegions();
        return plan with
        {
            Steps = Steps,
            SliceInterval = plan.SliceInterval ?? TimeSpan.FromMilliseconds(.1),
            BusyType = DataType.Document,
            Replica = plan.Replica with { Features = new(new BrokenDocumentRules(mutant)) },
        };
    }

    public static void Split(Simulation world, Random random)
    {
        var side = world.Nodes.Where(_ => random.Next(2) == 0).ToList();
        world.Net.HealAll();
        foreach (var one in side)
        {
            foreach (var other in world.Nodes.Except(side)) world.Cut(one, other, bothWays: true);
        }
    }

    public void Run()
    {
        World.ValueRead = _checks.CheckValue;
        _queries?.Declare();
        World.Run();
        _queries?.CheckEnd();
        foreach (var key in Keys) _checks.CheckEnd(key);
        _checks.DeleteAll(Keys, Enter(("n", Increment(1L << 60)), ("a", Set("'z'"))));
    }

    public void Write(SimNode node)
    {
        if (_random.Next(30) == 0) Split(World, _random);
        var key = Keys[(_random.Next(5) + 1) / 2];
        var running = World.Nodes.Where(each => each.IsAlive).ToList();
        foreach (var each in running) _checks.CheckValue(key, each.ReplicaOf(World.PartitionOf(key)).Read(key));
        if (running.Count == 0) return;

        _writeCount++;
        if (!node.IsAlive) node = running[_random.Next(running.Count)];
        World.WriteAtRandom(node, key, key == Cart ? AddToCart() : Change(key));
    }

    public void Read(SimNode node)
    {
        World.ReadAtRandom(Keys[_random.Next(Keys.Count)], node);
        _queries?.Begin();
    }

    private EditDocument AddToCart()
    {
        var steps = Enter(("n", Increment(NextAmount(Cart))), ("l", Append($"{_writeCount}")), ($"m{_writeCount}", Set("true")));
        return new EditDocument(Default("{'a':'x','n':0,'l':[]}", steps));
    }

    /// <summary>Creates the document if no node has it. Otherwise most writes would be refused.</summary>
    private Operation Change(Key key) => World.Nodes.Any(node => node.IsAlive && node.ReplicaOf(World.PartitionOf(key)).Has(key))
        ? RandomEdit(_random, () => NextAmount(key), _writeCount)
        : Put("{'a':'x','n':0,'l':[],'o':{'a':'y','n':0,'l':[]}}");

    private long NextAmount(Key key)
    {
        var count = _amountCounts.GetValueOrDefault(key);
        _amountCounts[key] = count + 1;
        return count < AmountsMax ? 1L << (2 * count) : 0;
    }
}
