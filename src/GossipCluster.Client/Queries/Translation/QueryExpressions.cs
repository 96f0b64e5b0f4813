using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>One part of an order or index, as the application has written it.</summary>
/// <param name="Member">Null for the key.</param>
/// <param name="Descends">True if the greatest value comes first.</param>
internal sealed record SortExpression(LambdaExpression? Member, bool Descends);

/// <summary>A query as the application has written it. It is translated for each run, so it sees the present captured values.</summary>
/// <remarks>
/// Nothing is filtered or sorted in the client, because pages, counts and unique indexes are right only if the cluster decides the whole
/// condition. A LINQ provider would offer operators that download a bucket. The class itself is one more condition, on the discriminator or
/// on a prefix of the key, which needs no change of stored documents. Where the initial value of a member meets a test, the condition also
/// accepts that the member is missing.
/// <para>
/// The client learns from a few samples whether a converter keeps the order, so an irregular converter can mislead it. The spelling of a
/// condition is part of the name of its index, and must stay the same in later versions.
/// </para>
/// </remarks>
internal sealed record QueryExpressions(Type Class, DocumentJson Json)
{
    public ClassScope Scope { get; } = new(Class, Json);

    public ImmutableList<LambdaExpression> Predicates { get; init; } = [];

    public ImmutableList<SortExpression> Order { get; init; } = [];

    public LambdaExpression? Sum { get; init; }

    /// <summary>How many results to leave out.</summary>
    public int Skip { get; init; }

    /// <param name="used">Gets each member that is tested or sorted by.</param>
    /// <exception cref="NotSupportedException">A part cannot be translated. The message has the cure.</exception>
    public Search Translate(List<QueryMember> used)
    {
        var where = PredicateReader.ReadAll(Predicates, Json, used);
        var defaults = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        var order = Order.Select(part => new SortPart(SubjectOf(part.Member), part.Descends)).DistinctBy(part => part.Subject).ToList();
        if (Sum is null) return new Search(where, Scope.ToCondition(), order, Sum: null, defaults);

        var added = QueryMember.DocumentOf(Sum, Json).FindAmount(Sum.Body);
        if (added.Function is not null) throw Untranslatable.Because(added, "A sum needs a stored number. Store it in a property.");

        new MemberTests(added).RequireVerbatim();
        var absences = MissingMembers.AbsencesOf(added.Place).ToLookup(one => IsAmount(one.Value));
        var amounts = MissingMembers.ValuesOf(absences[true]);
        if (amounts.Count > 1)
            throw Untranslatable.Because(added, "If it is missing, it can have several defaults. Give its initializers the same value.");
        if (amounts.Count == 0) return new Search(where, Scope.ToCondition(), order, added.Place.Pointer, defaults);

        // The default must not count where the member is missing for another cause, such as a parent that is null.
        defaults[added.Place.Pointer] = amounts[0];
        var scope = Clause.AllOf([Scope.ToCondition(), .. absences[false].Select(one => one.When.Negated())]);
        return new Search(where, scope, order, added.Place.Pointer, defaults);

        Subject SubjectOf(LambdaExpression? selector)
        {
            if (selector is null) return Subject.Key;

            var member = new MemberTests(MemberOf(selector)).Sortable();
            used.Add(member);
            if (MissingMembers.ValuesOf(MissingMembers.AbsencesOf(member.Place)) is [var only]) defaults[member.Place.Pointer] = only;
            return member.Subject;
        }
    }

    private static bool IsAmount(JsonElement value) => Scalars.Compare(value, Scalars.Of(0)) is < 0 or > 0;

    /// <summary>The member of an order or a group.</summary>
    public QueryMember MemberOf(LambdaExpression selector) =>
        QueryMember.DocumentOf(selector, Json).Find(selector.Body) is { Subject.IsWords: false } member
            ? member
            : throw Untranslatable.Because(selector, "Words can only be searched, with Matches.");
}
