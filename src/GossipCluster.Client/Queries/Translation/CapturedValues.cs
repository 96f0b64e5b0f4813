using System.Collections;
using System.Linq.Expressions;
using System.Reflection;

namespace GossipCluster.Client.Queries;

/// <summary>Evaluates the parts of an expression that do not depend on the document.</summary>
internal static class CapturedValues
{
    private const int ListLengthMax = 1_000;

    public static bool IsValue(Expression expression) => !FreeParameters.AreIn(expression);

    public static object? Of(Expression value) => value switch
    {
        ConstantExpression constant => constant.Value,
        MemberExpression { Member: FieldInfo variable, Expression: ConstantExpression { Value: { } owner } } => variable.GetValue(owner),
        _ => DocumentMember.ValueOf(new SpanRemover().Visit(value)),
    };

    public static List<object?> ElementsOf(object? collection, Expression place)
    {
        if (collection is not IEnumerable all) throw Untranslatable.Because(place, "It needs a collection that is not null.");

        var elements = all.Cast<object?>().Take(ListLengthMax + 1).ToList();
        return elements.Count <= ListLengthMax
            ? elements
            : throw Untranslatable.Because(place, $"The collection has more than {ListLengthMax} values. Use several queries.");
    }

    /// <summary>Null for the default one. The keys of a dictionary show only by their answers that they ignore case.</summary>
    public static object? ComparerOf(object? collection)
    {
        if (CollectionAccess.OwnComparerOf(collection) is { } own) return own;
        if (collection is not ICollection<string> texts) return null;

        var spellings = texts.OfType<string>().SelectMany(text => (string[])[text.ToUpperInvariant(), text.ToLowerInvariant()]);
        return spellings.Except(texts, StringComparer.Ordinal).Take(1).Any(texts.Contains) ? StringComparer.OrdinalIgnoreCase : null;
    }

    /// <summary>Since C# 14, <c>array.Contains(x)</c> converts the array to a span.</summary>
    public static Expression WithoutSpan(Expression collection) => collection switch
    {
        MethodCallExpression { Type.IsByRefLike: true, Method.Name: "op_Implicit", Arguments: [var array] } => WithoutSpan(array),
        UnaryExpression { Type.IsByRefLike: true, NodeType: ExpressionType.Convert } cast => WithoutSpan(cast.Operand),
        _ => collection,
    };

    /// <summary>The body of a lambda, with a value in place of its parameter.</summary>
    public static Expression Apply(LambdaExpression lambda, object? value) =>
        new Substitution(lambda.Parameters[0], value).Visit(lambda.Body);

    private sealed class Substitution(ParameterExpression parameter, object? value) : ExpressionVisitor
    {
        protected override Expression VisitParameter(ParameterExpression node) =>
            node == parameter ? Expression.Constant(value, node.Type) : node;
    }

    /// <summary>The interpreter of expressions cannot hold a span, and Native AOT has no compiler.</summary>
    private sealed class SpanRemover : ExpressionVisitor
    {
        private static readonly Expression<Func<IList?, object?, IEqualityComparer?, bool>> Template =
            (array, value, comparer) => Contains(array, value, comparer);

        protected override Expression VisitMethodCall(MethodCallExpression node)
        {
            if (node.Method.DeclaringType != typeof(MemoryExtensions)) return base.VisitMethodCall(node);
            if (node.Method.Name != nameof(Contains) || WithoutSpan(node.Arguments[0]) is not { Type.IsArray: true } array)
                throw Untranslatable.Because(node, "Put its result into a variable, and use that.");

            var comparer = node.Arguments.ElementAtOrDefault(2) ?? Expression.Constant(null);
            return Expression.Call(
                ((MethodCallExpression)Template.Body).Method,
                Visit(array),
                Expression.Convert(Visit(node.Arguments[1]), typeof(object)),
                Expression.Convert(Visit(comparer), typeof(IEqualityComparer)));
        }

        private static bool Contains(IList? array, object? value, IEqualityComparer? comparer) =>
            array is not null && (comparer is null ? array.Contains(value) : array.Cast<object?>().Any(one => comparer.Equals(one, value)));
    }
}
