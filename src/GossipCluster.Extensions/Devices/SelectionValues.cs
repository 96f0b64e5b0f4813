using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using GossipCluster.Client;
using GossipCluster.Client.Queries;

namespace GossipCluster.Extensions.Devices;

/// <summary>Replaces the variables of a condition with their values, and refuses those that are null, empty or an exact time.</summary>
/// <remarks>For a user without the claim, <c>job.Assignee == claim</c> would otherwise select all unassigned jobs.</remarks>
internal sealed class SelectionValues : ExpressionVisitor
{
    private static readonly SelectionValues Instance = new();

    public static LambdaExpression ReadIn(LambdaExpression predicate) => (LambdaExpression)Instance.Visit(InvariantCase.In(predicate));

    [return: NotNullIfNotNull(nameof(node))]
    public override Expression? Visit(Expression? node)
    {
        if (node is null || IsLiteral(node)) return node;
        if (node is LambdaExpression || node.Type.IsByRefLike || !CapturedValues.IsValue(node)) return base.Visit(node);

        var value = CapturedValues.Of(node);
        if (IsUnrounded(value))
        {
            throw new NotSupportedException(
                $"'{NameOf(node)}' is a time with seconds. The present time would give each request a new selection, and a large one "
                + "would never sync. Round it to a day or an hour, as in DateTime.UtcNow.Date.");
        }

        var hasBlank = value is IEnumerable and not string && CapturedValues.ElementsOf(value, node).Exists(IsBlank);
        return IsBlank(value) || hasBlank
            ? throw Blank(node, hasBlank ? "has an element that is null or empty" : "is null or empty")
            : Expression.Constant(value, node.Type);
    }

    /// <summary>In <c>team != null &amp;&amp; job.Team == team</c>, the right side is not read without a team.</summary>
    protected override Expression VisitBinary(BinaryExpression node)
    {
        if (node.NodeType == ExpressionType.Equal) RequireNoZero(node.Left, node.Right);
        if (node.NodeType is not (ExpressionType.AndAlso or ExpressionType.OrElse)) return base.VisitBinary(node);

        var left = Visit(node.Left);
        if (Decides(left)) return left;

        var right = Visit(node.Right);
        return Decides(right) ? right : node.Update(left, conversion: null, right);

        bool Decides(Expression side) =>
            side is ConstantExpression { Value: bool holds } && holds == (node.NodeType == ExpressionType.OrElse);
    }

    protected override Expression VisitConditional(ConditionalExpression node)
    {
        var test = Visit(node.Test);
        if (test is ConstantExpression { Value: bool holds }) return Visit(holds ? node.IfTrue : node.IfFalse);
        return node.Update(test, Visit(node.IfTrue), Visit(node.IfFalse));
    }

    /// <summary>In <c>teams.Any(team => team.Name == job.Team)</c>, each name is a variable too.</summary>
    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        if (node.Method.Name is nameof(Equals) or nameof(Enumerable.Contains))
            RequireNoZero([.. node.Arguments.Prepend(node.Object).OfType<Expression>().Select(CapturedValues.WithoutSpan)]);

        var call = (MethodCallExpression)base.VisitMethodCall(node);
        if (call.Arguments is [.., LambdaExpression predicate] && (call.Object ?? call.Arguments[0]) is ConstantExpression list)
        {
            foreach (var element in CapturedValues.ElementsOf(list.Value, node)) Visit(CapturedValues.Apply(predicate, element));
        }

        return call;
    }

    private static NotSupportedException Blank(Expression node, string fault) => new(
        $"'{NameOf(node)}' {fault}, and would select documents that belong to "
        + "nobody. Return OfflineAccess.None for a user without that value. To select those documents, compare with a literal.");

    /// <summary>A number that must equal a member is an id. As a bound, 0 is an ordinary value.</summary>
    private static void RequireNoZero(params Expression[] operands)
    {
        foreach (var operand in operands.Where(one => !IsLiteral(one) && CapturedValues.IsValue(one) && !IsEnum(one)))
        {
            var value = CapturedValues.Of(operand);
            if (IsZero(value)) throw Blank(operand, "is 0");
            if (value is IEnumerable and not string && CapturedValues.ElementsOf(value, operand).Exists(IsZero))
                throw Blank(operand, "has an element that is 0");
        }

        // The compiler compares enums as numbers.
        static bool IsEnum(Expression operand) =>
            operand is UnaryExpression { Operand.Type: var type } && (Nullable.GetUnderlyingType(type) ?? type).IsEnum;
    }

    private static bool IsZero(object? value) => value is 0 or 0L or 0U or 0UL or (short)0;

    private static bool IsBlank(object? value) => value is null or "" || Guid.Empty.Equals(value) || IsBlankId(value);

    /// <summary>True for an id with a type of its own, such as <c>default(WorkerId)</c>.</summary>
    private static bool IsBlankId(object value) => value is not Enum && !ClassReflection.IsOfFramework(value.GetType())
        && ClassReflection.FieldsOf(value.GetType()).Select(one => one.GetValue(value)).ToList() is [var inner]
        && (inner is null or "" || Guid.Empty.Equals(inner) || IsZero(inner));

    private static bool IsUnrounded(object? value) => value switch
    {
        DateTime time => time != DateTime.MaxValue && time.Ticks % TimeSpan.TicksPerMinute != 0,
        DateTimeOffset time => IsUnrounded(time.UtcDateTime),
        _ => false,
    };

    private static bool IsLiteral(Expression node) => node switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert } cast => IsLiteral(cast.Operand),
        MemberExpression { Expression: null, Member.Name: nameof(string.Empty) } => true,
        _ => node is ConstantExpression,
    };

    private static string NameOf(Expression node) => node switch
    {
        UnaryExpression cast => NameOf(cast.Operand),
        MemberExpression access => access.Member.Name,
        MethodCallExpression call => $"{call.Method.Name}(...)",
        _ => node.ToString(),
    };
}
