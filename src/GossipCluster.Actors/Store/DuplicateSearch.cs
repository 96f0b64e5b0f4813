using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Atomic;

namespace GossipCluster.Actors.Store;

/// <summary>What a search has found. With a <paramref name="Failure"/>, there may be more.</summary>
/// <param name="Found">At most <see cref="DuplicatePage.CountMax"/>.</param>
/// <param name="Failure">Why the search has ended early, as a sentence.</param>
public sealed record DuplicateReport(IReadOnlyList<Duplicate> Found, string? Failure = null);

/// <summary>Asks the proposer of each partition for the duplicates in a unique index.</summary>
public sealed class DuplicateSearch(IStore store, Ring ring, BucketType type, string index)
{
    private const int PartitionsAtOnce = 8;

    // For a proposer that is building the index.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PageTimeMax = TimeSpan.FromSeconds(5);

    /// <summary>Searches all buckets of the type, or only the one that is named.</summary>
    public async Task<DuplicateReport> RunAsync(string? bucket, CancellationToken cancel)
    {
        List<Duplicate> found = [];
        string? failure = null;
        var keys = bucket is null ? KeyInEachPartition() : [Key.OfAtomicBucket(type.Name, bucket)];
        foreach (var some in keys.Chunk(PartitionsAtOnce))
        {
            var reports = await Task.WhenAll(some.Select(key => SearchAsync(key, bucket, cancel)));
            found.AddRange(reports.SelectMany(report => report.Found));
            failure = Array.Find(reports, report => report.Failure is not null)?.Failure;
            if (failure is not null || found.Count >= DuplicatePage.CountMax) break;
        }

        return new DuplicateReport([.. found.Take(DuplicatePage.CountMax)], failure);
    }

    /// <summary>A decision finds its partition by its key. These buckets need not exist.</summary>
    private IEnumerable<Key> KeyInEachPartition() => Enumerable.Range(0, int.MaxValue)
        .Select(number => Key.OfAtomicBucket(type.Name, FormattableString.Invariant($"{number}")))
        .DistinctBy(key => ring.PartitionOf(key.PlacementHash))
        .Take(ring.PartitionCount);

    private async Task<DuplicateReport> SearchAsync(Key key, string? bucket, CancellationToken cancel)
    {
        HashSet<Duplicate> found = [];
        var start = bucket is null ? ReadOnlyMemory<byte>.Empty : FindDuplicates.StartOf(key);
        var next = start;
        do
        {
            var reply = await AskAsync(key, new FindDuplicates(index, next), cancel);
            if (reply is not WriteReply.Written { Result: DuplicatePage page }) return new DuplicateReport([.. found], CauseOf(reply));

            found.UnionWith(page.Found.Where(one => bucket is null || one.Bucket == bucket));
            next = page.Next;
        }
        while (!next.IsEmpty && next.Span.StartsWith(start.Span) && found.Count < DuplicatePage.CountMax);

        return new DuplicateReport([.. found]);
    }

    private async Task<WriteReply> AskAsync(Key key, FindDuplicates find, CancellationToken cancel)
    {
        _ = WriteQuorum.TryResolve(type.N, QuorumParameters.None, QuorumProperties.Standard, [], out var majority);
        var command = new WriteCommand(key, type.DataType, find, majority)
        {
            Timeout = PageTimeMax, TimeToLive = null, Deciding = Deciding.Always,
        };
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var reply = await store.WriteAsync(command);
            if (reply is WriteReply.Written or WriteReply.Refused || TimeProvider.System.GetElapsedTime(began) > Patience) return reply;

            await Task.Delay(Pause, TimeProvider.System, cancel);
        }
    }

    private static string CauseOf(WriteReply reply) => reply switch
    {
        WriteReply.Refused refused => refused.Error.Sentence,
        WriteReply.Unavailable unavailable => unavailable.Sentence,
        _ => "A partition has not answered in time.",
    };
}
