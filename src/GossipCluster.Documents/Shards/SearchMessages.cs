using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Queries;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Shards;

/// <summary>An <see cref="IndexRequest"/> that wants clocks instead of entries. The reply omits a clock with the given hash.</summary>
internal sealed record SurveyRequest(IndexRequest Request, IReadOnlyList<ulong> ClockHashes) : CoordinationMessage(Request.Call)
{
    public static readonly Form<SurveyRequest> Form = Fields(
            IndexRequest.Form, ListOf(Fixed64, Partitions.CountMax),
            (request, hashes) => new SurveyRequest(request, hashes), m => (m.Request, m.ClockHashes))
        .Where(m => m.ClockHashes.Count == m.Request.Asked.Count, "a hash for each partition");
}

/// <summary>A partition, and the clock that its replica had in a survey.</summary>
internal readonly record struct SurveyedPartition(int Partition, DotSet Clock)
{
    /// <summary>Null unless the shard still has a replica with that clock.</summary>
    public HostedReplica? FindIn(ShardContext shard, HostedReplicas replicas, int n)
    {
        var address = new ReplicaAddress(n, Partition);
        if (!shard.Owns(address) || replicas.Find(address) is not { } hosted) return null;
        return ReferenceEquals(Clock, hosted.Replica.Clock) || hosted.HasAll(Clock) ? hosted : null;
    }
}

/// <summary>Asks a shard to search several partitions. It is addressed to the first, and answered by <see cref="SearchReply"/>.</summary>
/// <param name="Call">The caller's number.</param>
/// <param name="Task">The search.</param>
/// <param name="Searched">The partitions. Each replica must still have its clock.</param>
/// <param name="Skipped">Keys that the caller reads itself.</param>
internal sealed record SearchRequest(ulong Call, SearchTask Task, IReadOnlyList<SurveyedPartition> Searched, IReadOnlyList<Key> Skipped)
    : CoordinationMessage(Call)
{
    /// <summary>After this time, the search ends with what it has.</summary>
    public TimeSpan Time { get; init; }

    private static readonly Form<SurveyedPartition> Partition = Fields(
        Number(0, Partitions.CountMax - 1, "a partition"), DotSet.Form,
        (partition, clock) => new SurveyedPartition(partition, clock), m => (m.Partition, m.Clock));

    public static readonly Form<SearchRequest> Form = Fields(
        Varint, SearchTask.Form, ListOf(Partition, Partitions.CountMax).Where(all => all.Count > 0, "a partition"), ListOf(Key.Form),
        Milliseconds(0, int.MaxValue),
        (call, task, searched, skipped, time) => new SearchRequest(call, task, searched, skipped) { Time = time },
        m => (m.Call, m.Task, m.Searched, m.Skipped, m.Time));
}

/// <summary>The result of a <see cref="SearchRequest"/>.</summary>
internal sealed record SearchReply(ulong Call, Findings Findings) : CoordinationMessage(Call)
{
    public static readonly Form<SearchReply> Form =
        Fields(Varint, Findings.Form, (call, findings) => new SearchReply(call, findings), m => (m.Call, m.Findings));
}
