using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>The state that the read of a document has found, or its error.</summary>
internal sealed record Reading(Notice Notice, Tag Tag = default, JsonElement Value = default)
{
    public GossipClusterException? Error { get; init; }

    /// <summary>The condition for a delete of this state; null if the node has sent none.</summary>
    public string? ETag { get; init; }

    /// <summary>True if the read and the feed disagree on whether the document exists. One of them will catch up.</summary>
    public bool IsInDoubt => Tag.IsAbsent != Notice.Tag.IsAbsent;

    /// <summary>A context can stay useless for ever, after the loss of a disk or with a new cluster secret.</summary>
    public bool HasBadContext => Error?.Title is "context-not-seen" or "bad-context";
}
