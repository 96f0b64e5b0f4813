using System.Linq.Expressions;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Turns a condition such as <c>line => line.Id == id</c> into the match by which a node finds the element.</summary>
internal sealed class ElementCondition(LambdaExpression condition, JsonTypeInfo element, DocumentJson json)
{
    /// <exception cref="ArgumentException">A match cannot express the condition.</exception>
    public ElementMatch ToMatch()
    {
        var comparisons = ComparisonsIn(condition.Body).ToList();
        if (comparisons is [({ Parent: null } whole, var only)]) return new ElementMatch(whole.Write(only));

        var pattern = new JsonObject();
        foreach (var (member, value) in comparisons)
        {
            var isOwnMember = member is { Name: not null, Parent.Parent: null };
            if (!isOwnMember || !pattern.TryAdd(member.Name!, member.Write(value))) throw Unsupported(condition);
        }

        return new ElementMatch(pattern);
    }

    private IEnumerable<(DocumentMember Member, object? Value)> ComparisonsIn(Expression part) => part switch
    {
        BinaryExpression { NodeType: ExpressionType.AndAlso } both => ComparisonsIn(both.Left).Concat(ComparisonsIn(both.Right)),
        BinaryExpression { NodeType: ExpressionType.Equal } equal => [Compare(equal.Left, equal.Right)],
        MethodCallExpression { Method.Name: nameof(Equals), Object: { } left, Arguments: [var right] } => [Compare(left, right)],
        UnaryExpression { NodeType: ExpressionType.Not } negated => [Compare(negated.Operand, Expression.Constant(false))],
        _ => [Compare(part, Expression.Constant(true))],
    };

    private (DocumentMember, object?) Compare(Expression named, Expression given)
    {
        if (MemberOf(named) is null) (named, given) = (given, named);
        if (MemberOf(named) is not { } member || FreeParameters.AreIn(given)) throw Unsupported(condition);

        // The compiler compares enums and characters as numbers.
        var type = Nullable.GetUnderlyingType(member.Contract.Type) ?? member.Contract.Type;
        return (member, DocumentMember.ValueOf(given) switch
        {
            { } number when type.IsEnum => Enum.ToObject(type, number),
            int code when type == typeof(char) => (char)code,
            var value => value,
        });
    }

    private DocumentMember? MemberOf(Expression part) =>
        new DocumentMember(string.Empty, element, json).Find(part, condition.Parameters[0]);

    private static ArgumentException Unsupported(LambdaExpression condition) => new(
        $"'{condition}' cannot name an element. Compare the element or its own members with values, using == and &&. "
        + "For other conditions, use EditAsync.", nameof(condition));
}
