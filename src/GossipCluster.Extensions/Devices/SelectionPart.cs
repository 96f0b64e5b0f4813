using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Extensions.Devices;

/// <summary>A translated <see cref="OfflineSelection"/>.</summary>
/// <param name="Search">Its conditions.</param>
/// <param name="Class">Null if it tests only keys.</param>
/// <param name="Used">The members that it tests.</param>
internal sealed record SelectionPart(Search Search, Type? Class, IReadOnlyList<QueryMember> Used)
{
    /// <exception cref="NotSupportedException">It cannot be translated, or could select foreign documents.</exception>
    public static SelectionPart Of(OfflineSelection selection, DocumentType documents)
    {
        if (selection.Class is not { } type)
        {
            var byKey = new Search(selection.Keys, Clause.True, Order: [], Sum: null, ReadOnlyDictionary<string, JsonElement>.Empty);
            return new SelectionPart(byKey, Class: null, Used: []);
        }

        var query = documents.ExpressionsOf(type) with { Predicates = selection.Predicates.ConvertAll(SelectionValues.ReadIn) };
        if (!query.Scope.IsMarked)
        {
            throw new NotSupportedException(
                $"Give {type.Name} a [KeyPrefix], or documents of other classes could meet its condition. "
                + "If the bucket has no other class, use [KeyPrefix(\"\")].");
        }

        List<QueryMember> used = [];
        return new SelectionPart(query.Translate(used), type, used);
    }

    /// <summary>One index cannot find <c>Pilot == me || Instructor == me</c>, but one for each alternative can.</summary>
    public IEnumerable<SelectionPart> Alternatives()
    {
        var terms = Search.Where is Clause.And all ? all.Parts : [Search.Where];
        if (terms.OfType<Clause.Or>().FirstOrDefault(TestsSeveralMembers) is not { } choice) return [this];

        var others = Clause.AllOf(terms.Where(term => !ReferenceEquals(term, choice)));
        return choice.Parts.Select(one => this with { Search = Search with { Where = Clause.AllOf(one, others) } });
    }

    public JsonNode ToJson()
    {
        var json = QuerySyntax.RequestOf(Search);
        if (Search.Where.IsTrue) json.Remove("where");
        json["scalars"] = new JsonArray([.. ScalarPointers().Select(pointer => JsonValue.Create(pointer))]);
        return json;
    }

    /// <summary>A node would also match an element of an array there, which the class does not allow.</summary>
    private IEnumerable<string> ScalarPointers()
    {
        var collections = from member in Used
                          where member.Collection is null && (member.IsCollection || member.Function == ValueFunction.Count)
                          select member.Subject.Pointer;
        var compared = Search.Where.Tests().Concat(Search.Scope.Tests()).Where(test => test is not Clause.Missing);
        var pointers = compared.SelectMany(test =>
            test is Clause.Comparison both ? [both.Subject.Pointer, both.Other.Pointer] : test.Subject.Pointers);
        return pointers.Except([Subject.Key.Pointer, .. collections], StringComparer.Ordinal);
    }

    /// <summary>The condition of one nested member also has alternatives, but those test its parents.</summary>
    private bool TestsSeveralMembers(Clause condition)
    {
        var named = Used.Select(member => (member.Collection ?? member).Subject.Pointer);
        return condition.Tests().Select(test => test.Subject.Pointer).Intersect(named, StringComparer.Ordinal).Skip(1).Any();
    }
}
