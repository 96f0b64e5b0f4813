using System.Text.Json.Nodes;
using GossipCluster.Client.Edits;

namespace GossipCluster.Client;

/// <summary>The steps of one edit of a document, each at a pointer. They are kept in the JSON form of the operation.</summary>
internal sealed class DocumentSteps
{
    public JsonObject Json { get; } = [];

    public bool IsEmpty => Json.Count == 0;

    /// <summary>Sets a value before the other steps run, but only if the place is empty.</summary>
    public void Default(string pointer, JsonNode value) => Add(EditKind.Default, pointer, value.DeepClone());

    public void Set(string pointer, JsonNode? value) => Add(EditKind.Set, pointer, value?.DeepClone());

    public void Expect(string pointer, JsonNode? value) => Add(EditKind.Expect, pointer, value?.DeepClone());

    public void ExpectMissing(string pointer) => PointersOf(EditKind.ExpectMissing).Add((JsonNode)pointer);

    public void Increment(string pointer, long by, long? atLeast) =>
        Add(EditKind.Increment, pointer, atLeast is null ? by : new JsonObject { [EditGrammar.By] = by, [EditGrammar.AtLeast] = atLeast });

    public void Remove(string pointer) => PointersOf(EditKind.Remove).Add((JsonNode)pointer);

    public void Append(string pointer, JsonNode? element) => ArrayIn(StepsOf(EditKind.Append), pointer).Add(element?.DeepClone());

    private static JsonArray ArrayIn(JsonObject parent, string name) => (JsonArray)(parent[name] ??= new JsonArray());

    private JsonArray PointersOf(EditKind kind) => ArrayIn(Json, EditGrammar.NameOf(kind));

    private JsonObject StepsOf(EditKind kind) => (JsonObject)(Json[EditGrammar.NameOf(kind)] ??= new JsonObject());

    private void Add(EditKind kind, string pointer, JsonNode? value)
    {
        if (!StepsOf(kind).TryAdd(pointer, value))
            throw new InvalidOperationException($"The change has '{EditGrammar.NameOf(kind)}' twice for {pointer}.");
    }
}
