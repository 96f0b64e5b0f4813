using System.Buffers;
using System.Text.Json;

namespace GossipCluster.Offline.Protocol;

/// <summary>Writes requests and their parts as JSON.</summary>
internal static class RequestJson
{
    public static byte[] Write(SyncRequest request) => Render(request, WriteRequest);

    public static byte[] Write(SentChange change) => Render(change, WriteChange);

    public static byte[] Write(RangeQuestion question) => Render(question, WriteQuestion);

    public static byte[] Write(TaggedDocument expected) => Render(expected, WriteTag);

    public static byte[] Write(FailureReport report) => Render(report, WriteReport);

    public static byte[] Write(IReadOnlyList<Step> steps) => Render(steps, (json, all) => WriteArray(json, all, WriteStep));

    private static byte[] Render<T>(T value, Action<Utf8JsonWriter, T> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer)) write(json, value);
        return buffer.WrittenSpan.ToArray();
    }

    private static void WriteRequest(Utf8JsonWriter json, SyncRequest request)
    {
        json.WriteStartObject();
        json.WriteNumber("version", request.Version);
        json.WriteString("device", request.Device);
        if (request.Mark is { } mark)
        {
            json.WriteString("mark", $"{mark:x16}");
            json.WriteNumber("revision", request.Revision);
            WriteUnlessZero(json, "era", request.Era);
            WriteUnlessZero(json, "origin", request.Origin);
        }

        if (request.Epoch is { } epoch) json.WriteNumber("epoch", epoch);
        if (request.IsExtended) json.WriteBoolean("extended", true);
        WriteList(json, "changes", request.Changes, WriteChange);
        WriteList(json, "ranges", request.Ranges, WriteQuestion);
        WriteList(json, "have", request.Have, WriteTag);
        WriteList(json, "failed", request.Failed, WriteReport);
        if (request.WaitSeconds > 0) json.WriteNumber("wait", request.WaitSeconds);
        json.WriteEndObject();
    }

    private static void WriteChange(Utf8JsonWriter json, SentChange change)
    {
        json.WriteStartObject();
        json.WriteString("run", $"{change.Run:x16}");
        json.WriteNumber("start", change.Start);
        json.WriteNumber("number", change.Number);
        WriteUnlessZero(json, "id", change.Id);
        WriteUnlessZero(json, "after", change.After);
        if (change.Repeats is { } first) WriteRepeated(json, first);
        WriteIdentities(json, "identities", change.Identities);
        WriteIdentities(json, "creates", change.Creates);
        WriteList(json, "operations", change.Steps, WriteStep);
        WriteList(json, "needs", change.Needs, (list, position) => list.WriteNumberValue(position));
        if (change.Refusal is { } refusal)
        {
            json.WriteStartObject("refuse");
            json.WriteString("error", refusal.Error);
            json.WriteString("message", refusal.Message);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void WriteRepeated(Utf8JsonWriter json, RepeatedChange first)
    {
        json.WriteStartObject("repeats");
        json.WriteString("id", $"{first.Id:x16}");
        if (first.Number > 0)
        {
            json.WriteString("run", $"{first.Run:x16}");
            json.WriteNumber("number", first.Number);
        }

        json.WriteEndObject();
    }

    private static void WriteIdentities(Utf8JsonWriter json, string name, IReadOnlyDictionary<string, uint>? identities)
    {
        if (identities is not { Count: > 0 }) return;

        json.WriteStartObject(name);
        foreach (var (key, identity) in identities) json.WriteString(key, $"{identity:x8}");
        json.WriteEndObject();
    }

    private static void WriteReport(Utf8JsonWriter json, FailureReport report)
    {
        json.WriteStartObject();
        json.WriteString("id", $"{report.Id:x16}");
        json.WriteString("error", report.Refusal.Error);
        json.WriteString("message", report.Refusal.Message);
        json.WriteString("made_at", report.MadeAt);
        WriteList(json, "operations", report.Steps, WriteStep);
        json.WriteBoolean("repeated", report.IsRepeated);
        if (report.IsParked) json.WriteBoolean("parked", true);
        json.WriteEndObject();
    }

    private static void WriteTag(Utf8JsonWriter json, TaggedDocument document) => json.WriteStringValue($"{document.Tag:x16}");

    private static void WriteUnlessZero(Utf8JsonWriter json, string name, ulong id)
    {
        if (id != 0) json.WriteString(name, $"{id:x16}");
    }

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

    private static void WriteQuestion(Utf8JsonWriter json, RangeQuestion question)
    {
        json.WriteStartObject();
        json.WriteString("prefix", question.Prefix);
        if (question.Tags is [_, ..] tags) WriteList(json, "tags", tags, (list, tag) => list.WriteStringValue($"{tag:x16}"));
        else json.WriteString("sum", $"{question.Sum:x16}");
        json.WriteEndObject();
    }

    private static void WriteList<T>(Utf8JsonWriter json, string name, IReadOnlyList<T> items, Action<Utf8JsonWriter, T> write)
    {
        if (items.Count == 0) return;

        json.WritePropertyName(name);
        WriteArray(json, items, write);
    }

    private static void WriteArray<T>(Utf8JsonWriter json, IReadOnlyList<T> items, Action<Utf8JsonWriter, T> write)
    {
        json.WriteStartArray();
        foreach (var item in items) write(json, item);
        json.WriteEndArray();
    }
}
