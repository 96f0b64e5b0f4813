using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Atomic;

/// <summary>Looks through a part of a unique index, in all buckets that have the partition of its request.</summary>
/// <remarks>It decides, so it sees every write that was chosen before the proposer knew the index.</remarks>
public sealed record FindDuplicates : OnBucket
{
    internal const byte WireCode = 246;

    internal static readonly Form<FindDuplicates> Form = Forms.Fields(
        Forms.Text(IndexList.NameBytesMax), Forms.Bytes(SortedEntries.EntryBytesMax),
        (index, previous) => new FindDuplicates(index, previous), find => (find.Index, find.Previous));

    /// <summary>Creates the request for one page.</summary>
    public FindDuplicates(string index, ReadOnlyMemory<byte> previous)
        : base(DataType.Document)
    {
        Index = index;
        Previous = previous;
        OnlyReads = true;
    }

    /// <summary>The name of the index.</summary>
    public string Index { get; }

    /// <summary>The <see cref="DuplicatePage.Next"/> of the previous page; empty for the first one.</summary>
    public ReadOnlyMemory<byte> Previous { get; }

    /// <inheritdoc/>
    public override byte Code => WireCode;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DuplicatePage.Form;

    /// <summary>The <see cref="Previous"/> just before a bucket. All places in that bucket begin with it.</summary>
    public static ReadOnlyMemory<byte> StartOf(Key bucket) => ReplicaIndex.PrefixOf(bucket).ToArray();

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => Form.Write(writer, this);

    /// <inheritdoc/>
    public override async Sliced<StageResult> Draft(BucketDraft bucket)
    {
        var start = bucket.Drafts.Savepoint;
        DuplicatePage? page = null;
        if (bucket.IndexOf(Index) is { IsBuilt: true } index) page = await new DuplicateWalk(bucket, index).Run(Previous);
        else bucket.LacksIndex = true;

        return bucket.ResultSince(start, page, error: null);
    }
}

/// <summary>A document that breaks a unique index.</summary>
/// <param name="Bucket">Its bucket.</param>
/// <param name="Key">Its key.</param>
/// <param name="Other">A key with the same value; null if the document has too many or too long values to be checked.</param>
public sealed record Duplicate(string Bucket, string Key, string? Other);

/// <summary>The result of <see cref="FindDuplicates"/>.</summary>
/// <param name="Found">At most <see cref="CountMax"/>.</param>
/// <param name="Next">Where to go on; empty at the end of the index.</param>
public sealed record DuplicatePage(IReadOnlyList<Duplicate> Found, ReadOnlyMemory<byte> Next) : OperationResult
{
    /// <summary>The most duplicates that a search names.</summary>
    public const int CountMax = 100;

    private static readonly Form<string> Name = Forms.Text(Key.NameBytesMax);

    private static readonly Form<Duplicate> DuplicateForm = Forms.Fields(
        Name, Name, Forms.Optional(Name),
        (bucket, key, other) => new Duplicate(bucket, key, other), one => (one.Bucket, one.Key, one.Other));

    /// <inheritdoc/>
    public override long Size => Next.Length + Found.Sum(one => one.Bucket.Length + one.Key.Length + (one.Other?.Length ?? 0));

    internal static Form<DuplicatePage> Form { get; } = Forms.Fields(
        Forms.ListOf(DuplicateForm, CountMax), Forms.Bytes(SortedEntries.EntryBytesMax),
        (found, next) => new DuplicatePage(found, next), page => (page.Found, page.Next));

    /// <inheritdoc/>
    public override bool HasData => Size > 0;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => Form.Write(writer, this);
}
