using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>Parts of indexes that together have all matches of a filter.</summary>
internal sealed record Lookup(Condition.Test[] Tests, long EntryCount)
{
    // Counting an entry is far cheaper than testing it. But a narrow query should not even count all entries of its wide conditions.
    private const long FirstLimit = 512;
    private const long LimitGrowth = 4;

    /// <summary>The smallest lookup for a <see cref="Widening.Widened"/> filter. That can be all keys.</summary>
    public static Lookup Smallest(Condition filter, IBucketIndexes indexes)
    {
        var orAllKeys = new Condition.All([filter, new Condition.Test(Operand.OfKey, ValueSet.All)]);
        for (var limit = FirstLimit; ; limit *= LimitGrowth)
        {
            if (Below(limit, orAllKeys, indexes) is { } lookup) return lookup;
        }
    }

    /// <summary>The smallest lookup; null unless it has fewer entries than a limit.</summary>
    public static Lookup? Below(long limit, Condition filter, IBucketIndexes indexes)
    {
        if (filter is Condition.All all)
            return all.Parts.Aggregate(default(Lookup), (best, part) => Below(best?.EntryCount ?? limit, part, indexes) ?? best);
        if (filter is Condition.Either either) return UnionBelow(limit, either.Parts, indexes);

        var test = (Condition.Test)filter;
        var subject = Subject.Of(test.Operand);
        var count = indexes.Has(subject) ? indexes.Count(subject, test.Values, limit) : limit;
        return count < limit ? new Lookup([test], count) : null;
    }

    private static Lookup? UnionBelow(long limit, Condition[] alternatives, IBucketIndexes indexes)
    {
        var union = new Lookup([], EntryCount: 0);
        foreach (var alternative in alternatives)
        {
            if (Below(limit - union.EntryCount, alternative, indexes) is not { } next) return null;
            union = new Lookup([.. union.Tests, .. next.Tests], union.EntryCount + next.EntryCount);
        }

        return union;
    }
}
