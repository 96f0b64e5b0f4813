using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Compares the final values of grow-only sets and HyperLogLogs with what clients have written.</summary>
internal sealed class ValueChecks(Simulation world, Key key, Replica replica)
{
    private readonly List<ClientWrite> _writes = ClientWrite.All(world, key, replica.Clock);

    public void CheckGrowOnlySet()
    {
        var elements = (replica.Read(key) as DataValue.Elements)?.Texts.ToHashSet() ?? [];
        var (certain, possible) = ElementsOf(Promise.GrowOnlyElements, operation => (operation as Operation.AddToGSet)?.Add);
        Check.That(
            certain.IsSubsetOf(elements) && possible.IsSupersetOf(elements),
            $"{key} has {Show(elements)}, but it must have {Show(certain)} and may have {Show(possible)}");
    }

    /// <summary>The estimate grows with each element, so it lies between those of the certain and of the possible elements.</summary>
    public void CheckHyperLogLog()
    {
        var estimate = (replica.Read(key) as DataValue.Hll)?.Estimate ?? 0;
        var (certain, possible) = ElementsOf(Promise.Estimates, operation => (operation as Operation.AddToHll)?.Add);
        Check.That(
            EstimateOf(certain) <= estimate && estimate <= EstimateOf(possible),
            $"{key} counts {estimate}, but it must count {Show(certain)} and may count {Show(possible)}");
    }

    private (HashSet<string> Certain, HashSet<string> Possible) ElementsOf(
        Promise promise, Func<Operation, IReadOnlyList<ReadOnlyMemory<byte>>?> added)
    {
        HashSet<string> certain = [], possible = [];
        var adds = _writes.FindAll(write => added(write.Operation) is not null);
        Count(promise, adds);
        foreach (var write in adds)
        {
            var elements = added(write.Operation)!.Select(element => Encoding.UTF8.GetString(element.Span)).ToList();
            if (write.Fate == Fate.Present) certain.UnionWith(elements);
            if (write.Fate is not (Fate.Absent or Fate.Deleted)) possible.UnionWith(elements);
        }

        return (certain, possible);
    }

    /// <summary>Only a write that was applied and has a certain fate counts as checked.</summary>
    private void Count(Promise promise, List<ClientWrite> writes)
    {
        foreach (var fate in writes.Select(write => write.Fate))
        {
            if (!world.Checks.Excuses(promise, fate == Fate.Lost) && fate is Fate.Present or Fate.Deleted) world.Checks.Count(promise, 1);
        }
    }

    private static long EstimateOf(IEnumerable<string> elements)
    {
        var registers = new HllRegisters();
        foreach (var element in elements) registers.Add(Encoding.UTF8.GetBytes(element), out _);
        return registers.Estimate();
    }

    private static string Show(IEnumerable<string> elements) => $"{{{string.Join(' ', elements.Order(StringComparer.Ordinal))}}}";
}
