using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace GossipCluster.Json.Devices.Requests;

/// <summary>The request of a device (docs/reference/offline-protocol.md). Device, application and node all use this form.</summary>
internal sealed record SyncRequest(
    int Version, string Device, Hex? Mark = null, long Revision = 0, long? Epoch = null,
    IReadOnlyList<SentChange>? Changes = null, IReadOnlyList<AskedRange>? Ranges = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Wait = 0,
    IReadOnlyList<SentFailure>? Failed = null, RawJson Access = default)
{
    public const int VersionMax = 3;
    public const int BytesMax = (1 << 20) + (256 << 10);
    public const int ChangesMax = 1000;
    public const int FailuresMax = 100;
    public const int WaitSecondsMax = 60;

    // A request stays in memory while it waits.
    private const int WaitingBytesMax = 4 << 10;
    private const int ShownPathLengthMax = 100;

    private static RequestForms Form => RequestForms.Strict;

    /// <summary>True if the changes may have extended steps. Version 0.5 refuses this member, and so never passes them on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Extended { get; init; }

    public Hex? Era { get; init; }

    public Hex? Origin { get; init; }

    /// <summary>The tags of documents that the device can produce by itself.</summary>
    public IReadOnlyList<Hex>? Have { get; init; }

    /// <summary>How many migrations of the bucket the device knows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Migrations { get; init; }

    /// <summary>The first changes of refused lines. The reply says which of them are resolved.</summary>
    public IReadOnlyList<Hex>? Open { get; init; }

    /// <summary>For the application, which does not pass it on.</summary>
    public IReadOnlyList<SentFailure>? Failed { get; init; } = Failed;

    /// <summary>The selections, which only the application may add. A node of 0.5 refuses the member, and names it first.</summary>
    /// <remarks>It is not nullable, so that a null in the JSON does not pass for the whole bucket.</remarks>
    [JsonPropertyOrder(-1)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RawJson Access { get; init; } = Access;

    /// <summary>Reads all but the operations, which stay slices of the body. <see cref="Wait"/> is 0 where it does not apply.</summary>
    public static bool TryParse(
        ReadOnlyMemory<byte> body, [NotNullWhen(true)] out SyncRequest? request, [NotNullWhen(false)] out SyncError? error)
    {
        if (body.Span.StartsWith(Encoding.UTF8.Preamble)) body = body[Encoding.UTF8.Preamble.Length..];

        request = null;
        error = Read(body.Span, out var read);
        if (error is not null) return false;

        request = read! with
        {
            Changes = read.Changes?.Select(change => change with { Operations = change.Operations?.In(body) }).ToList(),
            Failed = read.Failed?.Select(failure => failure with { Operations = failure.Operations?.In(body) }).ToList(),
            Access = read.Access.IsAbsent ? default : read.Access.In(body),
        };
        var onlyAsks = request is { Mark: not null, Changes: null or [], Failed: null or [] };
        if (!onlyAsks || request.WithoutAccess(body.Length) > WaitingBytesMax) request = request with { Wait = 0 };
        return true;
    }

    /// <summary>The part of the request's length that counts for its limits. A device does not know how long its selections are.</summary>
    public int WithoutAccess(int bytes) => Access.IsAbsent ? bytes : bytes - Access.Bytes.Length - SentAccess.FrameBytes;

    /// <summary>The bytes that a part takes in a request.</summary>
    public static int BytesOf<TPart>(TPart part) => JsonSerializer.SerializeToUtf8Bytes(part, typeof(TPart), Form).Length;

    public byte[] ToUtf8() => JsonSerializer.SerializeToUtf8Bytes(this, Form.SyncRequest);

    /// <summary>Refusals can make a request too long. Its last changes are then left out, and the device sends them again.</summary>
    public string ToJson()
    {
        var json = JsonSerializer.Serialize(this, Form.SyncRequest);
        if (Changes is not { Count: > 1 } || WithoutAccess(Encoding.UTF8.GetByteCount(json)) <= BytesMax) return json;

        var shorter = this with { Changes = [.. Changes.Take(Changes.Count / 2)] };
        return shorter.ToJson();
    }

    private static SyncError? Read(ReadOnlySpan<byte> body, out SyncRequest? request)
    {
        request = null;
        if (!Utf8.IsValid(body)) return SyncError.BadSync("The request is not UTF-8.");
        try
        {
            // Another version may have other members.
            if (JsonSerializer.Deserialize(body, Form.Versioned) is { Version: < 1 or > VersionMax } other)
                return new SyncError(SyncError.UnsupportedVersion, $"This server knows versions 1 to {VersionMax}, not {other.Version}.");

            request = JsonSerializer.Deserialize(body, Form.SyncRequest);
            return ComplaintAbout(request) is { } complaint ? SyncError.BadSync(complaint) : null;
        }
        catch (JsonException bad)
        {
            // The exception's own message names our classes.
            var place = string.Concat((bad.Path ?? "$").Take(ShownPathLengthMax));
            return SyncError.BadSync($"At {place}, the JSON is malformed, or a member is missing, unknown, repeated or of the wrong form.");
        }
    }

    private static string? ComplaintAbout(SyncRequest? request) => request switch
    {
        null => "The request must be a JSON object.",
        { Wait: < 0 or > WaitSecondsMax } => $"wait must be 0 to {WaitSecondsMax} seconds.",
        { Changes.Count: > ChangesMax } => $"A request can have at most {ChangesMax} changes.",
        { Changes: { } changes } when changes.Any(change => (change?.Operations is null) == (change?.Refuse is null)) =>
            "Each change must have either operations or refuse.",
        { Ranges: { } ranges } when ranges.Any(range => (range?.Sum is null) == (range?.Tags is null)) =>
            "Each range must have either sum or tags.",
        { Version: 1 } when !request.FitsVersion1() => "The request has members of version 2, but names version 1.",
        { Version: < 3 } when !request.FitsVersion2() => $"The request has members of version 3, but names version {request.Version}.",
        { Changes: { } changes } when changes.Any(change => change.Versions?.Any(range => range is null) == true) =>
            "versions must list objects.",
        { Changes: { } changes } when changes.Any(change => (change.Repeats?.Run is null) != (change.Repeats?.Number is null)) =>
            "repeats must have both run and number, or neither.",
        { Failed: { } failed } when failed.Count > FailuresMax || failed.Any(failure => failure is null) =>
            $"failed must list at most {FailuresMax} objects.",
        _ => null,
    };

    private bool FitsVersion1() =>
        this is { Era: null, Origin: null, Have: null, Failed: null } && (Changes ?? []).All(change => change.FitsVersion1());

    private bool FitsVersion2() => this is { Migrations: 0, Open: null }
        && (Changes ?? []).All(change => change.FitsVersion2()) && (Failed ?? []).All(failure => failure?.Work is null);
}

/// <summary>What a device has in one range.</summary>
internal sealed record AskedRange(string Prefix, Hex? Sum = null, IReadOnlyList<Hex>? Tags = null);
