using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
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
    private readonly List<BucketCall> _calls = [];
    private readonly List<SimRequest> _exports = [];

    /// <summary>Less than a receipt lasts.</summary>
    public TimeSpan SkewMax => TimeSpan.FromMinutes(55);

    public static IDecidingClients Of(Random random) => new BucketClients(random);

    public void Send(Simulation world, string value)
    {
        if (random.Next(5) == 0) Export(world, PickNode(world));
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
        var last = ReadAtLast(world);
        var calls = _calls.FindAll(call => !call.IsRefused);
        foreach (var call in calls.Where(call => call.IsAnswered))
            world.Checks.That(AreWhole, call.Room == 0 && _ledger.IsWhole(call.Seen), $"{DecidingRun.Noticed}: {call} sees half a change");

        var steps = calls.ConvertAll(call => new Step(
            call.Name ?? "read", call.Start, call.End, call.Seen.FirstOrDefault(string.Empty), log => $"{log} {call.Name}".Trim()));
        var isLinearizable = Linearizability.Holds(steps, log => last.Seen[0].StartsWith(log, StringComparison.Ordinal));
        world.Checks.That(Workload.Kept, isLinearizable, $"{DecidingRun.Noticed}: the history is not linearizable");
        CheckExports(world);
    }

    private void Export(Simulation world, SimNode node)
    {
        if (!node.IsAlive || !node.KnowsTypes) return;

        world.Trace($"{node.Name} begins the export {_exports.Count}");
        _exports.Add(node.Ask((shard, request) => shard.Parts.Exports.Begin(request, new ReplicaAddress(world.Plan.N, 0), [])));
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
            world.AdvanceUntil(() => _exports[^1].IsAnswered);
            world.Advance(TimeSpan.FromMilliseconds(100));
        }
        while (_exports[^1].Reply is not ExportPart { MayBeTorn: false });

        foreach (var (number, export) in _exports.Index())
        {
            if (export.Reply is not ExportPart { MayBeTorn: false } part) continue;

            var values = Ledger.ValuesIn(part);
            world.Checks.That(
                ExportsAreWhole, _ledger.IsWhole(values), $"{DecidingRun.Noticed}: the export {number} has {string.Join("; ", values)}");
        }
    }

    private BucketCall ReadAtLast(Simulation world)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        do
        {
            Check.That(world.Now < endsAt, $"there are no faults, but a read ends with {_calls[^1].Reply}");
            _calls.Add(new BucketCall(world, Ledger.Read).SendTo(PickNode(world)).Await());
            world.Advance(TimeSpan.FromMilliseconds(20));
        }
        while (!_calls[^1].IsAnswered);

        return _calls[^1];
    }

    private SimNode PickNode(Simulation world) => world.Nodes[random.Next(world.Nodes.Count)];
}
