using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Compares the final values of counters, grow-only sets and HyperLogLogs with what clients have written.</summary>
internal sealed class ValueChecks(Simulation world, Key key, Replica replica)
{
    private readonly List<ClientWrite> _writes = ClientWrite.All(world, key, replica.Clock);
    private readonly List<Write> _lost = [.. world.Lost.Of(key, replica.Clock)];
    private readonly DotSet _clock = world.Oracles[world.PartitionOf(key)].Present(replica.Clock);

    private Oracle Oracle => world.Oracles[world.PartitionOf(key)];

    /// <summary>Checks a counter, or the counter in a map.</summary>
    public void CheckCounter()
    {
        var value = replica.Read(key);
        if (value is DataValue.Map map) value = map.Fields.Select(field => field.Value).OfType<DataValue.Counter>().SingleOrDefault();
        var sum = (value as DataValue.Counter)?.Sum ?? 0;
        var increments = _writes.Where(write => AmountOf(write.Operation) != 0).ToList();
        var certain = increments.Where(write => write.Fate == Fate.Present).Sum(write => AmountOf(write.Operation));
        Count(Promise.CounterSums, increments);
        var optional = increments.Where(write => write.Fate is Fate.Open or Fate.Lost).Select(write => AmountOf(write.Operation)).ToList();
        foreach (var write in increments)
        {
            var doubled = write.Writes.SelectMany(SharesWith).Distinct()
                .Where(share => world.Checks.Excuses(Promise.CounterSums, IsStranded(share)));
            optional.AddRange(doubled.Select(_ => AmountOf(write.Operation)));
        }

        Check.That(
            IsSumOfSome(sum - certain, optional),
            $"{key} is {sum}, but the sum of the increments is {certain} and some of {string.Join(' ', optional)}");
    }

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

    /// <summary>The items that include an increment: its own, and those of the writes that replaced them.</summary>
    private IEnumerable<Oracle.LiveItem> SharesWith(Write write) => _lost.Count == 0 ? [] : write.Items.Where(IsAmount)
        .SelectMany(item => Oracle.KillersOf(item.Dot).SelectMany(SharesWith).Prepend(item));

    /// <summary>True for a share whose successor lost all its copies, while a later share exists that includes both.</summary>
    private bool IsStranded(Oracle.LiveItem share) => !Oracle.KillersOf(share.Dot, replica.Clock).Any()
        && Oracle.KillersOf(share.Dot).Where(_lost.Contains).SelectMany(SharesWith)
            .Any(later => _clock.Contains(Oracle.Present(later.Dot)));

    private static bool IsAmount(Oracle.LiveItem item)
    {
        ItemPath.LastNodeOf(item.Path, out var type);
        return type == DataType.Counter && !item.IsNote;
    }

    /// <summary>Only a write that was applied and has a certain fate counts as checked.</summary>
    private void Count(Promise promise, List<ClientWrite> writes)
    {
        foreach (var fate in writes.Select(write => write.Fate))
        {
            if (!world.Checks.Excuses(promise, fate == Fate.Lost) && fate is Fate.Present or Fate.Deleted) world.Checks.Count(promise, 1);
        }
    }

    private static long AmountOf(Operation operation) => operation switch
    {
        Operation.Increment increment => increment.By,
        Operation.UpdateMap { Update: [{ Operation: Operation.Increment increment }] } => increment.By,
        _ => 0,
    };

    /// <summary>Random runs increment by powers of four, so the sum shows which increments count, and few candidates remain.</summary>
    private static bool IsSumOfSome(Int128 sum, List<long> amounts)
    {
        HashSet<Int128> rests = [sum];
        var left = amounts.Aggregate(Int128.Zero, (all, amount) => all + Math.Abs(amount));
        foreach (var amount in amounts.OrderByDescending(Math.Abs))
        {
            left -= Math.Abs(amount);
            rests = [.. rests.SelectMany(rest => (Int128[])[rest, rest - amount]).Where(rest => Int128.Abs(rest) <= left)];
        }

        return rests.Contains(0);
    }

    private static long EstimateOf(IEnumerable<string> elements)
    {
        var registers = new HllRegisters();
        foreach (var element in elements) registers.Add(Encoding.UTF8.GetBytes(element), out _);
        return registers.Estimate();
    }

    private static string Show(IEnumerable<string> elements) => $"{{{string.Join(' ', elements.Order(StringComparer.Ordinal))}}}";
}
