using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Replies;

namespace GossipCluster.Offline.Protocol;

/// <summary>A request of docs/reference/offline-protocol.md. Without a mark, it registers the device.</summary>
internal sealed record SyncRequest(
    string Device, ulong? Mark, long Revision, long? Epoch, IReadOnlyList<SentChange> Changes, IReadOnlyList<RangeQuestion> Ranges,
    int WaitSeconds)
{
    public const int BytesMax = 1_000_000;

    /// <summary>From 1 to 3. Version 1 has only the members that the constructors of the request and of its changes take.</summary>
    public int Version { get; init; } = 1;

    public ulong Era { get; init; }

    public ulong Origin { get; init; }

    /// <summary>The documents that the device expects from its uploads. Only their tags are sent.</summary>
    public IReadOnlyList<TaggedDocument> Have { get; init; } = [];

    public IReadOnlyList<FailureReport> Failed { get; init; } = [];

    /// <inheritdoc cref="Rules.BucketState.MigrationCount"/>
    public int MigrationCount { get; init; }

    /// <summary>The first changes of refused lines, which the web application may have resolved.</summary>
    public IReadOnlyList<ulong> Open { get; init; } = [];

    public bool IsExtended => Changes.Any(change => change.IsExtended);

    /// <summary>False for the reply to another request, such as one that a proxy has cached.</summary>
    public bool IsAnsweredBy(SyncReply reply)
    {
        if (reply.Version != Version) return false;

        var asked = Ranges.Take(reply.Ranges.Count).Select(question => question.Prefix);
        if (!asked.SequenceEqual(reply.Ranges.Select(answer => answer.Prefix), StringComparer.Ordinal)) return false;
        if (Mark is null) return reply.Outcomes is not null;
        if (reply.Era != Era) return reply.Mark == Mark && reply.Outcomes is not null && reply.Ranges.Count == 0;
        return reply.Mark == Mark && (reply.Outcomes is null ? reply.Revision == Revision : reply.Revision >= Revision);
    }
}

/// <summary>A change in a request. <paramref name="Needs"/> has the positions of the earlier changes that it builds on.</summary>
internal sealed record SentChange(
    ulong Run, long Start, long Number, IReadOnlyList<Step> Steps, IReadOnlyList<int> Needs, Refusal? Refusal)
{
    public ulong Id { get; init; }

    public ulong After { get; init; }

    public RepeatedChange? Repeats { get; init; }

    public IReadOnlyList<RepeatedChange> Replaces { get; init; } = [];

    public IReadOnlyList<ulong> Behind { get; init; } = [];

    public IReadOnlyList<VersionRange> Versions { get; init; } = [];

    public IReadOnlyDictionary<string, uint>? Identities { get; init; }

    public IReadOnlyDictionary<string, uint>? Creates { get; init; }

    public bool IsExtended => Steps.Any(step => step.IsExtended);

    public SentChange Refused(Refusal refusal) => new(Run, Start, Number, Steps: [], Needs: [], refusal) { Id = Id, After = After };
}

/// <summary>The first change of a line of repeats. It has the number 0 if another change may have taken its place in the run.</summary>
internal sealed record RepeatedChange(ulong Id, ulong Run = 0, long Number = 0);

/// <summary>Tells the web application of a failed change. <paramref name="Place"/> is its id in the file, and is not sent.</summary>
internal sealed record FailureReport(
    long Place, ulong Id, Refusal Refusal, DateTimeOffset MadeAt, IReadOnlyList<Step> Steps, bool IsRepeated, bool IsParked = false)
{
    /// <summary>The mark at the failure. Another mark does not know whether the change was resolved.</summary>
    public ulong? Mark { get; init; }

    /// <summary>The file has this only once the change is dismissed.</summary>
    public Json.Devices.Requests.SentWork? Work { get; init; }
}

/// <summary>The content of a range on the device: all its tags, or else their sum.</summary>
internal sealed record RangeQuestion(string Prefix, ulong Sum, IReadOnlyList<ulong>? Tags);
