using System.Globalization;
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
        throw Untranslatable.Because(whole, $"It compares two members. {Untranslatable.ComputeIt}");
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
        var (named, value, isSwapped) = SidesOf(comparison.Left, comparison.Right, comparison);
        var side = SideOf(comparison, isSwapped);
        var condition = named switch
        {
            MethodCallExpression { Method.Name: "Compare" or "CompareOrdinal" or "CompareTo" } call
                when value is 0 && IsOfFramework(call) => CompareByMethod(call, side),
            _ when value is int or long && CountedBy(named) is { } hasElements => CompareCount(hasElements, side, value, comparison),
            _ => side is { } one ? Beyond(named, one, value) : Equal(named, value),
        };
        return comparison.NodeType == ExpressionType.NotEqual ? Negate(condition) : condition;
    }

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
        if (isSwapped) side = side with { IsAbove = !side.IsAbove };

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
            [var collection] => HasElements(collection),
            [var collection, LambdaExpression predicate] => Some(collection, predicate, expected: true),
            _ => null,
        },
        _ => null,
    };

    private static Clause CompareCount(Clause hasElements, Side? side, object count, Expression whole) =>
        (side, Convert.ToInt64(count, CultureInfo.InvariantCulture)) switch
        {
            (null, 0) or ((IsAbove: false, IncludesBound: true), 0) or ((IsAbove: false, IncludesBound: false), 1) => hasElements.Negated(),
            ((IsAbove: true, IncludesBound: false), 0) or ((IsAbove: true, IncludesBound: true), 1) => hasElements,
            _ => throw Untranslatable.Because(whole, $"The cluster tests only whether there are elements. {Untranslatable.ComputeIt}"),
        };
}
