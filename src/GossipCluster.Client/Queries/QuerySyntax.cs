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

    public static string IndexName(IReadOnlyList<SortPart> parts, bool isUnique, Condition where)
    {
        if (parts is [{ Descends: false } only] && !isUnique && where.IsTrue) return NameOf(only.Subject);

        var members = isUnique ? $"unique({TextOf(parts)})" : $"({TextOf(parts)})";
        return where.IsTrue ? members : $"{members} where {JsonOf(where).ToJsonString(Readable)}";
    }

    public static string TextOf(SortPart part)
    {
        var (pointer, ignoresCase) = part.Subject;
        var spelled = pointer.Length == 0 || pointer.AsSpan().ContainsAny(",()\" ") ? $"\"{JsonEncodedText.Encode(pointer)}\"" : pointer;
        var operand = ignoresCase ? $"lower({spelled})" : spelled;
        return part.Descends ? $"desc({operand})" : operand;
    }

    private static string TextOf(IEnumerable<SortPart> parts) => string.Join(',', parts.Select(TextOf));

    private static string NameOf(Subject subject) => subject.IgnoresCase ? TextOf(new SortPart(subject, Descends: false)) : subject.Pointer;

    private static JsonObject JsonOf(Condition condition) => condition switch
    {
        { IsTrue: true } => [],

        // A node proposes an index for the first range. A test such as "is not null" would narrow least.
        Condition.And all => Pair("and", new JsonArray([.. all.Parts.OrderBy(part => part is Condition.Not).Select(JsonOf)])),
        Condition.Or any => Pair("or", new JsonArray([.. AlternativesOf(any).Select(JsonOf)])),
        Condition.Not not => Pair("not", JsonOf(not.Inner)),
        Condition.Test test => Pair(NameOf(test.Subject), OperatorOf(test)),
        _ => throw new UnreachableException(condition.GetType().Name),
    };

    /// <summary>The tests of one member get an "or" of their own, which a node compares with a partial index as one set.</summary>
    private static IEnumerable<Condition> AlternativesOf(Condition.Or any)
    {
        var groups = any.Parts.GroupBy(part => (part as Condition.Test)?.Subject).ToList();
        return groups.SelectMany(group => groups.Count == 1 || group.Key is null ? group.ToArray() : [Condition.AnyOf(group)]);
    }

    private static JsonNode? OperatorOf(Condition.Test test) => test switch
    {
        Condition.In { Values: [var only] } => NodeOf(only),
        Condition.In list => Pair("in", new JsonArray([.. list.Values.Select(NodeOf)])),
        Condition.Bound { Side.IsAbove: true } low => Pair(low.Side.IncludesBound ? "from" : "above", NodeOf(low.Value)),
        Condition.Bound high => Pair(high.Side.IncludesBound ? "to" : "below", NodeOf(high.Value)),
        Condition.Prefix prefix => Pair("prefix", prefix.Text),
        Condition.Missing => Pair("missing", true),
        Condition.SomeElement some => Pair("any", JsonOf(some.Inner)),
        _ => throw new UnreachableException(test.GetType().Name),
    };

    private static JsonObject Pair(string name, JsonNode? value) => new() { [name] = value };

    private static JsonNode? NodeOf(JsonElement value) => JsonNode.Parse(value.GetRawText());
}
