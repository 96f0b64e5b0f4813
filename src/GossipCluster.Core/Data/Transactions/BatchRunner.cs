using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>Runs an <see cref="AtomicBatch"/>. Each operation replies with the state of its key, if that is wanted.</summary>
public static class BatchRunner
{
    private const string ReceiptName = "id";
    private const string RepliesName = "replies";
    private const string TooLargeToKeep =
        "Nothing was changed. A batch with an idempotency key can return 4 MiB, because its results are kept for retries.";

    internal static Receipts<BatchResult> Receipts { get; } = new(BatchResult.Form, result => result.HasData);

    internal static async Sliced<StageResult> Run(BucketDraft bucket, AtomicBatch batch)
    {
        var start = bucket.Drafts.Savepoint;
        var receipt = await KeepReceipt(bucket, batch);
        if (receipt is { Error: not null } reused) return reused;

        if (receipt is { Delta: null }) return bucket.ResultSince(start, await EarlierResult(bucket, batch), error: null);

        var replies = new StepResult[batch.Steps.Count];
        if ((await ApplyAll(bucket, batch, replies) ?? await KeepReplies(bucket, batch, replies)) is not { } error)
            return bucket.ResultSince(start, new BatchResult(replies), error: null);

        await bucket.RollBack(start);
        return bucket.ResultSince(start, result: null, error);
    }

    /// <summary>Stops at the first error. The caller must then roll back.</summary>
    public static async Sliced<OperationError?> ApplyAll(BucketDraft bucket, AtomicBatch batch, StepResult[]? replies)
    {
        var check = bucket.Constraint is { } constraint ? await constraint.Begin(bucket, batch.WrittenKeysIn(bucket.Key)) : null;
        for (var i = 0; i < batch.Steps.Count; i++)
        {
            var step = batch.Steps[i];
            var key = bucket.Key.AtomicSibling(Encoding.UTF8.GetBytes(step.Name));
            if (await Apply(bucket, batch.Type!.Value, key, step) is { } error) return batch.RefusalOf(i, error);

            if (replies is not null) replies[i] = step.ReturnsValue ? await StateOf(bucket, key) : StepResult.Nothing;
            if (step.Numbering is null) continue;

            var (number, refusal) = await step.Numbering.Run(bucket, key, step.TimeToLive);
            if (refusal is not null) return batch.RefusalOf(i, refusal);
            if (replies is not null) replies[i] = new StepResult.Number(number);
        }

        return check is null ? null : await check.End();
    }

    /// <summary>
    /// A retry must get what its first attempt has read. Otherwise a client would lose a job that it has read and deleted.
    /// </summary>
    private static async Sliced<OperationError?> KeepReplies(BucketDraft bucket, AtomicBatch batch, StepResult[] replies)
    {
        if (bucket.Context.Id is not { } id || batch.OnlyReads || !batch.Steps.Any(step => step.HasReply)) return null;

        // The time in an id can be ahead of this node's clock.
        var time = 2 * bucket.RetryWindow;
        var isKept = await Receipts.Store(bucket, KeyOf(bucket, id, RepliesName), number: 0, new BatchResult(replies), time);
        return isKept ? null : OperationError.TooLarge(TooLargeToKeep, batch.Type!.Value);
    }

    private static async Sliced<BatchResult> EarlierResult(BucketDraft bucket, AtomicBatch batch) =>
        (await Receipts.Load(bucket, KeyOf(bucket, bucket.Context.Id!.Value, RepliesName)))?.Result
            ?? new BatchResult([.. batch.Steps.Select(_ => StepResult.Nothing)]);

    private static Key KeyOf(BucketDraft bucket, WriteId id, string name) =>
        bucket.Key.HiddenSibling(Encoding.ASCII.GetBytes(FormattableString.Invariant($"{name}{id.MadeAt:x}-{id.Number:x}")));

    /// <summary>Null without an idempotency key. If the result has no delta and no error, the batch has taken effect before.</summary>
    private static async Sliced<StageResult?> KeepReceipt(BucketDraft bucket, AtomicBatch batch)
    {
        if (bucket.Context.Id is not { } id || batch.OnlyReads || !bucket.Rules.FindsReceipts) return null;

        var changes = new AtomicBatch(batch.Type!.Value, [.. batch.Steps.Select(ForReceipt)]);
        var receipt = new Operation.Conditional(Inner: null) { ReceiptFor = changes };
        return await bucket.Run(DataType.Flag, KeyOf(bucket, id, ReceiptName), receipt, bucket.Context with { TimeToLive = null });
    }

    /// <summary>The time until a given moment differs in each attempt.</summary>
    private static BatchStep ForReceipt(BatchStep step) => step with
    {
        TimeToLive = null,
        Operation = step.Operation.Inner is IEdit edit ? step.Operation with { Inner = edit.ForReceiptOfBatch } : step.Operation,
    };

    private static async Sliced<OperationError?> Apply(BucketDraft bucket, DataType type, Key key, BatchStep step)
    {
        var isRead = step.ReturnsValue || step.Operation.IfMatch is not null || step.Operation.IfNoneMatch is not null;
        if (isRead) bucket.Work += bucket.BytesOf(key);
        if (bucket.Work > BucketDraft.WorkBytesMax)
            return OperationError.TooLarge($"The batch reads or writes more than {BucketDraft.WorkBytesMax} bytes.", type);

        var guardBytesBefore = bucket.Drafts.GuardBytes;
        var staged = await bucket.Run(type, key, step.Operation, bucket.Context with { Id = null, TimeToLive = step.TimeToLive });
        bucket.Work += staged.Delta?.Bytes.Length ?? 0;
        bucket.Work += bucket.Drafts.GuardBytes - guardBytesBefore;
        var isGoneAlready = step.Operation.Inner is Operation.Delete && staged.Error is { Problem: OperationProblem.NotPresent };
        return isGoneAlready ? null : staged.Error;
    }

    private static async Sliced<StepResult> StateOf(BucketDraft bucket, Key key) =>
        new StepResult.State((await bucket.Drafts.ValueStateOf(key, bucket.Now, bucket.Slicer)).Bytes);
}
