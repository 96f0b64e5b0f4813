using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace GossipCluster.Client.Devices;

/// <summary>The request of a device (docs/reference/offline-protocol.md). The application and the node both read it with this.</summary>
/// <remarks>Unknown and duplicate members are errors, so a newer node cannot find anything that the application has not seen.</remarks>
internal sealed partial record SyncRequest(
    int Version, string Device, Hex? Mark = null, long Revision = 0, long? Epoch = null,
    IReadOnlyList<SentChange>? Changes = null, IReadOnlyList<AskedRange>? Ranges = null, int Wait = 0)
{
    public const int CurrentVersion = 1;
    public const int BytesMax = (1 << 20) + (256 << 10);
    public const int ChangesMax = 1000;
    public const int WaitSecondsMax = 60;

    // A request stays in memory while it waits.
    private const int WaitingBytesMax = 4 << 10;
    private const int ShownPathLengthMax = 100;

    private static readonly Json Form = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,

        // A change that is too deep is refused by itself, later. Here it is only skipped, which takes one bit for each level.
        MaxDepth = BytesMax,
    });

    /// <summary>True if the changes may have extended steps. Version 0.5 refuses this member, and so never passes them on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Extended { get; init; }

    /// <summary>Reads all but the operations, which stay slices of the body. <see cref="Wait"/> is 0 where it does not apply.</summary>
    public static bool TryParse(
        ReadOnlyMemory<byte> body, [NotNullWhen(true)] out SyncRequest? request, [NotNullWhen(false)] out SyncError? error)
    {
        if (body.Span.StartsWith(Encoding.UTF8.Preamble)) body = body[Encoding.UTF8.Preamble.Length..];

        request = null;
        error = Read(body.Span, out var read);
        if (error is not null) return false;

        var canWait = read is { Mark: not null, Changes: null or [] } && body.Length <= WaitingBytesMax;
        request = read! with
        {
            Changes = read.Changes?.Select(change => change with { Operations = change.Operations?.In(body) }).ToList(),
            Wait = canWait ? read.Wait : 0,
        };
        return true;
    }

    /// <summary>Refusals can make a request too long. Its last changes are then left out, and the device sends them again.</summary>
    public string ToJson()
    {
        var json = JsonSerializer.Serialize(this, Form.SyncRequest);
        if (Changes is not { Count: > 1 } || Encoding.UTF8.GetByteCount(json) <= BytesMax) return json;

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
            if (JsonSerializer.Deserialize(body, Form.Versioned) is { Version: not CurrentVersion } other)
                return new SyncError(SyncError.UnsupportedVersion, $"This server knows version {CurrentVersion}, but not {other.Version}.");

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
        _ => null,
    };

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]
    private sealed record Versioned(int Version);

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(SyncRequest))]
    [JsonSerializable(typeof(Versioned))]
    private sealed partial class Json : JsonSerializerContext;
}

/// <summary>One change of an upload.</summary>
internal sealed record SentChange(
    Hex Run, long Start, long Number, RawJson? Operations = null, SyncError? Refuse = null, IReadOnlyList<int>? Needs = null);

/// <summary>What a device has in one range.</summary>
internal sealed record AskedRange(string Prefix, Hex? Sum = null, IReadOnlyList<Hex>? Tags = null);

/// <summary>Why a request or a change is refused: a code for programs, and a message for people.</summary>
internal sealed record SyncError(string Error, string Message = "")
{
    public const string UnsupportedVersion = "unsupported-version";

    public static SyncError NotExtended { get; } = new(
        "bad-operation",
        "Without \"extended\":true, a change cannot name elements or use newer parts of an edit, and an increment is a 64-bit integer.");

    public static SyncError BadSync(string message) => new("bad-sync", message);
}
