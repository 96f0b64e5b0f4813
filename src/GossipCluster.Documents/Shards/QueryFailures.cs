using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;

namespace GossipCluster.Documents.Shards;

/// <summary>Why a query has no result, in the words that the client gets.</summary>
internal static class QueryFailures
{
    public static QueryReply TimedOut { get; } = Incomplete(
        QueryObstacle.SlowReplicas, "Some replicas did not answer or catch up in time, so the result would be incomplete. Try again.");

    public static QueryReply Unavailable { get; } =
        new QueryReply.Incomplete("This node is starting or has too many requests. Try again later, or use another node.");

    public static QueryReply CopiesDiffer { get; } = Incomplete(
        QueryObstacle.NeedsCandidates,
        "The replicas differ too much to find all documents whose changes merge. Try again when they have caught up.");

    public static QueryReply ReplicaLost { get; } =
        Incomplete(QueryObstacle.ReplicaLost, "A replica has stopped or lost its index during the query. Try again.");

    public static QueryReply ProposerBuilding { get; } = new QueryReply.Building(
        "The node that decides for the bucket has not built the index. Try again, or check that the node has free memory.")
    {
        Obstacle = QueryObstacle.ProposerBuilding,
    };

    public static QueryReply NotANumber(Key key, QueryPlan plan) => new QueryReply.NotANumber(
        $"The member {plan.Search.Sum} of '{key.Name}' cannot be added. It is no number, or has more than {Total.DigitsMax} digits.");

    /// <summary>Null if the search has succeeded.</summary>
    public static QueryReply? Of(Findings findings, QueryPlan plan) => findings switch
    {
        { Outcome: SearchOutcome.Found } => null,
        { Outcome: SearchOutcome.TooManyLongArrays } => TooManyLongArrays,
        { Outcome: SearchOutcome.NotANumber, Rows: [var row] } => NotANumber(row.Key, plan),
        { Outcome: SearchOutcome.TooManyTests, Rows: [var row] } =>
            new QueryReply.TooLarge($"The tested members of '{row.Key.Name}' are too large for {plan.Weight} tests. Send fewer tests."),
        { Outcome: SearchOutcome.NoMemory } =>
            new QueryReply.Incomplete("A node does not have enough free memory for so large a document. Try again, or ask only for keys."),
        { Outcome: SearchOutcome.OverBudget } => new QueryReply.OverBudget(),
        { Outcome: SearchOutcome.TooManyGroups } => TooManyGroups,
        _ => plan.IsScan ? ScanEnded : ReplicaLost,
    };

    public static QueryReply ScanEnded { get; } = Incomplete(
        QueryObstacle.ReplicaLost,
        "No index fits the query, and its scan has not ended in time. Try again, send a longer timeout, or declare an index.");

    public static QueryReply TooManyGroups { get; } = new QueryReply.TooLarge(
        $"The query has more than {GroupTotals.CountMax} groups, or their values have more than {GroupTotals.ValueBytesMax} bytes.");

    public static QueryReply TooManyLongArrays { get; } = Incomplete(
        QueryObstacle.NeedsCandidates,
        $"Too many documents have more than {MemberItems.ValuesMax} elements, or combinations of elements, in the indexed members. "
        + "Shorten these arrays, or index only one member of their elements.");

    public static QueryReply SlowLongArrays(string example) => new QueryReply.Incomplete(
        $"The time was too short to read all documents with more than {MemberItems.ValuesMax} elements in the indexed member, "
        + $"such as '{example}'. Shorten these arrays, or send a longer timeout.");

    public static QueryReply TooFewPrimaries(int got, int wanted) =>
        new QueryReply.Incomplete($"The query needs {wanted} primaries of each partition, but one has only {got} that can answer.");

    public static QueryReply Building(NodeName node) =>
        new QueryReply.Building($"Node '{node}' has not built the index. Try again, or send a longer timeout.");

    public static QueryReply NoMemory(NodeName node) =>
        new QueryReply.Building($"Node '{node}' has no memory to build the index. Add memory, delete keys, or drop an index.");

    private static QueryReply.Incomplete Incomplete(QueryObstacle obstacle, string sentence) => new(sentence) { Obstacle = obstacle };
}
