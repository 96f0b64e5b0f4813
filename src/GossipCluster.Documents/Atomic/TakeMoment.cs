using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Atomic;

/// <summary>Keeps the bucket of a draft as it is now.</summary>
internal delegate MomentTaken MomentTaker(BucketDraft bucket);

/// <summary>Lets the proposer of an atomic bucket keep its present state for a scan, which then runs beside later decisions.</summary>
internal sealed record TakeMoment : OnBucket
{
    public const byte WireCode = 244;

    public static readonly Form<TakeMoment> Form = Forms.Always(new TakeMoment());

    public TakeMoment()
        : base(DataType.Document) => OnlyReads = true;

    public override byte Code => WireCode;

    public override Capability? Needs => Capability.FreeQueries;

    public override ICase<OperationResult> ResultForm => MomentTaken.Form;

    public override OperationError? Check(int depth, ref OperationBudget budget) => null;

    public override void Write(WireWriter writer) => Form.Write(writer, this);

    public override Sliced<StageResult> Draft(BucketDraft bucket) =>
        bucket.ResultSince(bucket.Drafts.Savepoint, bucket.Features.Find<MomentTaker>()!.Invoke(bucket), error: null);
}

/// <summary>The result of <see cref="TakeMoment"/>.</summary>
/// <param name="Node">The node that keeps the moment.</param>
/// <param name="Partition">The partition of the bucket.</param>
/// <param name="Number">The number of the moment there; 0 if that shard runs too many scans.</param>
internal sealed record MomentTaken(NodeName Node, int Partition, ulong Number) : OperationResult
{
    public static readonly Form<MomentTaken> Form = Forms.Fields(
        NodeName.Form, Forms.Number(0, Partitions.CountMax - 1, "a partition"), Forms.Varint,
        (node, partition, number) => new MomentTaken(node, partition, number), taken => (taken.Node, taken.Partition, taken.Number));

    public override long Size => sizeof(ulong);

    public override bool HasData => true;

    public override void Write(WireWriter writer) => Form.Write(writer, this);
}
