namespace GossipCluster.Json.Devices.Replies;

/// <summary>The mark and some ranges, all of one moment. It has no outcomes if the device knows them all.</summary>
internal sealed record SyncReply(ulong Mark, long Revision, long Epoch, Outcomes? Outcomes, IReadOnlyList<RangeAnswer> Ranges)
{
    public int Version { get; init; } = 1;

    /// <summary>Changes when the cluster is restored from a backup.</summary>
    public ulong Era { get; init; }

    /// <summary>Proves to a restored cluster that a mark which its backup lacks has existed.</summary>
    public ulong Origin { get; init; }

    /// <summary>True if the web application wants reports of failed changes, and has taken those of the request.</summary>
    public bool TakesReports { get; init; }

    /// <summary>The migrations of the bucket; null if the device knows them. With them, no change was processed.</summary>
    public IReadOnlyList<Migration>? Migrations { get; init; }

    /// <summary>Those of <see cref="Requests.SyncRequest.Open"/> that another change has replaced.</summary>
    public IReadOnlyList<ulong> Resolved { get; init; } = [];

    /// <summary>Stands for the user who was signed in. Null from an endpoint of version 0.6.</summary>
    public string? User { get; init; }
}

/// <summary>The runs that a mark lists, and the greatest start of those that it has dropped.</summary>
internal sealed record Outcomes(long Forgotten, IReadOnlyList<RunOutcome> Runs)
{
    /// <summary>The ids of the last changes that were processed after the revision of the request.</summary>
    public IReadOnlyList<ulong> Recent { get; init; } = [];

    public bool MayHaveDropped(ulong run, long start) => start <= Forgotten && Runs.All(listed => listed.Run != run);
}

/// <summary>Changes up to <paramref name="Last"/> are processed. Up to <paramref name="Uncertain"/>, refusals may be missing.</summary>
internal sealed record RunOutcome(ulong Run, long Start, long Last, long Uncertain, IReadOnlyList<RefusedSpan> Refused)
{
    /// <summary>The id of the last change; 0 if it came without one.</summary>
    public ulong Head { get; init; }

    public SyncError? RefusalOf(long number) => Refused.FirstOrDefault(span => span.First <= number && number <= span.Last)?.Refusal;
}

internal sealed record RefusedSpan(long First, long Last, SyncError Refusal);

/// <summary>Either the sums of the 16 smaller ranges, or all that the device needs to make the range equal.</summary>
internal sealed record RangeAnswer(
    string Prefix, IReadOnlyList<ulong>? Sums, IReadOnlyList<TaggedDocument> Documents, IReadOnlyList<ulong> Gone)
{
    /// <summary>Further documents, as positions in <see cref="Requests.SyncRequest.Have"/>.</summary>
    public IReadOnlyList<int> Kept { get; init; } = [];
}

/// <summary>A document as the bucket has it. <paramref name="Json"/> is null if it is too large for devices.</summary>
internal sealed record TaggedDocument(string Key, ulong Tag, string? Json)
{
    /// <summary>Tells it from earlier and later documents with its key. Null in version 1.</summary>
    public uint? Identity { get; init; }
}
