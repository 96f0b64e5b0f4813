namespace GossipCluster.Offline.Protocol;

/// <summary>A request of docs/reference/offline-protocol.md. Without a mark, it registers the device.</summary>
internal sealed record SyncRequest(
    string Device, ulong? Mark, long Revision, long? Epoch, IReadOnlyList<SentChange> Changes, IReadOnlyList<RangeQuestion> Ranges,
    int WaitSeconds)
{
    public const int Version = 1;
    public const int BytesMax = 1_000_000;

    public bool IsExtended => Changes.Any(change => change.IsExtended);
}

/// <summary>A change in a request. <paramref name="Needs"/> has the positions of the earlier changes that it builds on.</summary>
internal sealed record SentChange(
    ulong Run, long Start, long Number, IReadOnlyList<Step> Steps, IReadOnlyList<int> Needs, Refusal? Refusal)
{
    public bool IsExtended => Steps.Any(step => step.IsExtended);

    public SentChange Refused(Refusal refusal) => this with { Steps = [], Needs = [], Refusal = refusal };
}

/// <summary>The content of a range on the device: all its tags, or else their sum.</summary>
internal sealed record RangeQuestion(string Prefix, ulong Sum, IReadOnlyList<ulong>? Tags);
