namespace GossipCluster.EndToEnd.Tests.Nemesis.Checking;

/// <summary>What clients did to one number that some increment and one collects, and what that allows the number to be.</summary>
/// <remarks>
/// Each increment is another power of four, so a value shows which increments count: one that counts twice sets the bit between two powers.
/// Two collections may return the same increment, as they do on both sides of a split. Several threads may use one instance.
/// </remarks>
internal sealed class CollectedNumber(string key)
{
    /// <summary>The sum of this many powers of four is exact in a score, which is a double.</summary>
    public const int IncrementsMax = 26;

    private readonly Lock _lock = new();
    private readonly List<(long Amount, Phase Outcome)> _increments = [];
    private readonly List<(long? Value, Phase Outcome)> _collections = [];
    private readonly List<long> _shown = [];
    private int _started;
    private bool _hasBlindCollection;

    public string Key => key;

    /// <summary>The sum of the acknowledged increments.</summary>
    public long Acknowledged => SumOf(Phase.Ok);

    /// <summary>The increments that acknowledged collections have returned.</summary>
    public long Collected => TakenBy(Phase.Ok);

    /// <summary>The acknowledged increments that may be gone or not, because a collection had no clear answer.</summary>
    public long Excused => Acknowledged & TakenBy(Phase.Unknown) & ~Collected;

    /// <summary>The amount of the next increment; null if the clients must move on to another key.</summary>
    public long? NextAmount()
    {
        lock (_lock)
        {
            // A collection that has shown no value may still run, so it would excuse every further increment.
            if (_started == IncrementsMax || _hasBlindCollection) return null;

            var amount = 1L << (2 * _started);
            _started++;
            return amount;
        }
    }

    public void RecordIncrement(long amount, Phase outcome)
    {
        lock (_lock) _increments.Add((amount, outcome));
    }

    /// <summary>Records a value that a node has shown, for example in the reply to an increment.</summary>
    public void RecordValue(long value)
    {
        lock (_lock) _shown.Add(value);
    }

    /// <param name="value">What the collection has read; null if the client does not know.</param>
    /// <param name="outcome">The outcome of the reset.</param>
    public void RecordCollection(long? value, Phase outcome)
    {
        lock (_lock)
        {
            _collections.Add((value, outcome));
            _hasBlindCollection |= value is null && outcome == Phase.Unknown;
            if (value is { } shown) _shown.Add(shown);
        }
    }

    /// <summary>Returns the broken promises. Call it when all requests have ended and all replicas are equal.</summary>
    /// <param name="rest">The final value.</param>
    public IEnumerable<Violation> Check(long rest)
    {
        var possible = Acknowledged | SumOf(Phase.Unknown);
        foreach (var value in _shown.Append(rest).Distinct().Where(value => (value & ~possible) != 0))
            yield return Broken("too-many", $"the value {value:x} has {value & ~possible:x}, which counts twice or was never applied");

        var kept = rest & Collected;
        if (kept != 0) yield return Broken("not-reset", $"the final value {rest:x} has {kept:x}, which was collected");

        var lost = Acknowledged & ~Collected & ~Excused & ~rest;
        if (lost != 0) yield return Broken("lost", $"the final value {rest:x} lacks {lost:x}, which was acknowledged and not collected");
    }

    /// <summary>All requests, with hexadecimal amounts.</summary>
    public override string ToString()
    {
        var increments = _increments.Select(increment => $"{increment.Amount:x} {increment.Outcome}");
        var collections = _collections.Select(collection => $"{collection.Value:x} {collection.Outcome}");
        return $"{key}: increments [{string.Join(", ", increments)}], collections [{string.Join(", ", collections)}]";
    }

    private Violation Broken(string kind, string sentence) => new("collected-number", kind, key, sentence);

    private long SumOf(Phase outcome) => _increments.Where(increment => increment.Outcome == outcome).Sum(increment => increment.Amount);

    /// <summary>A collection without a value may have taken any increment.</summary>
    private long TakenBy(Phase outcome) =>
        _collections.Where(collection => collection.Outcome == outcome).Aggregate(0L, (taken, one) => taken | (one.Value ?? ~0L));
}
