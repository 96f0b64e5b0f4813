using System.Text.Json.Nodes;
using GossipCluster.Client.Edits;

namespace GossipCluster.Offline.Rules;

/// <summary>What an edit does at one pointer. An increment has <see cref="By"/> instead of a value.</summary>
internal sealed record EditStep(EditKind Kind, string Pointer, JsonNode? Value)
{
    public long By { get; init; }

    public long? AtLeast { get; init; }

    /// <summary>The members from the root to the place.</summary>
    public string[] Names() => [.. Pointer.Split('/').Skip(1).Select(Unescape)];

    private static string Unescape(string name) =>
        name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
}
