using System.Collections.Immutable;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Redis;

/// <summary>How the two ends of a <see cref="MemberRange"/> are given.</summary>
internal enum RangeBy
{
    Rank,
    Score,
    Name,
}

/// <summary>A range of a list or sorted set. It is read before the key, because Redis reports a bad range before a wrong type.</summary>
internal abstract class MemberRange
{
    /// <summary>Reads both ends. With <paramref name="fromEnd"/>, the higher one comes first, and ranks count from the end.</summary>
    public static MemberRange Read(Arguments args, RangeBy by, bool fromEnd = false) => by == RangeBy.Rank
        ? new OfRanks(args.NextInteger(), args.NextInteger())
        : new OfValues(Bound.Of(args.Next(), by), Bound.Of(args.Next(), by), fromEnd);

    /// <summary>The ranks of the members in the range, without <c>To</c>.</summary>
    public abstract (int From, int To) RanksIn(ImmutableSortedSet<ScoredMember> members);

    /// <summary>Negative ranks count from the end.</summary>
    private sealed class OfRanks(long first, long last) : MemberRange
    {
        public override (int From, int To) RanksIn(ImmutableSortedSet<ScoredMember> members)
        {
            var length = members.Count;
            var from = (int)Math.Clamp(first < 0 ? first + length : first, 0, length);
            return (from, (int)Math.Clamp(last < 0 ? last + length : last, from - 1, length - 1) + 1);
        }
    }

    private sealed class OfValues(Bound first, Bound last, bool fromEnd) : MemberRange
    {
        public override (int From, int To) RanksIn(ImmutableSortedSet<ScoredMember> members)
        {
            var from = first.CountBefore(members, isUpper: fromEnd);
            var to = last.CountBefore(members, isUpper: !fromEnd);
            if (fromEnd) (from, to) = (members.Count - from, members.Count - to);
            return (from, Math.Max(from, to));
        }
    }

    private readonly record struct Bound(bool IsOpen, Func<ScoredMember, int> Compare)
    {
        public static Bound Of(ReadOnlyMemory<byte> word, RangeBy by)
        {
            var isOpen = word.Span.StartsWith((byte)'(');
            if (by == RangeBy.Score)
            {
                var score = FloatArgument.BoundOf(word.Span[(isOpen ? 1 : 0)..])
                    ?? throw new RedisCommandException("ERR min or max is not a float");
                return new Bound(isOpen, member => member.Score.CompareTo(score));
            }

            return new Bound(isOpen, word.Span switch
            {
                [(byte)'-'] => _ => 1,
                [(byte)'+'] => _ => -1,
                [(byte)'(' or (byte)'[', ..] => member => member.Name.Span.SequenceCompareTo(word.Span[1..]),
                _ => throw new RedisCommandException("ERR min or max not valid string range item"),
            });
        }

        public int CountBefore(ImmutableSortedSet<ScoredMember> members, bool isUpper)
        {
            var (low, high) = (0, members.Count);
            while (low < high)
            {
                var middle = (low + high) / 2;
                var order = Compare(members[middle]);
                if (order < 0 || (order == 0 && IsOpen != isUpper)) low = middle + 1;
                else high = middle;
            }

            return low;
        }
    }
}
