using System.Text.Json;
using GossipCluster.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client.Differences;

/// <summary>A place in a document.</summary>
/// <param name="Pointer">Its pointer, with the names as they are stored.</param>
/// <param name="Value">The value that the steps of the edit find there. It can be missing.</param>
internal readonly record struct Place(string Pointer, JsonElement Value)
{
    /// <summary>True if the value is not stored yet, but comes from a default in this edit.</summary>
    public bool IsDefault { get; init; }

    /// <summary>True if a device guards what it changes here: in an element, or in an assigned object.</summary>
    public bool IsGuarded { get; init; }

    /// <summary>True below a new object that other clients may add too, so that their additions merge.</summary>
    public bool IsInNewContainer { get; init; }

    public bool IsRoot => Pointer.Length == 0;

    public string Name => JsonPointer.Unescape(Pointer[(Pointer.LastIndexOf('/') + 1)..]);

    public bool IsInElement => ElementMatch.IsIn(Pointer);

    /// <summary>The value that a guard finds there. Guards run before defaults.</summary>
    public JsonElement Stored => IsDefault ? default : Value;

    public bool CanHave(JsonValueKind kind) => Value.IsMissing() || Value.ValueKind == kind;

    public Place Member(string name, JsonElement value) => this with { Pointer = $"{Pointer}/{JsonPointer.Escape(name)}", Value = value };

    /// <summary>Two devices may both start from a default, so they cannot expect its elements to be missing.</summary>
    public Place Element(ElementMatch match, JsonElement value) =>
        this with { Pointer = match.PointerIn(Pointer), Value = value, IsGuarded = !IsDefault };
}
