using System.Linq.Expressions;

namespace GossipCluster.Client;

/// <summary>Finds out whether an expression needs the document or the element, which the client does not have.</summary>
internal sealed class FreeParameters : ExpressionVisitor
{
    private readonly HashSet<ParameterExpression> _used = [];

    public static bool AreIn(Expression expression)
    {
        var visitor = new FreeParameters();
        visitor.Visit(expression);
        return visitor._used.Count > 0;
    }

    protected override Expression VisitParameter(ParameterExpression node)
    {
        _used.Add(node);
        return node;
    }

    protected override Expression VisitLambda<T>(Expression<T> node)
    {
        Visit(node.Body);
        _used.ExceptWith(node.Parameters);
        return node;
    }
}
