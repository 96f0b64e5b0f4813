using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>How far the comparison of the whole bucket has come. It ends with the documents of one moment.</summary>
/// <remarks>
/// <code>
/// root --sums--> smaller ranges --the sums differ at the end--> root, with the bucket's sum --the sums still differ--> root
/// </code>
/// <para>
/// The node keeps no state for a download. A snapshot for each device would keep old versions in the node's memory for as long as the
/// slowest link needs. The cost is that a download of several replies is written twice.
/// </para>
/// <para>
/// The difference since the bucket's sum misses a version that was fetched and has vanished since, so a further pass can be needed. A
/// device that never catches up would show nothing new, so after several passes it shows each range as it arrives.
/// </para>
/// </remarks>
internal sealed record DownloadProgress(DeviceRules Rules)
{
    /// <summary>The prefixes that it has yet to ask for. Without any, the next request starts at the root.</summary>
    public IReadOnlyList<string> Open { get; init; } = [];

    /// <summary>The changes that were applied when the root was last answered. The documents of that moment contain them.</summary>
    public IReadOnlySet<long> Contained { get; private init; } = new HashSet<long>();

    /// <summary>True if the writers were faster in too many passes. The device then shows each range as soon as it is settled.</summary>
    public bool IsOutrun => MissedCount >= Rules.PassesMax;

    /// <summary>The sum of the bucket when the root was last answered.</summary>
    private ulong BucketSum { get; init; }

    /// <summary>True if the next request asks what has changed since the bucket had that sum.</summary>
    private bool CatchesUp { get; init; }

    private int MissedCount { get; init; }

    public DownloadProgress Restarted() => this with { Open = [], CatchesUp = false };

    public IEnumerable<RangeQuestion> Questions(ConfirmedTags tags) => CatchesUp
        ? [new RangeQuestion(string.Empty, BucketSum, Tags: null)]
        : Open.DefaultIfEmpty(string.Empty).Select(prefix => tags.QuestionFor(prefix, Rules.ListedTagsMax));

    /// <summary>The progress after a reply. It has no open range if the download has ended.</summary>
    public DownloadProgress After(IReadOnlyList<RangeAnswer> answers, RangeComparison comparison, IEnumerable<Change> applied)
    {
        var unanswered = Open.DefaultIfEmpty(string.Empty).Skip(answers.Count);
        var next = this with { Open = [.. unanswered, .. comparison.Differing] };
        if (answers is [{ Prefix: "" } root])
        {
            var contained = applied.Select(change => change.Id).ToHashSet();
            next = next with { BucketSum = SumOfBucket(root, comparison), Contained = contained, CatchesUp = false };
        }

        if (next.Open.Count > 0) return next;
        if (IsOutrun || comparison.SumAfter == next.BucketSum) return next with { MissedCount = 0 };

        // It has fetched a version that the bucket had neither at the start nor has now. Only a further pass finds that.
        if (CatchesUp) return next with { Open = [string.Empty] };

        var missedCount = MissedCount + 1;
        return next with { Open = [string.Empty], MissedCount = missedCount, CatchesUp = missedCount < Rules.PassesMax };
    }

    private static ulong Total(IEnumerable<ulong> tags) => tags.Aggregate(0UL, (sum, tag) => unchecked(sum + tag));

    private ulong SumOfBucket(RangeAnswer root, RangeComparison comparison)
    {
        if (root.Sums is { } sums) return Total(sums);
        if (!CatchesUp) return comparison.SumAfter;

        var added = comparison.Documents.Values.OfType<TaggedDocument>().Select(document => document.Tag);
        return unchecked(BucketSum + Total(added) - Total(root.Gone));
    }
}
