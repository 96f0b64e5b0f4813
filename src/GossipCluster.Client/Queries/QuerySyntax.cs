using System.Diagnostics;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Queries;

/// <summary>Writes queries and the names of indexes as a node reads them.</summary>
/// <remarks>The spelling must stay as it is: with another name, each application would declare its indexes a second time.</remarks>
internal static class QuerySyntax
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static JsonObject RequestOf(Search search)
    {
        var request = new JsonObject { ["where"] = JsonOf(search.Where) };
        if (!search.Scope.IsTrue) request["scope"] = JsonOf(search.Scope);
        if (search.Order.Count > 0) request["order"] = TextOf(search.Order);
        if (search.Sum is not null) request["sum"] = search.Sum;
        if (search.Defaults.Count > 0)
            request["defaults"] = new JsonObject(search.Defaults.Select(one => KeyValuePair.Create(one.Key, NodeOf(one.Value))));
        return request;
    }

    public static string IndexName(IReadOnlyList<SortPart> parts, bool isUnique, Clause where, JsonObject? defaults = null)
    {
        if (parts is [{ Descends: false } only] && !isUnique && where.IsTrue) return NameOf(only.Subject);

        var members = isUnique ? $"unique({TextOf(parts)})" : $"({TextOf(parts)})";
        if (defaults is not null) members = $"{members} defaults {defaults.ToJsonString(Readable)}";
        return where.IsTrue ? members : $"{members} where {JsonOf(where).ToJsonString(Readable)}";
    }

    public static string TextOf(SortPart part)
    {
        var operand = part.Subject is { Pointer: "", IgnoresCase: false, IsComputed: false } ? "\"\"" : part.Subject.ToOperand().ToString();
        return part.Descends ? $"desc({operand})" : operand;
    }

    private static string TextOf(IEnumerable<SortPart> parts) => string.Join(',', parts.Select(TextOf));

    private static string NameOf(Subject subject) =>
        subject.IgnoresCase || subject.IsComputed ? TextOf(new SortPart(subject, Descends: false)) : subject.Pointer;

    private static JsonObject JsonOf(Clause condition) => condition switch
    {
        { IsTrue: true } => [],

        // A node proposes an index for the first range. A test such as "is not null" would narrow least.
        Clause.And all => Pair("and", new JsonArray([.. all.Parts.OrderBy(part => part is Clause.Not).Select(JsonOf)])),
        Clause.Or any => Pair("or", new JsonArray([.. AlternativesOf(any).Select(JsonOf)])),
        Clause.Not not => Pair("not", JsonOf(not.Inner)),
        Clause.Test test => Pair(NameOf(test.Subject), OperatorOf(test)),
        _ => throw new UnreachableException(condition.GetType().Name),
    };

    /// <summary>The tests of one member get an "or" of their own, which a node compares with a partial index as one set.</summary>
    private static IEnumerable<Clause> AlternativesOf(Clause.Or any)
    {
        var groups = any.Parts.GroupBy(part => (part as Clause.Test)?.Subject).ToList();
        return groups.SelectMany(group => groups.Count == 1 || group.Key is null ? group.ToArray() : [Clause.AnyOf(group)]);
    }

    private static JsonNode? OperatorOf(Clause.Test test) => test switch
    {
        Clause.In { Values: [var only] } => NodeOf(only),
        Clause.In list => Pair("in", new JsonArray([.. list.Values.Select(NodeOf)])),
        Clause.Bound bound => Pair(bound.Side.Name, NodeOf(bound.Value)),
        Clause.HasText inner => Pair(inner.IsAtEnd ? "suffix" : "contains", inner.Text),
        Clause.Comparison both => Pair(both.Side?.Name ?? "eq", Pair("member", NameOf(both.Other))),
        Clause.Prefix prefix => Pair("prefix", prefix.Text),
        Clause.Missing => Pair("missing", true),
        Clause.SomeElement some => Pair("any", JsonOf(some.Inner)),
        _ => throw new UnreachableException(test.GetType().Name),
    };

    private static JsonObject Pair(string name, JsonNode? value) => new() { [name] = value };

    private static JsonNode? NodeOf(JsonElement value) => JsonNode.Parse(value.GetRawText());
}
