using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Simulation.Tests.Atomic.UserCall;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Each transaction adds one new member to two documents. So a read of either shows a set of transactions.</summary>
/// <remarks>They are linearizable if all sets form a chain, and nothing misses a transaction that was known before it began.</remarks>
internal sealed class ReadingClients(Random random) : IDecidingClients
{
    public static readonly Promise AreLinearizable = new("reads that share a decision are linearizable", _ => true);

    private static readonly string[] Names = ["a", "b"];

    private readonly Dictionary<string, (UserCall Call, HashSet<string> Before)> _writes = new(StringComparer.Ordinal);
    private readonly List<(KeyRead Read, HashSet<string> Before)> _reads = [];

    public TimeSpan SkewMax => TimeSpan.FromMilliseconds(200);

    public void Send(Simulation world, string value)
    {
        var known = Known();
        var patch = Patch($"{{'{value}':1}}");
        switch (random.Next(3))
        {
            case 0:
                _writes[value] = (new UserCall(world, BatchOf(Names.Select(name => StepOf(name, patch)))).SendTo(AnyNode(world)), known);
                break;
            case 1:
                new UserCall(world, BatchOf(StepOf("other", patch))).SendTo(AnyNode(world));
                break;
        }

        Read(world, AnyNode(world), known);
        Read(world, AnyNode(world), known);
    }

    public void CheckHistory(Simulation world)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        var countBefore = _reads.Count;
        while (_reads.Skip(countBefore).All(one => one.Read.Members is null))
        {
            Check.That(world.Now < endsAt, "there are no faults, but no read succeeds");
            Read(world, AnyNode(world), Known());
            world.Advance(TimeSpan.FromMilliseconds(200));
        }

        HashSet<string> smaller = [];
        foreach (var (read, before) in _reads.Where(one => one.Read.Members is not null).OrderBy(one => one.Read.Members!.Count))
        {
            var seen = read.Members!;
            var isRight = seen.IsSupersetOf(smaller) && seen.IsSupersetOf(before) && seen.All(one => _writes[one].Before.IsSubsetOf(seen));
            world.Checks.That(AreLinearizable, isRight, $"{DecidingRun.Noticed}: a read shows {string.Join(' ', seen)}");
            smaller = seen;
        }
    }

    private void Read(Simulation world, SimNode node, HashSet<string> known) =>
        _reads.AddRange(KeyRead.Together(world, node, random.GetItems(Names, random.Next(1, 4))).Select(read => (read, known)));

    private HashSet<string> Known() =>
    [
        .. _writes.Where(write => write.Value.Call.Result is not null).Select(write => write.Key),
        .. _reads.Select(one => one.Read.Members).MaxBy(members => members?.Count) ?? [],
    ];

    private SimNode AnyNode(Simulation world) => world.Nodes[random.Next(world.Nodes.Count)];
}
