using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Actors.Store;

/// <summary>The store. It takes operations on any key, whichever nodes hold it. HTTP endpoints and embedding applications use it.</summary>
/// <remarks>Thread-safe. Invalid requests and unavailable nodes lead to replies, not to exceptions.</remarks>
public interface IStore
{
    /// <summary>Writes one key. Always replies within <see cref="WriteCommand.Timeout"/>.</summary>
    ValueTask<WriteReply> WriteAsync(WriteCommand command);

    /// <summary>Starts several writes in their order, and returns their replies when all have ended.</summary>
    ValueTask<WriteReply[]> WriteAllAsync(WriteCommand[] commands) => WriteEachAsync(this, commands);

    internal static ValueTask<WriteReply[]> WriteEachAsync(IStore store, WriteCommand[] commands) =>
        new(Task.WhenAll(Array.ConvertAll(commands, command => store.WriteAsync(command).AsTask())));

    /// <summary>Reads one key. Always replies within <see cref="ReadCommand.Timeout"/>.</summary>
    ValueTask<ReadReply> ReadAsync(ReadCommand command);

    /// <summary>
    /// The keys of a bucket on the reachable nodes, in parts and in no particular order. Each key appears once. A null part means that no
    /// replica of some partition was reachable. Reads the keys of all nodes, which is slow.
    /// </summary>
    IAsyncEnumerable<IReadOnlyList<string>?> KeysAsync(string type, string bucket, CancellationToken cancel);

    /// <summary>The buckets of a type that have keys, or null if some partition has no reachable replica. As slow as <see cref="KeysAsync"/>.</summary>
    ValueTask<IReadOnlyList<string>?> BucketsAsync(string type, CancellationToken cancel);

    /// <summary>The keys of a bucket in one partition; without a bucket, the buckets. Otherwise like <see cref="KeysAsync"/>.</summary>
    IAsyncEnumerable<IReadOnlyList<string>?> NamesInAsync(
        string type, string? bucket, int partition, PartitionWalk walk, CancellationToken cancel);

    /// <summary>Finds one page of keys by an index. Always replies within <see cref="Query.Timeout"/>.</summary>
    /// <param name="query">The page. The bucket type must have its index.</param>
    /// <param name="read">Reads a key that may match, as the client would read it.</param>
    /// <param name="cancel">Ends the query before its next step.</param>
    Task<QueryReply> QueryAsync(Query query, Func<ReadCommand, ValueTask<ReadReply>> read, CancellationToken cancel);

    /// <summary>The node to which this one would forward a checked write of a key. It may be this node, or null if none is known.</summary>
    NodeName? CoordinatorOf(Key key, int n) => null;

    /// <summary>Reads and changes bucket types and bucket properties.</summary>
    ISchema Schema { get; }

    /// <summary>What this node knows about itself and the cluster.</summary>
    NodeStatus Status { get; }
}

/// <summary>What a node knows about itself and the cluster.</summary>
/// <param name="Name">The node's name.</param>
/// <param name="RingKnown">Whether the node knows a ring that it is a member of.</param>
/// <param name="Recovered">Whether the node has read its data back from disk.</param>
/// <param name="RecoveryProgress">A sentence about the recovery, until it has finished.</param>
/// <param name="Members">All ring members, ordered by name.</param>
public sealed record NodeStatus(string Name, bool RingKnown, bool Recovered, string RecoveryProgress, ImmutableArray<MemberStatus> Members)
{
    /// <summary>An operator has removed this node from the ring. The remaining members process its requests.</summary>
    public bool HasLeft { get; init; }

    /// <summary>
    /// Why the disk of this node accepts no writes now, as a sentence; empty if it accepts them. The node still serves requests: other
    /// nodes store its writes.
    /// </summary>
    public string DiskTrouble { get; init; } = string.Empty;

    /// <summary>True if the node has values on disk, and so little room there that it refuses writes that add data.</summary>
    public bool IsDiskShort { get; init; }

    /// <summary>All other nodes that are reachable by link, whether they are ring members or not.</summary>
    public ImmutableHashSet<string> Reachable { get; init; } = [];

    /// <summary>For each node that was reachable and is no longer: since when, as a timestamp of <see cref="TimeProvider"/>.</summary>
    public ImmutableDictionary<string, long> LostAt { get; init; } = ImmutableDictionary<string, long>.Empty;

    /// <summary>Whether the node serves requests. This does not depend on what other nodes think of this node.</summary>
    public bool IsReady => (RingKnown || HasLeft) && Recovered;
}

/// <summary>A ring member as this node sees it.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="Reachable">Whether this node's link reaches the member.</param>
/// <param name="Http">The member's HTTP address; null if unknown.</param>
/// <param name="Remote">The member's address for messages between nodes; null if unknown.</param>
public sealed record MemberStatus(string Name, bool Reachable, string? Http, string? Remote);
