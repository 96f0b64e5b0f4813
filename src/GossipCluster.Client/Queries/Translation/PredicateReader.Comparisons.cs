using System.Linq.Expressions;

namespace GossipCluster.Client.Queries;

/// <content>The operators that compare.</content>
internal sealed partial class PredicateReader
{
    /// <summary>Separates the side that depends on the document from the side that is a value.</summary>
    private static (Expression Named, object? Value, bool IsSwapped) SidesOf(Expression left, Expression right, Expression whole)
    {
        if (CapturedValues.IsValue(right)) return (left, CapturedValues.Of(right), false);
        if (CapturedValues.IsValue(left)) return (right, CapturedValues.Of(left), true);
        throw Untranslatable.Because(whole, "Two members can be compared with Equals, and with operators such as == and <.");
    }

    /// <summary>Null for <c>==</c> and <c>!=</c>.</summary>
    private static Side? SideOf(BinaryExpression comparison, bool isSwapped) => comparison.NodeType switch
    {
        ExpressionType.Equal or ExpressionType.NotEqual => null,
        ExpressionType.GreaterThan => new Side(IsAbove: !isSwapped, IncludesBound: false),
        ExpressionType.GreaterThanOrEqual => new Side(IsAbove: !isSwapped, IncludesBound: true),
        ExpressionType.LessThan => new Side(IsAbove: isSwapped, IncludesBound: false),
        ExpressionType.LessThanOrEqual => new Side(IsAbove: isSwapped, IncludesBound: true),
        _ => throw Untranslatable.Because(comparison, "Combine conditions with &&, || and !."),
    };

    private static bool IsPredicate(Expression part) => part.Type == typeof(bool) && part.NodeType != ExpressionType.Coalesce;

    private Clause Compare(BinaryExpression comparison)
    {
        var left = Simplified(comparison.Left);
        var right = Simplified(comparison.Right);
        if (!CapturedValues.IsValue(left) && !CapturedValues.IsValue(right))
        {
            var pair = ComparePair(left, SideOf(comparison, isSwapped: false), right, ignoresCase: false);
            return comparison.NodeType == ExpressionType.NotEqual ? pair.Negated() : pair;
        }

        var (named, value, isSwapped) = SidesOf(left, right, comparison);
        var side = SideOf(comparison, isSwapped);
        var condition = named switch
        {
            MethodCallExpression { Method.Name: "Compare" or "CompareOrdinal" or "CompareTo" } call
                when value is 0 && IsOfFramework(call) => CompareByMethod(call, side),
            _ when side is null && value is not null && MaskIn(named) is var (flags, mask) =>
                new FlagTests(Use(root.Find(flags))).Masked(mask, FlagTests.BitsOf(value)),
            MemberExpression { Member.Name: "Year", Expression: { } time } when DateOf(time) is { } date && value is int year =>
                CompareYear(date, side, year),
            _ when AsksForElements(side, value) is { } wantsSome && CountedBy(named) is { } hasElements =>
                wantsSome ? hasElements : hasElements.Negated(),
            _ => side is { } one ? Beyond(named, one, value) : Equal(named, value),
        };
        return comparison.NodeType == ExpressionType.NotEqual ? Negate(condition) : condition;
    }

    /// <summary>Resolves an optional filter as in <c>wanted ?? x.State</c>, and spells <c>GetValueOrDefault</c> with <c>??</c>.</summary>
    private static Expression Simplified(Expression operand) => operand switch
    {
        _ when CapturedValues.IsValue(operand) => operand,
        BinaryExpression { NodeType: ExpressionType.Coalesce, Conversion: null } choice when CapturedValues.IsValue(choice.Left) =>
            CapturedValues.Of(choice.Left) is { } given ? Expression.Constant(given) : choice.Right,
        MethodCallExpression { Method.Name: "GetValueOrDefault", Object: { } owner } call
            when Nullable.GetUnderlyingType(owner.Type) is not null =>
            Expression.Coalesce(owner, call.Arguments is [var fallback] ? fallback : Expression.Default(call.Type)),
        _ => operand,
    };

    /// <summary>Null unless the expression is a time.</summary>
    private static MemberExpression? DateOf(Expression time)
    {
        if (time.Type == typeof(DateTime)) return Expression.Property(time, typeof(DateTime).GetProperty(nameof(DateTime.Date))!);
        if (time.Type != typeof(DateTimeOffset)) return null;
        return Expression.Property(time, typeof(DateTimeOffset).GetProperty(nameof(DateTimeOffset.Date))!);
    }

    private Clause CompareYear(Expression date, Side? side, int year)
    {
        if (side is not { } one) return Clause.AllOf(Since(year), Until(year));
        if (one.IsAbove) return Since(one.IncludesBound ? year : year + 1L);
        return Until(one.IncludesBound ? year : year - 1L);

        Clause Since(long first) => first > 9999
            ? Clause.False
            : Beyond(date, new Side(IsAbove: true, IncludesBound: true), new DateTime((int)Math.Max(first, 1), 1, 1));

        Clause Until(long last) => last < 1
            ? Clause.False
            : Beyond(date, new Side(IsAbove: false, IncludesBound: true), new DateTime((int)Math.Min(last, 9999), 12, 31));
    }

    private Clause ComparePair(Expression left, Side? side, Expression right, bool ignoresCase)
    {
        var one = MemberOf(left);
        var other = MemberOf(right);
        if (side is not null || one.Wrapped is not { } first || other.Wrapped is not { } second)
            return MemberPairs.Compare(one, side, other);

        var areNull = Clause.AllOf(new MemberTests(one).IsNull(), new MemberTests(other).IsNull());
        var arePresent = Clause.AnyOf(new MemberTests(one).IsNull(), new MemberTests(other).IsNull()).Negated();
        return Clause.AnyOf(areNull, Clause.AllOf(arePresent, MemberPairs.Compare(first, side: null, second)));

        QueryMember MemberOf(Expression part) => Use(ignoresCase ? root.Find(part) with { Case = LetterCase.Ignored } : root.Find(part));
    }

    /// <summary>The two parts of <c>x.Marks &amp; Marks.Paid</c>; null for any other expression.</summary>
    private static (Expression Flags, ulong Mask)? MaskIn(Expression named) => named switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert } cast => MaskIn(cast.Operand),
        BinaryExpression { NodeType: ExpressionType.And, Method: null } both when both.Type != typeof(bool) && both.Type != typeof(bool?)
            && SidesOf(both.Left, both.Right, both) is (var flags, { } mask, _) => (flags, FlagTests.BitsOf(mask)),
        _ => null,
    };

    private Clause Equal(Expression named, object? value, bool ignoresCase = false)
    {
        if (value is bool expected && IsPredicate(named)) return expected ? Read(named) : Negate(Read(named));
        return Test(named, tests => tests.EqualTo(value), ignoresCase);
    }

    private Clause Beyond(Expression named, Side side, object? bound) => Test(named, tests => tests.Beyond(side, bound));

    /// <summary>Tests a member, which can have a fallback as in <c>x.Rank ?? 0</c>.</summary>
    private Clause Test(Expression named, Func<MemberTests, Clause> test, bool ignoresCase = false)
    {
        if (named is not BinaryExpression { NodeType: ExpressionType.Coalesce, Conversion: null } choice)
            return test(TestsOf(named, ignoresCase));

        var tests = TestsOf(choice.Left, ignoresCase);
        if (tests.EqualTo(ArgumentOf(choice.Right)) is not Clause.In fallback)
            throw Untranslatable.Because(choice, "Compare the member with null instead.");

        var condition = test(tests);
        return condition.HoldsFor(fallback.Values[0])
            ? Clause.AnyOf(condition, tests.IsNull())
            : Clause.AllOf(condition, tests.IsNull().Negated());
    }

    /// <summary>Unlike the operators, these methods put null before all values.</summary>
    private Clause CompareByMethod(MethodCallExpression call, Side? wanted)
    {
        var operands = OperandsOf(call);
        var isOrdinal = operands switch
        {
            [var first, _] => first.Type != typeof(string) || call.Method.Name == nameof(string.CompareOrdinal),
            [_, _, var how] => ArgumentOf(how) is StringComparison.Ordinal,
            _ => false,
        };
        if (!isOrdinal) throw Untranslatable.Because(call, "The cluster knows no cultures. Use string.CompareOrdinal with two strings.");

        var (named, value, isSwapped) = SidesOf(operands[0], operands[1], call);
        if (wanted is not { } side) return Equal(named, value);
        if (isSwapped) side = side.Opposite;

        var tests = TestsOf(named);
        var values = value is null ? Clause.AllOf(Clause.Of(side.IsAbove), tests.IsNull().Negated()) : tests.Beyond(side, value);
        return side.Admits(value is null ? 0 : -1) ? Clause.AnyOf(values, tests.IsNull()) : values;
    }

    /// <summary>If an expression counts elements, the condition that it finds some.</summary>
    private Clause? CountedBy(Expression count) => count switch
    {
        UnaryExpression { NodeType: ExpressionType.ArrayLength } length => HasElements(length.Operand),
        MemberExpression { Member.Name: "Count" or "Length", Expression: { } owner } when IsFrameworkCollection(owner) =>
            HasElements(owner),
        MethodCallExpression { Method.Name: "Count" } call when IsOfFramework(call) => OperandsOf(call) switch
        {
            [var collection] when root.Find(collection).IsCollection => HasElements(collection),
            [var collection, LambdaExpression predicate] => Some(collection, predicate, expected: true),
            _ => null,
        },
        _ => null,
    };

    /// <summary>True if a count passes the comparison unless it is 0, false if only then, and null for any other comparison.</summary>
    private static bool? AsksForElements(Side? side, object? count) => (side, count) switch
    {
        (null or (IsAbove: false, IncludesBound: true), 0 or 0L) or ((IsAbove: false, IncludesBound: false), 1 or 1L) => false,
        ((IsAbove: true, IncludesBound: false), 0 or 0L) or ((IsAbove: true, IncludesBound: true), 1 or 1L) => true,
        _ => null,
    };
}
