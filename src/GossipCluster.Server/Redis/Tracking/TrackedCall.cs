using GossipCluster.Redis.Tracking;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>The part of a <see cref="KeyCall"/> that only tracking clients have.</summary>
internal sealed class TrackedCall
{
    /// <summary>True for one of the many calls of a command such as FLUSHDB or BLPOP. Its reply goes to no cache.</summary>
    public required bool IsStep { get; init; }

    /// <summary>True if the client may keep the reply.</summary>
    public required bool IsCached { get; init; }

    /// <summary>The request that it was last sent in.</summary>
    public TrackedRequest? Request { get; set; }

    /// <summary>Its place in that request.</summary>
    public int Place { get; set; }
}
