using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Clients that move amounts between keys and jobs between lists, and an operator who takes backups meanwhile.</summary>
internal sealed class BucketClients(Random random) : IDecidingClients
{
    public static readonly Promise AreWhole = new("reads of an atomic bucket see whole transactions", _ => true);
    public static readonly Promise ExportsAreWhole = new("exports have whole transactions", _ => true);

    // Enough for the replies to all changes, but not for one that repeats a longer text.
    private const int SmallRoom = 4000;

    private static readonly string TooLong = new('x', SmallRoom);

    private readonly Ledger _ledger = new();
    private readonly Workers _workers = new(random);
    private readonly List<BucketCall> _calls = [];
    private readonly List<ExportReader> _exports = [];

    public bool HasAtomicBucket => true;

    /// <summary>Less than a receipt lasts.</summary>
    public TimeSpan SkewMax => TimeSpan.FromMinutes(55);

    public static IDecidingClients Of(Random random) => new BucketClients(random);

    public void Send(Simulation world, string value)
    {
        if (random.Next(5) == 0) Export(world, PickNode(world));
        if (PickNode(world) is { KnowsTypes: true } ofWorker) _workers.Send(world, ofWorker, value);
        var call = random.Next(12) switch
        {
            0 or 1 => new BucketCall(world, Ledger.Read),
            2 => new BucketCall(world, $"{Ledger.Read}; KEYS.READY todo list") { Patience = TimeSpan.FromMilliseconds(200) },
            3 => new BucketCall(world, $"{_ledger.Add(value, random)}; SET spare {TooLong}; GET spare") { Name = value, Room = SmallRoom },
            _ => new BucketCall(world, $"{Ledger.Read}; {_ledger.Add(value, random)}") { Name = value },
        };
        if (PickNode(world) is { KnowsTypes: true } node) _calls.Add(call.SendTo(node));
    }

    public void CheckHistory(Simulation world)
    {
        var last = Decide(world, Ledger.Read, name: null);
        _calls.Add(last);
        var calls = _calls.FindAll(call => !call.IsRefused);
        foreach (var call in calls.Where(call => call.IsAnswered))
            world.Checks.That(AreWhole, call.Room == 0 && _ledger.IsWhole(call.Seen), $"{DecidingRun.Noticed}: {call} sees half a change");

        var steps = calls.ConvertAll(call => new Step(
            call.Name ?? "read", call.Start, call.End, call.Seen.FirstOrDefault(string.Empty), log => $"{log} {call.Name}".Trim()));
        var isLinearizable = Linearizability.Holds(steps, log => last.Seen[0].StartsWith(log, StringComparison.Ordinal));
        world.Checks.That(Workload.Kept, isLinearizable, $"{DecidingRun.Noticed}: the history is not linearizable");
        _workers.Check(world, commands => Decide(world, commands, name: "last"));
        CheckExports(world);
    }

    private void Export(Simulation world, SimNode node)
    {
        if (!node.IsAlive || !node.KnowsTypes) return;

        world.Trace($"{node.Name} begins the export {_exports.Count}");
        _exports.Add(new ExportReader(world, node));
        _exports[^1].Begin();
    }

    /// <summary>The last export shows that exports succeed without faults. It is refused while a node has too many earlier ones.</summary>
    private void CheckExports(Simulation world)
    {
        var endsAt = world.Now + TimeSpan.FromSeconds(5);
        do
        {
            Check.That(world.Now < endsAt, "there are no faults, but no export is whole");
            var primaries = world.Rings[^1].PreferenceList(0).Primaries(world.Plan.N).ToArray();
            Export(world, world.Node(primaries[random.Next(primaries.Length)]));
            world.AdvanceUntil(() => _exports[^1].HasEnded);
            world.Advance(TimeSpan.FromMilliseconds(100));
        }
        while (!_exports[^1].ClaimsToBeWhole);

        foreach (var (number, export) in _exports.Index())
        {
            if (!export.ClaimsToBeWhole) continue;

            var values = Ledger.ValuesIn(export.Parts);
            world.Checks.That(
                ExportsAreWhole, _ledger.IsWhole(values), $"{DecidingRun.Noticed}: the export {number} has {string.Join("; ", values)}");
        }
    }

    private BucketCall Decide(Simulation world, string commands, string? name)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        while (true)
        {
            var call = new BucketCall(world, commands) { Name = name }.SendTo(PickNode(world)).Await();
            world.Advance(TimeSpan.FromMilliseconds(20));
            if (call.IsAnswered) return call;

            Check.That(world.Now < endsAt, $"there are no faults, but {call} ends with {call.Reply}");
        }
    }

    private SimNode PickNode(Simulation world) => world.Nodes[random.Next(world.Nodes.Count)];
}
