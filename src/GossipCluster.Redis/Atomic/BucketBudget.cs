using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;

namespace GossipCluster.Redis.Atomic;

/// <summary>Limits what one request does in an atomic bucket.</summary>
/// <remarks>
/// A script earns more work with each stored key that it uses for the first time. So it can go through all data of its bucket, while an
/// endless loop soon ends. Its changes must still fit into one message, and into the free memory.
/// <para>
/// A fixed limit that ends an endless loop soon would also end a script that empties a long queue. The cost is that an endless loop that
/// has read a large key can block its partition for minutes. The changes of a request are in memory several times until they are written.
/// </para>
/// </remarks>
internal sealed class BucketBudget(BucketDraft draft)
{
    /// <summary>The most work without credit: that of one large command, after the small ones of its pipeline.</summary>
    public const long WorkMax = KeyCommand.ReplyBytesMax + CommandRunner.PipelineWorkMax;

    // Enough for a dozen commands on each key, and for three on each element of a list.
    private const int CreditPerKey = 8 << 10;
    private const int CreditPerByte = 32;

    // The memory of one delta, which is in the drafts, the proposal, the batch and the log at the same time.
    private const int HeapBytesPerDelta = 400;
    private const int HeapBytesPerByte = 3;

    /// <summary>The work that the request has earned.</summary>
    public long Credit { get; private set; }

    public static ScriptAbortedException TooMuchWork =>
        new($"ERR The request reads or writes more than {KeyCommand.ReplyBytesMax} bytes. Nothing was changed.");

    public void NoteFirstUse(Key key)
    {
        if (draft.Drafts.DurableBytesOf(key) is > 0 and var bytes) Credit += CreditPerKey + ((long)CreditPerByte * bytes);
    }

    /// <summary>Counts work. Throws if the request has done too much.</summary>
    public void Spend(long bytes)
    {
        draft.Work += bytes;
        if (draft.Work <= WorkMax) return;
        if (draft.Work > WorkMax + Credit) throw TooMuchWork;

        var changes = draft.Drafts.Measure();
        if (changes.WireBytes > draft.Drafts.Options.Limits.KeyBytesMax || changes.Bytes > PackedRecords.UnpackedBytesMax / 2)
            throw new ScriptAbortedException($"ERR The request makes too many changes at once. {InSteps(changes)}");
        if ((changes.Count * (long)HeapBytesPerDelta) + (changes.Bytes * HeapBytesPerByte) > draft.FreeBytes)
            throw new ScriptAbortedException($"OOM The node has too little free memory for so many changes at once. {InSteps(changes)}");
    }

    private static string InSteps(RecordPacker changes) => $"Make fewer than {changes.Count} in each step. Nothing was changed.";
}
