using System.Linq.Expressions;
using System.Reflection;

namespace GossipCluster.Client.Queries;

/// <summary>Nodes change the case of a member without a culture. So the value that it is compared with must not use one either.</summary>
internal sealed class InvariantCase(bool isComparedValue) : ExpressionVisitor
{
    private static readonly InvariantCase OfPredicates = new(isComparedValue: false);
    private static readonly InvariantCase OfValues = new(isComparedValue: true);
    private static readonly MethodInfo Lower = typeof(string).GetMethod(nameof(string.ToLowerInvariant))!;
    private static readonly MethodInfo Upper = typeof(string).GetMethod(nameof(string.ToUpperInvariant))!;

    public static LambdaExpression In(LambdaExpression predicate) => (LambdaExpression)OfPredicates.Visit(predicate);

    protected override Expression VisitBinary(BinaryExpression node) =>
        Compares(node.Left, node.Right) ? OfValues.Visit(node) : base.VisitBinary(node);

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        if (Compares([node.Object, .. node.Arguments])) return OfValues.Visit(node);
        if (!isComparedValue || !ChangesCase(node)) return base.VisitMethodCall(node);

        return Expression.Call(Visit(node.Object), node.Method.Name.StartsWith("ToLower", StringComparison.Ordinal) ? Lower : Upper);
    }

    private static bool ChangesCase(Expression? node) => node is MethodCallExpression { Arguments: [] } call
        && call.Method.DeclaringType == typeof(string)
        && call.Method.Name is "ToLower" or "ToUpper" or "ToLowerInvariant" or "ToUpperInvariant";

    private static Expression? Untrimmed(Expression? node) =>
        node is MethodCallExpression { Method.Name: nameof(string.Trim), Object: { } text } ? Untrimmed(text) : node;

    private bool Compares(params Expression?[] operands) =>
        !isComparedValue && Array.Exists(operands, operand => ChangesCase(Untrimmed(operand)) && !CapturedValues.IsValue(operand!));
}
