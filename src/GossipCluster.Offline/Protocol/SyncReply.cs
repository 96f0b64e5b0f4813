namespace GossipCluster.Offline.Protocol;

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

    /// <summary>Stands for the user who was signed in. Null from an endpoint of version 0.6.</summary>
    public string? User { get; init; }

    /// <summary>False for the reply to another request, such as one that a proxy has cached.</summary>
    public bool Answers(SyncRequest request)
    {
        if (Version != request.Version) return false;

        var asked = request.Ranges.Take(Ranges.Count).Select(question => question.Prefix);
        if (!asked.SequenceEqual(Ranges.Select(answer => answer.Prefix), StringComparer.Ordinal)) return false;
        if (request.Mark is null) return Outcomes is not null;
        if (Era != request.Era) return Mark == request.Mark && Outcomes is not null && Ranges.Count == 0;
        return Mark == request.Mark && (Outcomes is null ? Revision == request.Revision : Revision >= request.Revision);
    }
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
}

internal sealed record RefusedSpan(long First, long Last, Refusal Refusal);

/// <summary>Either the sums of the 16 smaller ranges, or all that the device needs to make the range equal.</summary>
internal sealed record RangeAnswer(
    string Prefix, IReadOnlyList<ulong>? Sums, IReadOnlyList<TaggedDocument> Documents, IReadOnlyList<ulong> Gone)
{
    /// <summary>Further documents, as positions in <see cref="SyncRequest.Have"/>.</summary>
    public IReadOnlyList<int> Kept { get; init; } = [];
}

/// <summary>A document as the bucket has it. <paramref name="Json"/> is null if it is too large for devices.</summary>
internal sealed record TaggedDocument(string Key, ulong Tag, string? Json)
{
    /// <summary>Tells it from earlier and later documents with its key. Null in version 1.</summary>
    public uint? Identity { get; init; }
}
