using System.Buffers;
using System.Text.Json;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Replies;
using Sent = GossipCluster.Json.Devices.Requests;

namespace GossipCluster.Offline.Protocol;

/// <summary>Turns what the rules of a device want to send into the messages of the protocol.</summary>
internal static class RequestJson
{
    public static byte[] Write(SyncRequest request) => MessageOf(request).ToUtf8();

    public static int BytesOf(SentChange change) => Sent.SyncRequest.BytesOf(MessageOf(change));

    public static int BytesOf(RangeQuestion question) => Sent.SyncRequest.BytesOf(MessageOf(question));

    public static int BytesOf(TaggedDocument expected) => Sent.SyncRequest.BytesOf(new Hex(expected.Tag));

    public static int BytesOf(FailureReport report) => Sent.SyncRequest.BytesOf(MessageOf(report));

    /// <summary>The id of a change is a hash of these bytes, so they must never change.</summary>
    public static byte[] Write(IReadOnlyList<Step> steps)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartArray();
        foreach (var step in steps) WriteStep(json, step);
        json.WriteEndArray();
        json.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>What a repeat of a change names, with the documents that it has started from.</summary>
    public static Sent.SentWork WorkOf(Rules.Change failed, IReadOnlyDictionary<string, string?> starts) =>
        new(MessageOf(failed.FirstOfLine()), starts)
        {
            Replaces = UnlessEmpty(failed.Replaces ?? [], MessageOf),
            Identities = MessageOf(failed.Identities),
            Creates = MessageOf(failed.Creates),
        };

    private static Sent.SyncRequest MessageOf(SyncRequest request)
    {
        var message = new Sent.SyncRequest(request.Version, request.Device, Epoch: request.Epoch, Wait: request.WaitSeconds)
        {
            Extended = request.IsExtended,
            Changes = UnlessEmpty(request.Changes, MessageOf),
            Ranges = UnlessEmpty(request.Ranges, MessageOf),
            Have = UnlessEmpty(request.Have, expected => new Hex(expected.Tag)),
            Failed = UnlessEmpty(request.Failed, MessageOf),
            Migrations = request.MigrationCount,
            Open = UnlessEmpty(request.Open, id => new Hex(id)),
        };
        if (request.Mark is not { } mark) return message;

        return message with
        {
            Mark = new Hex(mark),
            Revision = request.Revision,
            Era = UnlessZero(request.Era),
            Origin = UnlessZero(request.Origin),
        };
    }

    private static Sent.SentChange MessageOf(SentChange change) => new(new Hex(change.Run), change.Start, change.Number)
    {
        Id = UnlessZero(change.Id),
        After = UnlessZero(change.After),
        Repeats = change.Repeats is { } first ? MessageOf(first) : null,
        Replaces = UnlessEmpty(change.Replaces, MessageOf),
        Behind = UnlessEmpty(change.Behind, id => new Hex(id)),
        Versions = change.Versions is [] ? null : change.Versions,
        Identities = MessageOf(change.Identities),
        Creates = MessageOf(change.Creates),
        Operations = OperationsOf(change.Steps),
        Needs = change.Needs is [] ? null : change.Needs,
        Refuse = change.Refusal is { } refusal ? new SyncError(refusal.Error, refusal.Message) : null,
    };

    private static Sent.SentRepeat MessageOf(RepeatedChange first) =>
        first.Number > 0 ? new(new Hex(first.Id), new Hex(first.Run), first.Number) : new(new Hex(first.Id));

    private static Dictionary<string, ShortHex>? MessageOf(IReadOnlyDictionary<string, uint>? identities) => identities is { Count: > 0 }
        ? identities.ToDictionary(pair => pair.Key, pair => new ShortHex(pair.Value), StringComparer.Ordinal)
        : null;

    private static Sent.SentFailure MessageOf(FailureReport report) => new(
        new Hex(report.Id), report.Refusal.Error, report.Refusal.Message, report.MadeAt, OperationsOf(report.Steps), report.IsRepeated,
        report.IsParked) { Work = report.Work };

    private static Sent.AskedRange MessageOf(RangeQuestion question) => question.Tags is [_, ..] tags
        ? new(question.Prefix, Tags: UnlessEmpty(tags, tag => new Hex(tag)))
        : new(question.Prefix, Sum: new Hex(question.Sum));

    private static Sent.RawJson? OperationsOf(IReadOnlyList<Step> steps) => steps is [] ? null : new(Place: default, Write(steps));

    private static Hex? UnlessZero(ulong id) => id == 0 ? null : new Hex(id);

    private static TSent[]? UnlessEmpty<T, TSent>(IReadOnlyList<T> items, Func<T, TSent> messageOf) =>
        items is [] ? null : [.. items.Select(messageOf)];

    private static void WriteStep(Utf8JsonWriter json, Step step)
    {
        json.WriteStartObject();
        json.WriteString("key", step.Key);
        if (step.Kind == StepKind.Create) json.WriteString("if_none_match", "*");
        if (step.Kind == StepKind.Put || step.MustExist) json.WriteString("if_match", "*");
        if (step.Kind == StepKind.Delete)
        {
            json.WriteBoolean("delete", true);
        }
        else if (step.Kind == StepKind.Number)
        {
            json.WritePropertyName("number");
            json.WriteRawValue(step.Json!, skipInputValidation: true);
        }
        else
        {
            json.WritePropertyName("op");
            json.WriteRawValue(step.Kind == StepKind.Edit ? step.Json! : $$"""{"put":{{step.Json}}}""", skipInputValidation: true);
        }

        json.WriteEndObject();
    }
}
