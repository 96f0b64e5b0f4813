using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Compares two members of one document or element.</summary>
internal static class MemberPairs
{
    /// <param name="one">The left member.</param>
    /// <param name="side">Where it must lie; null if they must be equal.</param>
    /// <param name="other">The right member.</param>
    public static Clause Compare(QueryMember one, Side? side, QueryMember other)
    {
        var left = Comparable(one, side);
        var right = Comparable(other, side);
        if (!AreStoredAlike(left, right))
            throw Untranslatable.Because($"{one}' and '{other}", "They are stored in different forms. Give both the same type and case.");

        var comparison = new Clause.Comparison(left.Subject, side, right.Subject);
        if (left.Type != typeof(string) || left.Subject.IgnoresCase || (left.Trims && right.Trims)) return comparison;

        // Two different strings that spell the same time are equal for a node, unless it changes their case.
        var asTexts = new Clause.Comparison(left.Subject with { IgnoresCase = true }, side, right.Subject with { IgnoresCase = true });
        return Clause.AllOf(comparison, asTexts);
    }

    private static QueryMember Comparable(QueryMember member, Side? side)
    {
        var tests = new MemberTests(member);
        var hasNames = member.Type.IsEnum && !member.Type.IsDefined(typeof(FlagsAttribute), inherit: false);
        if (side is not null || hasNames) return tests.Sortable();

        tests.RequireComparable();
        if (member.Type == typeof(double) || member.Type == typeof(float)) tests.RequireVerbatim();
        return member;
    }

    private static bool AreStoredAlike(QueryMember one, QueryMember other)
    {
        if (one.Case != other.Case || (one.Function == ValueFunction.Date) != (other.Function == ValueFunction.Date)) return false;
        if (one.Type == typeof(string) && one.Trims != other.Trims) return false;

        // The digits of a float are not those of the double into which C# widens it.
        Type[] types = [one.Type, other.Type];
        if (IsNumber(one) && IsNumber(other)) return !(types.Contains(typeof(float)) && types.Contains(typeof(double)));
        return one.Type == other.Type && StoredForm.Of(one).WritesLike(StoredForm.Of(other));

        static bool IsNumber(QueryMember member) =>
            StoredForm.IsNumber(member.Type) && (StoredForm.Of(member).IsVerbatim || member.Function is not null);
    }
}
