using System.Numerics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>The increments of a member: a counter for whole numbers, and further ones for decimal places.</summary>
/// <remarks>
/// An increment of 1.25 adds 1 to the first counter, and 25 to the counter for two decimal places. Counters already survive retries, resets
/// and id compactions, while sums of floating-point shares would depend on their order. The cost is one more item for each nine decimal
/// places.
/// </remarks>
internal sealed class MemberSum
{
    // A counter has 64 bits on each node. With this many digits, it takes nine billion increments.
    private const int DigitsPerCounter = 9;

    private readonly CounterBuilder _whole = new();
    private Dictionary<int, CounterBuilder>? _fractions;

    // For the member of an element: the increments with ids by their path below the member, and what absorbed places add.
    private Dictionary<ReadOnlyMemory<byte>, ItemView>? _withIds;
    private Dictionary<CounterBuilder, Int128>? _absorbed;

    /// <summary>The absorbed increments that do not count, because another attempt of their write does.</summary>
    public IReadOnlyList<ItemView> Repeats { get; private set; } = [];

    /// <summary>Splits an amount into what it adds to each counter. The part for whole numbers comes last, with 0 places.</summary>
    public static IEnumerable<(int Places, long By)> Split(ExactNumber amount)
    {
        var (rest, places) = amount;
        while (places > 0)
        {
            var digits = Math.Min(places, DigitsPerCounter);
            rest = BigInteger.DivRem(rest, ExactNumber.PowerOfTen(digits), out var part);
            yield return (places, (long)part);
            places -= digits;
        }

        yield return (0, (long)rest);
    }

    /// <summary>The counter of the field with which a path begins.</summary>
    public CounterBuilder CounterAt(ReadOnlySpan<byte> path) =>
        new WireReader(path[2..]).ReadPrefixed() is [<= ExactNumber.PlacesMax and var places] ? FractionOf(places) : _whole;

    /// <summary>Remembers an increment with an id, which a rival object may have too.</summary>
    public void Remember(ReadOnlyMemory<byte> path, in ItemView increment)
    {
        _withIds ??= new(ElementList.ByContent);
        _withIds.TryAdd(path, increment);
    }

    /// <summary>Adds the increments that the same member has got in a rival object. Those with the same id count once.</summary>
    public void Absorb(MemberSum other)
    {
        Add(_whole, other.SumOf(other._whole));
        foreach (var (places, counter) in other._fractions ?? []) Add(FractionOf(places), other.SumOf(counter));

        List<ItemView> repeats = [.. Repeats, .. other.Repeats];
        _withIds ??= new(ElementList.ByContent);
        foreach (var (path, increment) in other._withIds ?? [])
        {
            if (_withIds.TryAdd(path, increment)) continue;

            Add(CounterAt(path.Span), -(Int128)new WireReader(increment.Payload).ReadSigned());
            repeats.Add(increment);
        }

        Repeats = repeats;
    }

    /// <summary>A stored number plus the increments; null if they do not count for this text.</summary>
    /// <remarks>Without a counter for places, they count only for an integer. Documents of 0.5 thus keep their values.</remarks>
    public ExactNumber? AddedTo(ReadOnlySpan<byte> text)
    {
        if (_fractions is null) return JsonText.IntegerOf(text) is { } start ? new ExactNumber(start + SumOf(_whole), 0) : null;

        var sum = ExactNumber.Parse(text) + new ExactNumber(SumOf(_whole), 0);
        foreach (var (places, counter) in _fractions) sum += new ExactNumber(SumOf(counter), places);
        return sum;
    }

    private CounterBuilder FractionOf(int places)
    {
        _fractions ??= [];
        if (!_fractions.ContainsKey(places)) _fractions[places] = new CounterBuilder();
        return _fractions[places];
    }

    private void Add(CounterBuilder counter, Int128 amount)
    {
        _absorbed ??= [];
        _absorbed[counter] = _absorbed.GetValueOrDefault(counter) + amount;
    }

    private Int128 SumOf(CounterBuilder counter) =>
        ((DataValue.Counter)counter.ToValue()).Sum + (_absorbed?.GetValueOrDefault(counter) ?? 0);
}
