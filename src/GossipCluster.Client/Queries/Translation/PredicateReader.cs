using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>Translates a predicate on a document, or on an element, into a condition on its JSON.</summary>
/// <param name="root">The member of the predicate's parameter.</param>
/// <param name="used">Gets each member that is tested.</param>
internal sealed partial class PredicateReader(QueryMember root, List<QueryMember> used)
{
    private Dictionary<string, DocumentMember> Members { get; init; } = new(StringComparer.Ordinal);

    /// <exception cref="NotSupportedException">A part cannot be translated. The message has the cure.</exception>
    /// <remarks>An expression finds the operators of decimals by reflection, so trimming must keep them.</remarks>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicMethods, typeof(decimal))]
    public static Clause ReadAll(IEnumerable<LambdaExpression> predicates, DocumentJson json, List<QueryMember> used)
    {
        var members = new Dictionary<string, DocumentMember>(StringComparer.Ordinal);
        var all = Clause.True;
        foreach (var predicate in predicates.Select(InvariantCase.In))
        {
            var reader = new PredicateReader(QueryMember.DocumentOf(predicate, json), used) { Members = members };
            all = reader.Both(all, predicate.Body);
        }

        return MissingMembers.Resolve(all, members);
    }

    private Clause ReadWhole(Expression body) => MissingMembers.Resolve(Read(body), Members);

    private Clause Read(Expression part) => part switch
    {
        _ when CapturedValues.IsValue(part) => Clause.Of((bool)CapturedValues.Of(part)!),
        BinaryExpression { NodeType: ExpressionType.AndAlso or ExpressionType.And } both => Both(Read(both.Left), both.Right),
        BinaryExpression { NodeType: ExpressionType.OrElse or ExpressionType.Or } either => Either(Read(either.Left), either.Right),
        BinaryExpression { NodeType: ExpressionType.Coalesce } flag => Equal(flag, value: true),
        BinaryExpression comparison => Compare(comparison),
        UnaryExpression { NodeType: ExpressionType.Not } not => Negate(Read(not.Operand)),
        ConditionalExpression choice => Choose(Read(choice.Test), choice),
        TypeBinaryExpression { NodeType: ExpressionType.TypeIs } test => IsOfClass(test),
        MemberExpression { Member.Name: "HasValue", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null =>
            TestsOf(owner).IsNull().Negated(),
        MemberExpression { Member.Name: "IsEmpty", Expression: { } owner } when IsFrameworkCollection(owner) =>
            HasElements(owner).Negated(),
        MethodCallExpression { Method.Name: not "get_Item" } call => Call(call),
        _ => TestsOf(part).EqualTo(true),
    };

    private Clause Both(Clause left, Expression right) => left.IsFalse ? left : Clause.AllOf(left, Read(right));

    /// <summary>In <c>filter == null || x.Name == filter.Name</c>, the right side must not be evaluated without a filter.</summary>
    private Clause Either(Clause left, Expression right) => left.IsTrue ? left : Clause.AnyOf(left, Read(right));

    private Clause Choose(Clause test, ConditionalExpression choice) =>
        Clause.AnyOf(Both(test, choice.IfTrue), Both(test.Negated(), choice.IfFalse));

    /// <summary>"Is false" fixes a member of an index, so that the next one gives the order. "Is not true" does not.</summary>
    private Clause Negate(Clause condition) => condition switch
    {
        Clause.And all => Clause.AnyOf(all.Parts.Select(Negate)),
        Clause.Or any => Clause.AllOf(any.Parts.Select(Negate)),
        Clause.In { Values: [{ ValueKind: JsonValueKind.True or JsonValueKind.False } flag], Subject: var subject }
            when Members[subject.Pointer].Contract.Type == typeof(bool) => Clause.OneOf(subject, Scalars.Of(!flag.GetBoolean())),
        _ => condition.Negated(),
    };

    private Clause IsOfClass(TypeBinaryExpression test)
    {
        var member = Use(root.Find(test.Expression));
        if (test.TypeOperand.IsAssignableFrom(member.Type))
            return member is { Collection: null, Place.Parent: null } ? Clause.True : new MemberTests(member).IsNull().Negated();
        if (Discriminator.Of(test.TypeOperand, member.Place.Json) is not { MayBeMissing: false } discriminator)
            throw Untranslatable.Because(test, $"Give {member.Type.Name} a [JsonDerivedType] for {test.TypeOperand.Name}.");

        // The default of a missing member has a discriminator too.
        var kind = member.Place.Child(discriminator.Name, member.Place.Contract);
        Members[kind.Pointer] = kind;
        return discriminator.At(member.Place.Pointer);
    }

    private MemberTests TestsOf(Expression member, bool ignoresCase = false) => TestsOf(root.Find(member), ignoresCase);

    private MemberTests TestsOf(QueryMember member, bool ignoresCase) =>
        new(Use(ignoresCase ? member with { Case = LetterCase.Ignored } : member));

    private QueryMember Use(QueryMember member)
    {
        used.Add(member);
        foreach (var source in member.Sources) Members[source.Place.Pointer] = source.Place;
        if (member.Function is { GivesWords: true }) used.AddRange(member.Sources);
        if (member.Wrapped is { } inner) Use(inner);
        return member;
    }
}
