using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>The steps of one edit of a document, each at a pointer. They are kept in the JSON form of the operation.</summary>
internal sealed class DocumentSteps
{
    private Dictionary<string, decimal>? _limits;

    /// <summary>The steps that nodes of 0.6 know, and so without limits and <see cref="Receipt"/>.</summary>
    public JsonObject Json { get; private init; } = [];

    /// <summary>The text by which a node recognizes a repeat of the edit; null if the steps are the same in each repeat.</summary>
    public string? Receipt { get; set; }

    public bool HasAdditions => _limits is not null || Receipt is not null;

    public bool IsEmpty => Json.Count == 0;

    /// <summary>True if the first reachable primary runs the edit, in turn with the others that it checks.</summary>
    public bool WantsFirstPrimary
    {
        get => Json.ContainsKey(EditGrammar.NameOf(EditKind.FirstPrimary));
        set
        {
            if (value) Json[EditGrammar.NameOf(EditKind.FirstPrimary)] = true;
            else Json.Remove(EditGrammar.NameOf(EditKind.FirstPrimary));
        }
    }

    /// <summary>Sets a value before the other steps run, but only if the place is empty.</summary>
    public void Default(string pointer, JsonNode? value) => Add(EditKind.Default, pointer, value?.DeepClone());

    public void Set(string pointer, JsonNode? value) => Add(EditKind.Set, pointer, value?.DeepClone());

    /// <summary>Sets an object that stays whole beside concurrent writes.</summary>
    public void Replace(string pointer, JsonNode? value) => Add(EditKind.Replace, pointer, value?.DeepClone());

    public void Expect(string pointer, JsonNode? value) => Add(EditKind.Expect, pointer, value?.DeepClone());

    public void ExpectMissing(string pointer) => PointersOf(EditKind.ExpectMissing).Add((JsonNode)pointer);

    public void ExpectPresent(string pointer) => PointersOf(EditKind.ExpectPresent).Add((JsonNode)pointer);

    /// <summary>Expects the exact <paramref name="text"/> that a node has returned for a member.</summary>
    public void ExpectHash(string pointer, ReadOnlySpan<byte> text) => Add(EditKind.ExpectHash, pointer, HashOf(text));

    /// <summary>Lets one primary check the guards, without a majority.</summary>
    public void CheckLocally() => Json[EditGrammar.NameOf(EditKind.Local)] = true;

    public void Increment(string pointer, decimal by, decimal? atLeast) =>
        Add(EditKind.Increment, pointer, atLeast is null ? by : new JsonObject { [EditGrammar.By] = by, [EditGrammar.AtLeast] = atLeast });

    /// <summary>Lets the node refuse the increment of a pointer if its result would pass a number.</summary>
    public void Limit(string pointer, decimal last)
    {
        _limits ??= new(StringComparer.Ordinal);
        _limits[pointer] = last;
    }

    public void Remove(string pointer) => PointersOf(EditKind.Remove).Add((JsonNode)pointer);

    public void Append(string pointer, JsonNode? element) => ArrayIn(StepsOf(EditKind.Append), pointer).Add(element?.DeepClone());

    /// <summary>Moves an element of an array. Without anchors, it follows the element that was last moved or inserted.</summary>
    public void Move(string array, ElementMatch element, Anchor? after = null, Anchor? before = null) =>
        Arrange(array, new JsonObject { [EditGrammar.Move] = element.Token }, after, before);

    /// <summary>Adds an element to an array. Without anchors, it follows the element that was last moved or inserted.</summary>
    public void Insert(string array, JsonNode? element, Anchor? after = null, Anchor? before = null) =>
        Arrange(array, new JsonObject { [EditGrammar.Insert] = element?.DeepClone() }, after, before);

    /// <summary>A copy that has the limits and the receipt in its JSON.</summary>
    public DocumentSteps WithAdditions()
    {
        var all = new DocumentSteps { Json = Json.DeepClone().AsObject() };
        if (Receipt is not null) all.Json[EditGrammar.NameOf(EditKind.Receipt)] = HashOf(Encoding.UTF8.GetBytes(Receipt));
        foreach (var (pointer, last) in _limits ?? [])
        {
            var increments = all.StepsOf(EditKind.Increment);
            if (increments[pointer] is JsonValue by) increments[pointer] = new JsonObject { [EditGrammar.By] = by.DeepClone() };
            increments[pointer]![EditGrammar.Limit] = last;
        }

        return all;
    }

    private static string HashOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text), 0, EditGrammar.HashBytes);

    private static JsonArray ArrayIn(JsonObject parent, string name) => (JsonArray)(parent[name] ??= new JsonArray());

    private JsonArray PointersOf(EditKind kind) => ArrayIn(Json, EditGrammar.NameOf(kind));

    private JsonObject StepsOf(EditKind kind) => (JsonObject)(Json[EditGrammar.NameOf(kind)] ??= new JsonObject());

    private void Arrange(string array, JsonObject entry, Anchor? after, Anchor? before)
    {
        if (after is not null) entry[EditGrammar.After] = after.Element?.Token;
        if (before is not null) entry[EditGrammar.Before] = before.Element?.Token;
        ArrayIn(StepsOf(EditKind.Arrange), array).Add((JsonNode)entry);
    }

    private void Add(EditKind kind, string pointer, JsonNode? value)
    {
        if (!StepsOf(kind).TryAdd(pointer, value))
            throw new InvalidOperationException($"The change has '{EditGrammar.NameOf(kind)}' twice for {pointer}.");
    }
}
