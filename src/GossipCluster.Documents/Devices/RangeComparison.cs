using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>Answers the ranges of one request from an index that is up to date (docs/design.md#offline-devices).</summary>
/// <remarks>All waiting devices wake together, so they get sums instead of a difference of more than 32 KiB.</remarks>
internal sealed class RangeComparison(BucketDraft bucket, TagIndex index, IReadOnlyList<ulong> have, bool mayWait)
{
    // One change wakes all devices of a bucket at once. Beyond this size they get sums, and fetch the documents with further requests.
    private const int WakeUpBytesMax = 32 << 10;

    // The tag and the JSON around a document.
    private const int FrameBytes = 48;

    // A range that proves too large adds little to the reply, so its cost needs a limit of its own.
    private const int VisitedMax = 50_000;

    // The documents that the device can produce itself, with their positions in its request.
    private readonly Dictionary<ulong, int> _had = have.Index().DistinctBy(tag => tag.Item).ToDictionary(tag => tag.Item, tag => tag.Index);

    private int _visitedCount;

    private int ReplyBytesMax => bucket.SyncRules.Sizes.ReplyBytesMax;

    /// <summary>Answers the first questions, and at least one.</summary>
    public async Sliced<List<RangeAnswer>> Answer(IReadOnlyList<RangeQuestion> questions)
    {
        var answers = new List<RangeAnswer>(questions.Count);
        var replyBytes = 0L;
        foreach (var question in questions)
        {
            var difference = DifferenceOf(question);
            if (mayWait && question.Range == NameRange.Root && difference is not null && BytesOf(difference) > WakeUpBytesMax)
                difference = null;

            replyBytes += difference is null ? 0 : BytesOf(difference);
            if (answers.Count > 0 && (replyBytes > ReplyBytesMax || _visitedCount > VisitedMax)) break;

            answers.Add(difference is null ? Split(question.Range) : await Settle(question.Range, difference));
            await bucket.Slicer.Visit(NameRange.ChildCount * Slicer.LookupBytes);
        }

        return answers;
    }

    private static bool IsSent(DocumentTag document) => document.TextBytes <= DeviceLimits.DocumentBytesMax;

    private long BytesOf(DocumentTag document) => _had.ContainsKey(document.Tag)
        ? sizeof(int)
        : FrameBytes + document.Key.NameBytes.Length + (IsSent(document) ? document.TextBytes : 0);

    private long BytesOf(TagDifference difference) => difference.Missing.Sum(BytesOf) + (difference.Gone.Count * FrameBytes / 2);

    /// <summary>Null if the difference is unknown, or too large for one reply.</summary>
    private TagDifference? DifferenceOf(RangeQuestion question)
    {
        var (range, sum, tags) = question;
        if (tags is not null) return DifferenceFrom(range, tags);
        if (sum == index.Tree.SumOf(range)) return new TagDifference([], []);
        if (sum == 0) return DifferenceFrom(range, []);
        if (range.Digits == NameRange.DigitsMax) return DifferenceFrom(range, [sum]);

        var recent = range == NameRange.Root ? Since(sum) : null;
        _visitedCount += recent?.Missing.Count ?? 0;
        return recent is { Missing.Count: > 1 } && BytesOf(recent) > ReplyBytesMax ? null : recent;
    }

    private TagDifference? Since(ulong sum) => bucket.SyncRules.KeepsSumsApart
        ? index.Since(sum)
        : bucket.Tags.AllOf(bucket.Key).Select(any => any.Since(sum)).FirstOrDefault(found => found is not null);

    private TagDifference? DifferenceFrom(NameRange range, IReadOnlyList<ulong> tags)
    {
        var gone = tags.ToHashSet();
        var missing = new List<DocumentTag>();
        var bytes = 0L;
        foreach (var document in index.Tree.In(range))
        {
            _visitedCount++;
            if (gone.Remove(document.Tag)) continue;

            missing.Add(document);
            bytes += BytesOf(document);
            if (bytes > ReplyBytesMax && missing.Count > 1 && range.Digits < NameRange.DigitsMax) return null;
        }

        return new TagDifference(missing, [.. gone]);
    }

    private RangeAnswer Split(NameRange range)
    {
        var sums = Enumerable.Range(0, NameRange.ChildCount).Select(digit => index.Tree.SumOf(range.Child(digit)));
        return new RangeAnswer(range, [.. sums], Documents: [], Gone: []);
    }

    private async Sliced<RangeAnswer> Settle(NameRange range, TagDifference difference)
    {
        var documents = new List<TaggedDocument>(difference.Missing.Count);

        // Only names with the same hash can exceed this together, because their range cannot be split.
        var bytesLeft = DeviceLimits.DocumentBytesMax;
        foreach (var document in difference.Missing.Where(document => !_had.ContainsKey(document.Tag)))
        {
            var items = document.TextBytes <= bytesLeft ? bucket.Drafts.TreeOf(document.Key) : default;
            var (text, _) = await DocumentTag.Read(items, bucket.Drafts.Table, bucket.Now, bucket.Slicer);
            bytesLeft -= text.Length;
            documents.Add(new TaggedDocument(document.Key.Name, document.Tag, text) { Identity = document.Identity });
            await bucket.Slicer.Visit(text.Length);
        }

        var kept = difference.Missing.Select(document => document.Tag).Where(_had.ContainsKey).Select(tag => _had[tag]);
        return new RangeAnswer(range, Sums: null, documents, difference.Gone) { Kept = [.. kept] };
    }
}
