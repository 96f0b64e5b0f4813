using System.Text.Json.Serialization;

namespace GossipCluster.Json.Devices.Requests;

/// <summary>One change of an upload.</summary>
internal sealed record SentChange(
    Hex Run, long Start, long Number, RawJson? Operations = null, SyncError? Refuse = null, IReadOnlyList<int>? Needs = null)
{
    public Hex? Id { get; init; }

    /// <summary>The id of the previous change of its run.</summary>
    public Hex? After { get; init; }

    public SentRepeat? Repeats { get; init; }

    /// <summary>The identities that its documents must have, by their keys.</summary>
    public IReadOnlyDictionary<string, ShortHex>? Identities { get; init; }

    /// <summary>The identities for the documents that it creates.</summary>
    public IReadOnlyDictionary<string, ShortHex>? Creates { get; init; }

    public bool FitsVersion1() => this is { Id: null, After: null, Repeats: null, Identities: null, Creates: null };
}

/// <summary>The first change of a line of repeats.</summary>
internal sealed record SentRepeat(Hex Id, Hex? Run = null, long? Number = null);

/// <summary>A refused or uncertain change that a device reports to the application.</summary>
internal sealed record SentFailure(
    Hex Id, string Error, string Message = "", DateTimeOffset? MadeAt = null, RawJson? Operations = null, bool Repeated = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Parked = false);
