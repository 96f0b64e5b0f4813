using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Documents.Data;

namespace GossipCluster.Core.Data.Types;

/// <summary>Makes the edits of tests from compact JSON, in which ' stands for ".</summary>
internal static class DocumentSteps
{
    public static DocumentStep Remove { get; } = new DocumentStep.Remove();

    public static EditDocument Put(string json) => new(Set(json));

    public static EditDocument Patch(string json) => new(StepOf(JsonElement.Parse(Bytes(json)), isPatch: true));

    public static EditDocument Edit(string pointer, DocumentStep step) =>
        new(Enumerable.Reverse(NamesOf(pointer)).Aggregate(step, Around));

    /// <summary>Reads a match such as <c>{'id':7}</c> or <c>'new'#2</c>.</summary>
    public static ElementSelector Selector(string match) => match.Split('#') is [var json, var number]
        ? new ElementSelector(Bytes(json), int.Parse(number, CultureInfo.InvariantCulture))
        : new ElementSelector(Bytes(match));

    public static DocumentStep Whole(string json) => (DocumentStep.SetObject)Set(json) with { IsWhole = true };

    public static DocumentStep Arrange(params Placement[] placements) => new DocumentStep.OnElements([]) { Placements = placements };

    public static Placement Move(string match, string? after) => new() { Moved = Selector(match), After = AnchorOf(after) };

    public static Placement Insert(string json, string? after) => new() { Inserted = Bytes(json), After = AnchorOf(after) };

    public static Anchor AnchorOf(string? match) => new(match is null ? null : Selector(match));

    public static DocumentStep Enter(params (string Name, DocumentStep Step)[] members) =>
        new DocumentStep.Enter([.. members.Select(member => new MemberStep(Encoding.UTF8.GetBytes(member.Name), member.Step))]);

    public static DocumentStep Set(string json) => StepOf(JsonElement.Parse(Bytes(json)), isPatch: false);

    public static DocumentStep Increment(decimal by, decimal? atLeast = null) => new DocumentStep.Increment(by) { AtLeast = atLeast };

    public static DocumentStep Append(params string[] elements) =>
        new DocumentStep.Append([.. elements.Select(element => (ReadOnlyMemory<byte>)Bytes(element))]);

    public static DocumentStep Default(string json, DocumentStep? then = null) => new DocumentStep.Default(Set(json), then);

    public static Expectation Expecting(string pointer, string json) => new(Array.ConvertAll(NamesOf(pointer), TokenOf), Bytes(json));

    public static Expectation Present(string pointer) => Expecting(pointer, string.Empty) with { Kind = ExpectationKind.Presence };

    public static string[] NamesOf(string pointer) => pointer.Split('/')[1..];

    public static JsonNode? NodeOf(DataValue? value) => value is DocumentValue document ? JsonNode.Parse(document.Json.Span) : null;

    /// <summary>The objects of random tests are created with a, n and l, which no client removes.</summary>
    public static bool HasHusk(JsonNode? node) =>
        node is JsonObject inner && (inner["a"] is null || inner["n"] is null || inner["l"] is null || HasHusk(inner["o"]));

    /// <summary>Any write to such an object, or to the one in its member o.</summary>
    public static Operation RandomEdit(Random random, Func<long> nextAmount, int element)
    {
        var depth = Math.Max(0, random.Next(-2, 3));
        var place = string.Concat(Enumerable.Repeat("/o", depth));
        return random.Next(16) switch
        {
            < 3 => Edit(place, Set(RandomObject(random, depth))),
            3 => Patch(RandomObject(random, depth: 0)),
            4 or 5 => depth == 0 ? Operation.Delete.Instance : Edit(place, Remove),
            6 => Edit($"{place}/o", Set("'text'")),
            7 => Edit($"{place}/x", random.Next(2) == 0 ? Remove : Set("true")),
            8 => random.Next(2) == 0 ? Edit($"{place}/n", Set("0")) : Edit($"{place}/l", Set("[]")),
            9 or 10 => Edit($"{place}/n", Increment(nextAmount())),
            11 or 12 => Edit($"{place}/l", Append($"{element}")),
            _ => Edit($"{place}/a", Set(RandomText(random))),
        };
    }

    private static ReadOnlyMemory<byte> TokenOf(string name) =>
        name is ['~', '=', .. var match] ? Selector(match).ToToken() : Encoding.UTF8.GetBytes(name);

    private static DocumentStep Around(DocumentStep inner, string name) =>
        name is ['~', '=', .. var match] ? new DocumentStep.OnElements([new(Selector(match), inner)]) : Enter((name, inner));

    private static string RandomText(Random random) => $"'{"xyz"[random.Next(3)]}'";

    private static string RandomObject(Random random, int depth)
    {
        var inner = depth < 2 && random.Next(5) < 3 ? $",'o':{RandomObject(random, depth + 1)}" : string.Empty;
        return $"{{'a':{RandomText(random)},'n':0,'l':[]{inner}}}";
    }

    private static byte[] Bytes(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static DocumentStep StepOf(JsonElement value, bool isPatch)
    {
        if (isPatch && value.ValueKind == JsonValueKind.Null) return Remove;
        if (value.ValueKind != JsonValueKind.Object) return new DocumentStep.Set(Encoding.UTF8.GetBytes(value.GetRawText()));

        var members = value.EnumerateObject()
            .Select(member => new MemberStep(Encoding.UTF8.GetBytes(member.Name), StepOf(member.Value, isPatch))).ToList();
        return isPatch ? new DocumentStep.Merge(members) : new DocumentStep.SetObject(members);
    }
}
