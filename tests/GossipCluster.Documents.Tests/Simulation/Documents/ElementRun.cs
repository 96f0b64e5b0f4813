using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Simulation.Tests.Checks;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>Clients edit, move and remove the elements of lists, and repeat their writes, during all kinds of faults.</summary>
internal sealed class ElementRun : ISeededRun, IClients
{
    public static readonly Promise AreWellFormed = new("elements and their edits count once", _ => true);
    public static readonly Promise ChangesStay = new("changes of elements stay", _ => false);
    public static readonly Promise OrderStays = new("elements that nobody moved keep their order", _ => true);

    private readonly Random _random;
    private readonly Dictionary<Key, ListWorkload> _workloads;

    public ElementRun(int seed, DocumentMutant mutant = DocumentMutant.None, bool trace = false)
    {
        _random = new Random(~seed);
        _workloads = Keys.ToDictionary(key => key, key => new ListWorkload(_random, resets: key == Keys[^1], mutant));
        World = new Simulation(DocumentRun.PlanOf(seed, _random, mutant), trace, this);
    }

    public Simulation World { get; }

    public DataType Type => DataType.Document;

    /// <summary>Only the last key is ever set, deleted or expired.</summary>
    public IReadOnlyList<Key> Keys { get; } = [Key.Of("documents", "b", "checklist"), Key.Of("documents", "b", "cart")];

    public void Run()
    {
        World.ValueRead = (key, value) => Checked(key, value);
        World.Run();
        foreach (var key in Keys) CheckEnd(key);
        new DocumentChecks(World).DeleteAll(Keys, Edit("/l/~={}/last", Set("true")).Root);
    }

    public void Write(SimNode node)
    {
        if (_random.Next(30) == 0) DocumentRun.Split(World, _random);

        var key = Keys[_random.Next(Keys.Count)];
        var running = World.Nodes.Where(each => each.IsAlive).ToList();
        if (running.Count == 0) return;

        var copies = running.Select(each => each.ReplicaOf(World.PartitionOf(key))).Where(replica => replica.Has(key)).ToList();
        var read = copies.Count == 0 ? null : Checked(key, copies[_random.Next(copies.Count)].Read(key));
        if (!node.IsAlive) node = running[_random.Next(running.Count)];
        World.WriteAtRandom(node, key, _workloads[key].Next(read).Operation);
    }

    public void Read(SimNode node) => World.ReadAtRandom(Keys[_random.Next(Keys.Count)], node);

    private JsonNode? Checked(Key key, DataValue? value)
    {
        var document = NodeOf(value);
        Report(AreWellFormed, ListChecks.FindMalformed(document), key, document);
        return document;
    }

    private void CheckEnd(Key key)
    {
        var workload = _workloads[key];
        var document = Checked(key, World.PrimaryOf(key).Read(key));
        Report(OrderStays, ListChecks.FindDisorder(document, workload), key, document);

        // Another check decides whether it was allowed that every disk with some write was lost.
        var hasLostWrite = World.Oracles[World.PartitionOf(key)].WritesOf(key).Any(write => write.HadNoCopy);
        foreach (var write in workload.Writes)
        {
            if (!AttemptsOf(write).Any(op => op.IsAcknowledged)) continue;

            // Increments and appends expire with their own time.
            if (World.Expires(key) && write.Verb is ListVerb.Count or ListVerb.Tag) continue;

            var fault = ListChecks.FindLost(document, write, workload);
            if (!World.Checks.Excuses(ChangesStay, fault is not null && hasLostWrite)) Report(ChangesStay, fault, key, document);
        }
    }

    private IEnumerable<ClientOp> AttemptsOf(ListWrite write) => World.Ops.Where(op => ReferenceEquals(op.Operation, write.Operation));

    private void Report(Promise promise, string? fault, Key key, JsonNode? document) =>
        World.Checks.That(promise, fault is null, $"{key}: {fault}: {document?.ToJsonString()}");
}
