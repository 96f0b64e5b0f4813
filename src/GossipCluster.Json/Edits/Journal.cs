using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>Changes JSON in place, and can undo that. An undo brings the same instances back.</summary>
internal sealed class Journal
{
    private readonly Stack<Action> _undo = [];
    private readonly Stack<JsonNode> _created = [];

    public int Savepoint => _undo.Count;

    /// <summary>The objects, arrays and elements that were put into the document.</summary>
    public IReadOnlyCollection<JsonNode> Created => _created;

    public void OnUndo(Action undo) => _undo.Push(undo);

    public void Undo(int savepoint)
    {
        while (_undo.Count > savepoint) _undo.Pop()();
    }

    public void Set(Slot slot, JsonNode? value) => Put(slot, slot.IsElement || value is not JsonValue ? Create(value) : value.DeepClone());

    public void Remove(JsonObject parent, string name)
    {
        if (!parent.TryGetPropertyValue(name, out var before, out var place)) return;

        OnUndo(() => parent.Insert(place, name, before));
        parent.RemoveAt(place);
    }

    /// <summary>The array in a slot, which starts empty if it is missing; null if the slot has something else.</summary>
    public JsonArray? ArrayIn(Slot slot)
    {
        if (!slot.Exists) Put(slot, new JsonArray());
        return slot.Value as JsonArray;
    }

    public void Append(JsonArray array, JsonArray elements)
    {
        var count = array.Count;
        OnUndo(() => array.RemoveRange(count, array.Count - count));
        foreach (var element in elements) array.Add(Create(element));
    }

    public void Refill(JsonArray array, JsonNode?[] elements)
    {
        JsonNode?[] before = [.. array];
        OnUndo(() => Fill(array, before));
        Fill(array, elements);
    }

    /// <summary>A copy of a value, which counts as <see cref="Created"/>.</summary>
    public JsonNode? Create(JsonNode? value)
    {
        if (value is null) return null;

        _created.Push(value.DeepClone());
        OnUndo(() => _created.Pop());
        return _created.Peek();
    }

    private static void Fill(JsonArray array, JsonNode?[] elements)
    {
        array.Clear();
        foreach (var element in elements) array.Add(element);
    }

    private void Put(Slot slot, JsonNode? value)
    {
        var before = slot.Value;
        if (slot.Exists) OnUndo(() => slot.Value = before);
        else OnUndo(() => slot.Parent.AsObject().Remove(slot.Name!));
        slot.Value = value;
    }
}
