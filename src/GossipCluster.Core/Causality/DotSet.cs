using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace GossipCluster.Core.Causality;

/// <summary>An immutable set of dots. The <em>clock</em> of a replica is such a set: all dots that the replica has ever seen, live or superseded.</summary>
/// <remarks>
/// The set keeps a sorted list of disjoint, non-adjacent counter ranges for each replica id. The range that starts at 1 is the base of a version
/// vector. The other ranges are what a bitmapped version vector (Goncalves et al., DottedDB, SRDS 2017, section III) keeps as bits above the base.
/// Ranges are used instead of bits because a fallback holds dots far above a base that it never had: a bitmap would cost one bit for each dot in
/// between. An isolated dot takes 16 bytes, until a sync closes the gap.
/// The form is canonical: sets with the same dots are equal in memory and have the same bytes on the wire. A lookup
/// scans the few replica ids, then takes O(log n) in the number of ranges of one replica id.
/// </remarks>
public sealed partial class DotSet : IEquatable<DotSet>, IEnumerable<DotRange>
{
    /// <summary>The empty set.</summary>
    public static readonly DotSet Empty = new([], 0);

    private readonly Run[] _runs;
    private readonly int _count;

    private DotSet(Run[] runs, int count)
    {
        _runs = runs;
        _count = count;
    }

    /// <summary>True if the set has no dots.</summary>
    public bool IsEmpty => _count == 0;

    /// <summary>The number of replica ids that have dots in the set.</summary>
    public int ReplicaCount => _count;

    /// <summary>The number of dots.</summary>
    public long Count
    {
        get
        {
            long total = 0;
            foreach (var range in this) total += range.Count;
            return total;
        }
    }

    private ReadOnlySpan<Run> Runs => _runs.AsSpan(0, _count);

    /// <summary>Creates a set of consecutive dots, both ends included.</summary>
    public static DotSet Of(ReplicaId replica, long first, long last) => new([new Run(replica, new CounterRange(first, last))], 1);

    /// <summary>True if the dot is in the set.</summary>
    public bool Contains(ReplicaId replica, long counter) => ContainsAll(replica, counter, counter);

    /// <summary>True if all of the consecutive dots are in the set.</summary>
    public bool ContainsAll(ReplicaId replica, long first, long last) => CounterRanges.ContainsAll(RangesOf(replica), first, last);

    /// <summary>The greatest counter of a replica id, or 0 if the set has no dots of it.</summary>
    public long LastOf(ReplicaId replica)
    {
        var ranges = RangesOf(replica);
        return ranges.IsEmpty ? 0 : ranges[^1].Last;
    }

    /// <summary>The sorted counter ranges of a replica id; empty if the set has no dots of it.</summary>
    public ReadOnlySpan<CounterRange> RangesOf(ReplicaId replica)
    {
        foreach (ref readonly var run in Runs)
        {
            if (run.Replica.Equals(replica)) return run.Span;
        }

        return default;
    }

    /// <summary>The replica ids that have dots in the set, in ascending order.</summary>
    public IEnumerable<ReplicaId> Replicas
    {
        get
        {
            for (var i = 0; i < _count; i++) yield return _runs[i].Replica;
        }
    }

    /// <summary>True if every dot of <paramref name="other"/> is in this set.</summary>
    public bool Dominates(DotSet other)
    {
        if (ReferenceEquals(this, other)) return true;
        foreach (ref readonly var theirs in other.Runs)
        {
            var ours = RangesOf(theirs.Replica);
            foreach (var range in theirs.Span)
            {
                if (!CounterRanges.ContainsAll(ours, range.First, range.Last)) return false;
            }
        }

        return true;
    }

    /// <summary>True if the two sets have a dot in common.</summary>
    public bool Overlaps(DotSet other)
    {
        foreach (ref readonly var theirs in other.Runs)
        {
            var ours = RangesOf(theirs.Replica);
            if (ours.IsEmpty) continue;
            foreach (var range in theirs.Span)
            {
                if (CounterRanges.ContainsAny(ours, range.First, range.Last)) return true;
            }
        }

        return false;
    }

    /// <summary>The dots that this set has and <paramref name="other"/> does not. For two clocks, that is exactly what a sync must send.</summary>
    public DotSet Except(DotSet other)
    {
        if (IsEmpty || other.IsEmpty) return this;
        if (other.Dominates(this)) return Empty;
        var runs = new Run[_count];
        var count = 0;
        foreach (ref readonly var run in Runs)
        {
            var theirs = other.RangesOf(run.Replica);
            var left = theirs.IsEmpty ? run : Run.Of(run.Replica, CounterRanges.Except(run.Span, theirs));
            if (left.Count > 0) runs[count++] = left;
        }

        return count == 0 ? Empty : new DotSet(runs, count);
    }

    /// <summary>The dots that are in both sets.</summary>
    public DotSet Intersect(DotSet other)
    {
        if (Dominates(other)) return other;
        if (other.Dominates(this)) return this;
        var runs = new Run[_count];
        var count = 0;
        foreach (ref readonly var run in Runs)
        {
            var both = Run.Of(run.Replica, CounterRanges.Intersect(run.Span, other.RangesOf(run.Replica)));
            if (both.Count > 0) runs[count++] = both;
        }

        return count == 0 ? Empty : new DotSet(runs, count);
    }

    /// <summary>The dots that are in at least one of the two sets.</summary>
    public DotSet Union(DotSet other)
    {
        if (Dominates(other)) return this;
        if (other.Dominates(this)) return other;
        var builder = ToBuilder();
        builder.Add(other);
        return builder.ToSet();
    }

    /// <summary>This set without the dots of one replica id.</summary>
    public DotSet Without(ReplicaId replica)
    {
        var kept = Array.FindAll(Runs.ToArray(), run => !run.Replica.Equals(replica));
        return kept.Length == _count ? this : new DotSet(kept, kept.Length);
    }

    /// <summary>Creates a builder that starts with the dots of this set. O(1): the arrays are shared until the builder changes them.</summary>
    public Builder ToBuilder() => new Builder().Set(this);

    /// <summary>Lists the ranges, ordered by replica id, then counter.</summary>
    public Enumerator GetEnumerator() => new(this);

    IEnumerator<DotRange> IEnumerable<DotRange>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <inheritdoc/>
    public bool Equals(DotSet? other)
    {
        if (ReferenceEquals(this, other)) return true;
        if (other is null || other._count != _count) return false;
        for (var i = 0; i < _count; i++)
        {
            if (!_runs[i].Replica.Equals(other._runs[i].Replica) || !_runs[i].Span.SequenceEqual(other._runs[i].Span)) return false;
        }

        return true;
    }

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as DotSet);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = (ulong)_count;
        foreach (ref readonly var run in Runs) hash = (hash * 0x9E3779B97F4A7C15) ^ run.Replica.Generation ^ (ulong)run.Span[^1].Last;
        return hash.GetHashCode();
    }

    /// <inheritdoc/>
    public override string ToString() =>
        "{" + string.Join(' ', this.Select(range => range.First == range.Last ? $"{range.Replica}:{range.First}" : $"{range.Replica}:{range.First}-{range.Last}")) + "}";

    /// <summary>Enumerates the ranges of a set without an allocation.</summary>
    public struct Enumerator(DotSet set) : IEnumerator<DotRange>
    {
        private int _run;
        private int _next;

        /// <inheritdoc/>
        public DotRange Current { get; private set; }

        readonly object IEnumerator.Current => Current;

        /// <inheritdoc/>
        public bool MoveNext()
        {
            if (_run == set._count) return false;
            ref readonly var run = ref set._runs[_run];
            var range = run.Span[_next++];
            Current = new DotRange(run.Replica, range.First, range.Last);
            if (_next == run.Count) (_run, _next) = (_run + 1, 0);
            return true;
        }

        void IEnumerator.Reset() => (_run, _next) = (0, 0);

        readonly void IDisposable.Dispose()
        {
        }
    }

    /// <summary>The dots of one replica id. Nearly always they are one range, which needs no array.</summary>
    internal readonly struct Run
    {
        public readonly ReplicaId Replica;
        public readonly CounterRange[]? Several;
        public readonly int Count;
        private readonly CounterRange _only;

        public Run(ReplicaId replica, CounterRange only) => (Replica, _only, Count) = (replica, only, 1);

        public Run(ReplicaId replica, CounterRange[] several, int count) => (Replica, Several, Count) = (replica, several, count);

        [UnscopedRef]
        public ReadOnlySpan<CounterRange> Span => Several is null ? new ReadOnlySpan<CounterRange>(in _only) : Several.AsSpan(0, Count);

        public static Run Of(ReplicaId replica, CounterRange[] ranges) =>
            ranges is [var only] ? new(replica, only) : new(replica, ranges, ranges.Length);
    }
}
