using System.Collections.Immutable;
using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client;

/// <summary>Starts the declaration of an index.</summary>
public static class DocumentIndex
{
    /// <summary>An index on up to eight members: first those that queries compare with <c>==</c>, then the order or range.</summary>
    /// <param name="members">
    /// Such as <c>x => x.State</c>, <c>x => x.Email.Trim().ToLowerInvariant()</c>, <c>x => x.Lines.Select(line => line.Sku)</c>,
    /// or <c>x => SearchText.Of(x.Subject, x.Body)</c>.
    /// </param>
    public static DocumentIndex<T> On<T>(params Expression<Func<T, object?>>[] members)
    {
        ArgumentNullException.ThrowIfNull(members);
        if (members.Length == 0) throw new ArgumentException("An index needs a member.", nameof(members));
        return members.Aggregate(new DocumentIndex<T>([], [], isUnique: false), (index, member) => index.ThenBy(member));
    }
}

/// <summary>An index for <see cref="DocumentQuery{T}"/>. Like a query, it has only the documents of its class. It is immutable.</summary>
public sealed class DocumentIndex<T>
{
    private readonly ImmutableList<SortExpression> _parts;
    private readonly ImmutableList<LambdaExpression> _predicates;
    private readonly bool _isUnique;

    internal DocumentIndex(ImmutableList<SortExpression> parts, ImmutableList<LambdaExpression> predicates, bool isUnique)
    {
        _parts = parts;
        _predicates = predicates;
        _isUnique = isUnique;
    }

    /// <summary>Adds a member.</summary>
    public DocumentIndex<T> ThenBy(Expression<Func<T, object?>> member) => Then(member, descends: false);

    /// <summary>Adds a member in the opposite direction. An index is read both ways, so only a mixed order needs this.</summary>
    public DocumentIndex<T> ThenByDescending(Expression<Func<T, object?>> member) => Then(member, descends: true);

    /// <summary>Refuses a second document with the same values in an atomic bucket, unless one of them is null.</summary>
    /// <remarks>A missing member counts as its default, unless all members of the index are missing.</remarks>
    public DocumentIndex<T> Unique() => new(_parts, _predicates, isUnique: true);

    /// <summary>Indexes only the documents that meet a condition. A query can use the index if it has that condition too.</summary>
    public DocumentIndex<T> Where(Expression<Func<T, bool>> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return new DocumentIndex<T>(_parts, _predicates.Add(predicate), _isUnique);
    }

    /// <summary>The name of the index among the indexes of a bucket type, for documents with the default serializer.</summary>
    /// <exception cref="NotSupportedException">An expression cannot be translated. The message has the cure.</exception>
    public string ToName() => NameIn(DocumentJson.Default);

    /// <summary>The name of the index for the documents of <see cref="DocumentType.With(JsonSerializerContext)"/>.</summary>
    public string ToName(JsonSerializerContext context) => NameIn(DocumentJson.Of(context));

    /// <summary>The name of the index for the documents of <see cref="DocumentType.With(JsonSerializerOptions)"/>.</summary>
    public string ToName(JsonSerializerOptions options) => NameIn(DocumentJson.Of(options));

    internal string NameIn(DocumentJson json, JsonObject? defaults = null)
    {
        var parts = _parts.ConvertAll(part => new SortPart(SubjectOf(part.Member!, json), part.Descends));
        var where = Clause.AllOf(new ClassScope(typeof(T), json).ToCondition(), PredicateReader.ReadAll(_predicates, json, used: []));
        return QuerySyntax.IndexName(parts, _isUnique, where, defaults);
    }

    /// <summary>The index that also compares missing members, as their defaults; null if this one needs none.</summary>
    internal string? NameWithDefaultsIn(DocumentJson json)
    {
        if (!_isUnique || _parts.Count < 2) return null;

        var defaults = new JsonObject();
        foreach (var named in _parts.Select(part => Find(QueryMember.DocumentOf(part.Member!, json), part.Member!.Body)))
        {
            var member = named.Wrapped ?? named;
            if (DefaultOf(member) is { } value) defaults[member.Place.Pointer] = JsonValue.Create(value);
        }

        return defaults.Count > 0 ? NameIn(json, defaults) : null;
    }

    /// <summary>Null unless a missing member always reads as the same scalar.</summary>
    private static JsonElement? DefaultOf(QueryMember member)
    {
        if (member.Collection is not null || member.Place.Owners.Any(owner => owner.Stored?.Property.IsGetNullable == true)) return null;

        return MissingMembers.ValuesOf(MissingMembers.AbsencesOf(member.Place)) is [var only]
            && only.ValueKind is not (JsonValueKind.Null or JsonValueKind.Object or JsonValueKind.Array)
                ? only
                : null;
    }

    private static QueryMember Find(QueryMember root, Expression body) => body switch
    {
        MethodCallExpression { Method.Name: "Select" or "SelectMany", Arguments: [var collection, LambdaExpression selector] } =>
            Find(Find(root, collection).Element(selector.Parameters[0]), selector.Body),
        NewExpression => throw Untranslatable.Because(body, "Give each member its own lambda, as in On<T>(x => x.A, x => x.B)."),
        _ => root.Find(body),
    };

    private Subject SubjectOf(LambdaExpression selector, DocumentJson json)
    {
        var member = Find(QueryMember.DocumentOf(selector, json), selector.Body);
        if (member is { Collection: not null, Place.Pointer: "" } && member.Function == ValueFunction.Count)
            throw Untranslatable.Because(selector, "An index cannot count the elements of a list that is directly inside another list.");
        if (member.Indexed.Pointer.Length == 0) throw Untranslatable.Because(selector, "Name a member of the document.");

        // Any other index can at least find the documents in which an object is null.
        if (_isUnique) member = member.Wrapped ?? member;
        if (_isUnique) new MemberTests(member.IsCollection ? member.Element() : member).RequireComparable();
        return member.Indexed;
    }

    private DocumentIndex<T> Then(LambdaExpression member, bool descends)
    {
        ArgumentNullException.ThrowIfNull(member);
        return new DocumentIndex<T>(_parts.Add(new SortExpression(member, descends)), _predicates, _isUnique);
    }
}
