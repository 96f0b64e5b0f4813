using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Atomic;

/// <summary>Answers one page of a query in one decision, so that it shows one moment of the bucket (docs/design.md#queries).</summary>
internal sealed record SearchBucket : OnBucket
{
    public const byte WireCode = 245;

    public static readonly Form<SearchBucket> Form = Forms.Fields(
        SearchTask.Form, Forms.Flag,
        (task, passesOn) => new SearchBucket(task) { PassesOn = passesOn }, search => (search.Task, search.PassesOn));

    public SearchBucket(SearchTask task)
        : base(DataType.Document)
    {
        Task = task;
        OnlyReads = true;
    }

    public SearchTask Task { get; }

    /// <summary>True if a proposer without the built index leaves the search to the next one.</summary>
    public bool PassesOn { get; init; }

    public override byte Code => WireCode;

    public override ICase<OperationResult> ResultForm => Findings.Form;

    public override OperationError? Check(int depth, ref OperationBudget budget) => null;

    public override void Write(WireWriter writer) => Form.Write(writer, this);

    public override async Sliced<StageResult> Draft(BucketDraft bucket)
    {
        var drafts = bucket.Drafts;
        var start = drafts.Savepoint;
        if (bucket.IndexOf(Task.Plan.Path.Shape.Name) is not { IsBuilt: true } index)
        {
            bucket.LacksIndex = PassesOn;
            return bucket.ResultSince(start, Findings.NotReady, error: null);
        }

        var search = new LocalSearch(Task, [new SearchedIndex(drafts.Durable, index)], bucket.Now, bucket.Slicer) { Drafts = drafts };
        var findings = await search.Run();
        foreach (var key in search.Gone) await drafts.DeleteIfExpired(key, bucket.Now, bucket.Slicer);
        return bucket.ResultSince(start, findings, error: null);
    }
}
