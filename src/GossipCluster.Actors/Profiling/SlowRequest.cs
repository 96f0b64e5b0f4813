using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Profiling;

/// <summary>A request that took long. It has no values, so its size is bounded.</summary>
/// <param name="Key">Its key. The name is empty if the request is about a whole bucket.</param>
/// <param name="Command">A Redis command, or <c>read</c>, <c>write</c> or <c>delete</c>.</param>
/// <param name="Times">Where its time went.</param>
public sealed record SlowRequest(Key Key, string Command, RequestTimes Times)
{
    /// <summary>Counts up on each node.</summary>
    public long Id { get; init; }

    /// <summary>When it ended, by the node's clock.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>How many commands of a pipeline or transaction ran together with it, including itself.</summary>
    public int Commands { get; init; } = 1;

    /// <summary>True if these commands have different keys, so that another key may be the slow one.</summary>
    public bool HasSeveralKeys { get; init; }

    /// <summary>True if it was so much work that it ran in slices.</summary>
    public bool IsSliced { get; init; }

    /// <summary>True if it has visited all partitions.</summary>
    public bool IsListing { get; init; }

    /// <summary>The SHA-1 and the first characters of its script; null if it has none.</summary>
    public (string Sha1, string Start)? Script { get; init; }

    /// <summary>IP:PORT; null if the client is the application of this node, or another node.</summary>
    public string? ClientAddress { get; init; }

    /// <summary>The name of the connection or of its token; empty if it has none.</summary>
    public string ClientName { get; init; } = string.Empty;

    /// <summary>The node that has forwarded it; null for a client of this node.</summary>
    public string? Origin { get; init; }

    /// <summary>The same number on the node that has forwarded it and on the node that ran it; otherwise 0.</summary>
    public ulong Call { get; init; }

    /// <summary>Its cause. But large work makes others wait, even if its own copies take still longer.</summary>
    public TimeUse Kind => KindOf(Times, IsSliced);

    internal static TimeUse KindOf(RequestTimes times, bool isSliced) => isSliced ? TimeUse.Run : times.Cause;
}

/// <summary>The milliseconds of a request for each <see cref="TimeUse"/>.</summary>
[System.Runtime.InteropServices.StructLayout(System.Runtime.InteropServices.LayoutKind.Auto)]
public readonly record struct RequestTimes(double Queue = 0, double Run = 0, double Disk = 0, double Peers = 0, double Vote = 0)
{
    /// <summary>The sum.</summary>
    public double Total => Queue + Run + Disk + Peers + Vote;

    /// <summary>The use with the most time.</summary>
    public TimeUse Cause
    {
        get
        {
            ReadOnlySpan<double> times = [Queue, Run, Disk, Peers, Vote];
            var longest = 0;
            for (var use = 1; use < times.Length; use++)
            {
                if (times[use] > times[longest]) longest = use;
            }

            return (TimeUse)longest;
        }
    }
}
