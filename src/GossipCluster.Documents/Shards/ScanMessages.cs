using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Shards;

/// <summary>What a shard needs for a scan, beside its search.</summary>
/// <param name="Budget">The most documents that this shard reads.</param>
/// <param name="Moment">In an atomic bucket, the number of the moment that a decision has kept there. Otherwise 0.</param>
internal sealed record ScanTerms(long Budget, ulong Moment = 0);

/// <summary>A <see cref="SearchRequest"/> that no index fits. It is answered by <see cref="ScanReply"/>.</summary>
internal sealed record ScanRequest(SearchRequest Request, ScanTerms Terms) : CoordinationMessage(Request.Call)
{
    public static readonly Form<ScanRequest> Form = Fields(
            SearchRequest.Form, Long, Varint,
            (request, budget, moment) => new ScanRequest(request, new ScanTerms(budget, moment)),
            m => (m.Request, m.Terms.Budget, m.Terms.Moment))
        .Where(m => m.Request.Task.Plan.IsScan, "a scan");
}

/// <summary>The result of a <see cref="ScanRequest"/>.</summary>
internal sealed record ScanReply(ulong Call, Findings Findings) : CoordinationMessage(Call)
{
    private static readonly Form<KeyValuePair<byte[], Total>> Group = Fields(
        Bytes(GroupTotals.ValueBytesMax).Where(value => !value.IsEmpty, "a value"), Total.Form,
        (value, total) => KeyValuePair.Create(value.ToArray(), total), group => (group.Key, group.Value));

    public static readonly Form<ScanReply> Form = Fields(
        Varint, Findings.Form, ListOf(Group, GroupTotals.CountMax),
        (call, findings, groups) => new ScanReply(call, findings with { Groups = groups }), m => (m.Call, m.Findings, m.Findings.Groups));
}
