using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>The steps of one edit of a document, each at a pointer. They are kept in the JSON form of the operation.</summary>
internal sealed class DocumentSteps
{
    public JsonObject Json { get; } = [];

    public bool IsEmpty => Json.Count == 0;

    /// <summary>Sets a value before the other steps run, but only if the place is empty.</summary>
    public void Default(string pointer, JsonNode value) => Add("default", pointer, value.DeepClone());

    public void Set(string pointer, JsonNode? value) => Add("set", pointer, value?.DeepClone());

    public void Expect(string pointer, JsonNode? value) => Add("expect", pointer, value?.DeepClone());

    public void ExpectMissing(string pointer) => ArrayIn(Json, "expect_missing").Add((JsonNode)pointer);

    public void Increment(string pointer, long by, long? atLeast) =>
        Add("increment", pointer, atLeast is null ? by : new JsonObject { ["by"] = by, ["at_least"] = atLeast });

    public void Remove(string pointer) => ArrayIn(Json, "remove").Add((JsonNode)pointer);

    public void Append(string pointer, JsonNode? element) => ArrayIn(StepsOf("append"), pointer).Add(element?.DeepClone());

    private static JsonArray ArrayIn(JsonObject parent, string name) => (JsonArray)(parent[name] ??= new JsonArray());

    private JsonObject StepsOf(string kind) => (JsonObject)(Json[kind] ??= new JsonObject());

    private void Add(string kind, string pointer, JsonNode? value)
    {
        if (!StepsOf(kind).TryAdd(pointer, value)) throw new InvalidOperationException($"The change has '{kind}' twice for {pointer}.");
    }
}
