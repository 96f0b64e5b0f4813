using GossipCluster.Client;

namespace GossipCluster.Commands.Nodes;

/// <summary>The answer of <c>/cluster/ring/memory</c>.</summary>
internal sealed record RingMemory
{
    /// <summary>The end of the moves that run now; null if there is no estimate.</summary>
    public MemoryPlan? Memory { get; init; }

    public TightRemovalAnswer[] TightRemovals { get; init; } = [];

    /// <summary>Asks a node. One that is older or still starting has no estimate.</summary>
    public static async Task<RingMemory> AskAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            return await node.GetAsync<RingMemory>("/cluster/ring/memory", cancel);
        }
        catch (GossipClusterException refused) when (refused.Status is not null)
        {
            return new RingMemory();
        }
    }
}

/// <summary>How full each member is after a change of the ring.</summary>
/// <param name="Nodes">The members afterwards.</param>
/// <param name="Warning">Null if the data fits.</param>
internal sealed record MemoryPlan(MemberMemory[] Nodes, string? Warning = null);

/// <summary>The memory of one member. <paramref name="UsedBytes"/> is null if its limit is only assumed.</summary>
internal sealed record MemberMemory(string Name, long LimitBytes, long AfterPercent, long? UsedBytes = null)
{
    public long IncomingBytes { get; init; }

    public bool Filled { get; init; }

    /// <summary>Null unless the member keeps values on disk.</summary>
    public MemberDisk? Disk { get; init; }
}

/// <summary>The free space on a member's disk beyond its reserve, and what the incoming data takes of it.</summary>
internal sealed record MemberDisk(long RoomBytes, long IncomingBytes, bool Filled = false);

/// <summary>A member whose removal would fill <paramref name="Fullest"/>, and maybe others.</summary>
internal sealed record TightRemovalAnswer(string Node, string Fullest, long AfterPercent);
