using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using GossipCluster.Client;
using static System.FormattableString;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>For each document, the tag of the state that the handler has last finished. Only the holder of the lease writes them.</summary>
/// <remarks>
/// A record is an element of one of 64 sets (pages) in an atomic bucket: the document's name, followed by the tag. Pages have fixed keys,
/// so deciding reads find all records. A listing of keys could miss the latest ones.
/// The set with the fencing number also has the purpose: which documents the records are about. A worker for other documents would take
/// every record for a delete. Records of version 0.6 have no purpose, and get that of their next worker.
/// <para>Elements of sets also take less memory than a key for each record.</para>
/// </remarks>
internal sealed class Records(IGossipCluster store, SubscriptionId subscription, string? purpose = null)
{
    private const string FenceKey = "fence";
    private const string PurposePrefix = "for ";
    private const int PageCount = 64;
    private const int AttemptsMax = 3;
    private const int PausesMax = 60;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly string[] Pages = [.. Enumerable.Range(0, PageCount).Select(page => Invariant($"page-{page}"))];

    private readonly ConcurrentDictionary<DocumentId, Tag> _tags = new();
    private string _fenceTag = string.Empty;

    public IReadOnlyDictionary<DocumentId, Tag> Tags => _tags;

    private AtomicBucket Bucket => new(store, SubscriptionId.Home, subscription.Stored);

    public async Task<bool> ExistAsync(CancellationToken cancel) => (await ReadAsync(FenceKey, cancel)).Exists;

    /// <summary>False if they have no purpose yet.</summary>
    /// <exception cref="InvalidOperationException">They have another purpose.</exception>
    public async Task<bool> HavePurposeAsync(CancellationToken cancel) => CheckPurpose(await ReadAsync(FenceKey, cancel));

    /// <summary>Stores the fencing number, which makes all later writes of earlier holders fail.</summary>
    public async Task ClaimAsync(Lease lease, CancellationToken cancel)
    {
        // This order shuts out a holder that stalls at any point. Comparing numbers would not, because a restore can set them back.
        var before = await ReadAsync(FenceKey, cancel);
        var present = await store.Leases.ReadAsync(lease.Bucket, lease.Key, cancel);
        if (present?.Fence != lease.Fence) throw TakenOver();

        var fence = Operation.Add(Invariant($"{lease.Fence} {Guid.NewGuid():N}"));
        if (purpose is not null)
        {
            CheckPurpose(before);
            fence.Add($"{PurposePrefix}{purpose}");
        }

        AtomicItem[] claim =
        [
            new(FenceKey) { Deletes = true, IfMatch = before.ETag },
            new(FenceKey, fence),
            new(FenceKey),
        ];
        var results = await store.AtomicBatchAsync(SubscriptionId.Home, subscription.Stored, claim, idempotencyKey: null, cancel);
        _fenceTag = results[^1].ETag!;
    }

    public Task LoadAsync(CancellationToken cancel) =>
        Parallel.ForEachAsync(Pages, new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancel }, LoadPageAsync);

    /// <summary>Changes records together. Concurrent calls must have different documents.</summary>
    public async Task SetAsync(IEnumerable<(DocumentId Id, Tag Tag)> records, CancellationToken cancel)
    {
        var changed = records.Where(record => record.Tag != _tags.GetValueOrDefault(record.Id)).ToList();
        if (changed.Count == 0) return;

        await WriteAsync(changed.GroupBy(record => PageOf(record.Id), ChangeOf, StringComparer.Ordinal), cancel);
        foreach (var (id, tag) in changed)
        {
            if (tag.IsAbsent) _tags.TryRemove(id, out _);
            else _tags[id] = tag;
        }
    }

    public async Task DeleteAsync(CancellationToken cancel)
    {
        foreach (var key in Pages.Append(FenceKey)) await WriteAsync([new(key) { Deletes = true }], cancel);
    }

    private bool CheckPurpose(Datum<JsonElement> fence)
    {
        if (!fence.Exists) return false;

        var element = SetType.Parse(fence.Value).FirstOrDefault(one => one.StartsWith(PurposePrefix, StringComparison.Ordinal));
        if (element?[PurposePrefix.Length..] is not { } stored) return false;
        if (stored == purpose) return true;

        throw new InvalidOperationException(
            $"The subscription {subscription.Name} is for documents with {stored}, but this handler is for those with {purpose}. "
            + "Give it another name, or first call DeleteSubscriptionAsync.");
    }

    private async ValueTask LoadPageAsync(string page, CancellationToken cancel)
    {
        var read = await ReadAsync(page, cancel);
        if (!read.Exists) return;

        foreach (var elements in SetType.Parse(read.Value).GroupBy(IdOf))
        {
            // An import that merges can leave several records of one document.
            var isAmbiguous = elements.Skip(1).Any();
            if (isAmbiguous) await WriteAsync([new(page, Operation.Remove(elements).Add(ElementOf(elements.Key, Tag.Open)))], cancel);
            _tags[elements.Key] = isAmbiguous ? Tag.Open : Tag.Parse(elements.First().AsSpan(^Tag.TextLength));
        }
    }

    private AtomicItem ChangeOf(string page, IEnumerable<(DocumentId Id, Tag Tag)> records)
    {
        var change = new SetOperation();
        foreach (var (id, tag) in records)
        {
            if (_tags.TryGetValue(id, out var before)) change.Remove(ElementOf(id, before));
            if (!tag.IsAbsent) change.Add(ElementOf(id, tag));
        }

        return new AtomicItem(page, change);
    }

    private async Task<Datum<JsonElement>> ReadAsync(string key, CancellationToken cancel) => (await Bucket.ReadAsync([key], cancel))[key];

    private async Task WriteAsync(IEnumerable<AtomicItem> changes, CancellationToken cancel)
    {
        AtomicItem[] guarded = [new(FenceKey) { IfMatch = _fenceTag }, .. changes];
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            if (await TryWriteAsync(guarded, cancel)) return;
        }

        throw TakenOver();
    }

    /// <summary>Waits out a short outage, because a new worker would download all documents and repeat finished calls.</summary>
    private async Task<bool> TryWriteAsync(AtomicItem[] items, CancellationToken cancel)
    {
        for (var pauses = 0; ; pauses++)
        {
            try
            {
                return await Bucket.TryWriteAsync(items, cancel) is not null;
            }
            catch (GossipClusterException failed)
                when (failed is { Failure: not Failure.Refused, MayHaveBeenApplied: false } && pauses < PausesMax)
            {
                await Task.Delay(Pause, cancel);
            }
        }
    }

    private string PageOf(DocumentId id) => Pages[SHA256.HashData(Encoding.UTF8.GetBytes(NameOf(id)))[0] % PageCount];

    private string ElementOf(DocumentId id, Tag tag) => $"{NameOf(id)}{tag}";

    private string NameOf(DocumentId id) => subscription.Bucket is null ? Invariant($"{id.Bucket.Length}:{id.Bucket}{id.Key}") : id.Key;

    private DocumentId IdOf(string element)
    {
        var name = element[..^Tag.TextLength];
        if (subscription.Bucket is { } bucket) return new DocumentId(bucket, name);

        var parts = name.Split(':', 2);
        var bucketLength = int.Parse(parts[0], CultureInfo.InvariantCulture);
        return new DocumentId(parts[1][..bucketLength], parts[1][bucketLength..]);
    }

    private static InvalidOperationException TakenOver() =>
        new("The records of the subscription were not written. Another instance may have taken over.");
}
