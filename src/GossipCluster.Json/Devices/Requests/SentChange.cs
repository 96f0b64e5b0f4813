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

    /// <summary>The first changes of the further lines that it replaces, beside that of <see cref="Repeats"/>.</summary>
    public IReadOnlyList<SentRepeat>? Replaces { get; init; }

    /// <summary>The lines that must have taken effect before it.</summary>
    public IReadOnlyList<Hex>? Behind { get; init; }

    /// <summary>The versions that its documents must have.</summary>
    public IReadOnlyList<VersionRange>? Versions { get; init; }

    public bool FitsVersion2() => this is { Replaces: null, Behind: null, Versions: null };

    public bool FitsVersion1() => this is { Id: null, After: null, Repeats: null, Identities: null, Creates: null };
}

/// <summary>The first change of a line of repeats.</summary>
internal sealed record SentRepeat(Hex Id, Hex? Run = null, long? Number = null);

/// <summary>A refused or uncertain change that a device reports to the application.</summary>
internal sealed record SentFailure(
    Hex Id, string Error, string Message = "", DateTimeOffset? MadeAt = null, RawJson? Operations = null, bool Repeated = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Parked = false)
{
    /// <summary>Null if the application must not resolve the change.</summary>
    public SentWork? Work { get; init; }
}

/// <summary>What the application needs beside the operations, to resolve a refused change in the name of its device.</summary>
/// <param name="Repeats">What a repeat by the device would name.</param>
/// <param name="Starts">The documents as the device showed them before the change. Null stands for a missing one.</param>
internal sealed record SentWork(SentRepeat Repeats, IReadOnlyDictionary<string, string?> Starts)
{
    /// <inheritdoc cref="SentChange.Replaces"/>
    public IReadOnlyList<SentRepeat>? Replaces { get; init; }

    /// <summary>The lines that must take effect first, such as those of earlier refused changes that assign the same members.</summary>
    public IReadOnlyList<Hex>? Behind { get; init; }

    /// <summary>True if a later change of the device has assigned the same member, and was applied.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Overtaken { get; init; }

    /// <summary>The migrations of its documents that the device knows. A restored bucket can lack them.</summary>
    public IReadOnlyList<Migration>? Migrations { get; init; }

    /// <inheritdoc cref="SentChange.Identities"/>
    public IReadOnlyDictionary<string, ShortHex>? Identities { get; init; }

    /// <inheritdoc cref="SentChange.Creates"/>
    public IReadOnlyDictionary<string, ShortHex>? Creates { get; init; }
}
