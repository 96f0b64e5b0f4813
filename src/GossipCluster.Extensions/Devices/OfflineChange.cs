using System.Text.Json;
using GossipCluster.Json;
using GossipCluster.Extensions.Devices;

namespace GossipCluster.Extensions;

/// <summary>One edit or transaction of a device. It is applied or refused as a whole.</summary>
public sealed class OfflineChange
{
    /// <summary>The name that the device gives itself. A user can choose any, so base no rights on it.</summary>
    public required string Device { get; init; }

    /// <summary>Everything that the change can write. Conditions and guards are not listed, because they can only prevent it.</summary>
    public required IReadOnlyList<OfflineStep> Steps { get; init; }
}

/// <summary>What a change does to one document, or to one member of it.</summary>
public sealed class OfflineStep
{
    /// <summary>The key of the document.</summary>
    public required string Key { get; init; }

    /// <summary>What the step does.</summary>
    public required OfflineStepKind Kind { get; init; }

    /// <summary>The member as a JSON pointer, such as <c>/box/color</c>. It is empty for the whole document.</summary>
    /// <remarks>In extended steps, a star stands for an element of an array: <c>/lines/*/count</c>.</remarks>
    public string Path { get; init; } = string.Empty;

    /// <summary>How the device names the element at each star of the path: by its value, or by some members, such as its id.</summary>
    public IReadOnlyList<JsonElement> Matches { get => field ??= ElementPath.MatchesIn($"{Pointer}/{MovedToken}"); init; }

    /// <summary>The new value, the patch, the amount or the array of new elements. A delete, remove, move or number has none.</summary>
    public JsonElement Value { get; init; }

    /// <summary>The path as the device has sent it. Parsed matches take many times its memory, and few rules ask for them.</summary>
    internal string Pointer { get; init; } = string.Empty;

    internal string? MovedToken { get; init; }

    /// <summary>True if the step is at this member, inside it, or at an object around it, including the whole document.</summary>
    /// <remarks>It ignores case, because a class may read <c>Price</c> and <c>price</c> into the same property.</remarks>
    /// <param name="path">A JSON pointer, such as <c>/price</c>.</param>
    /// <exception cref="ArgumentException">The path does not start with a slash, so it would protect nothing.</exception>
    public bool Touches(string path)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (path is not ([] or ['/', ..])) throw new ArgumentException($"A path starts with a slash: /{path}", nameof(path));
        return IsWithin(Path, path) || IsWithin(path, Path);
    }

    /// <summary>The kind, the key and the path.</summary>
    public override string ToString() => $"{Kind} {Key}{Path}";

    private static bool IsWithin(string inner, string outer) => JsonPointer.IsWithin(inner, outer, StringComparison.OrdinalIgnoreCase);
}

/// <summary>What an <see cref="OfflineStep"/> does.</summary>
public enum OfflineStepKind
{
    /// <summary>Creates the document if it is missing. It never changes an existing one.</summary>
    Create,

    /// <summary>Sets the whole document, whether it exists or not.</summary>
    Replace,

    /// <summary>Applies a merge patch to the whole document, and may create it.</summary>
    Patch,

    /// <summary>Deletes the document.</summary>
    Delete,

    /// <summary>Gives a member a value.</summary>
    Set,

    /// <summary>Gives a member a value if it is missing.</summary>
    Default,

    /// <summary>Removes a member, or elements.</summary>
    Remove,

    /// <summary>Adds an integer of 64 bits to a member. It may be negative, and in extended steps a decimal.</summary>
    Increment,

    /// <summary>Adds elements at the end of an array.</summary>
    Append,

    /// <summary>An extended step that adds elements anywhere in an array.</summary>
    Insert,

    /// <summary>An extended step that moves an element within its array.</summary>
    Move,

    /// <summary>An extended step that stores the next number. It is listed for the document, and for <c>/last</c> of the counter.</summary>
    Number,
}
