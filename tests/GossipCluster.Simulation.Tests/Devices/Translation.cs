using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Devices;
using GossipCluster.Core.Data.Documents;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using Protocol = GossipCluster.Offline.Protocol;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Translates between the types of the device and those of Core. In production, JSON and the node's route do that.</summary>
internal static class Translation
{
    public static BatchStep StepOf(string key, Operation.Conditional operation) =>
        new(key, operation, TimeToLive: null, ReturnsValue: false);

    public static BatchStep ToCore(Intent intent) =>
        intent.Verb == Verb.Overwrite ? StepOf(intent.Key, new(Put(intent.Document.Text))) : ToCore(intent.ToStep());

    public static BatchStep ToCore(Protocol.Step step) => StepOf(step.Key, step.Kind switch
    {
        Protocol.StepKind.Create => new(Put(step.Json!)) { IfNoneMatch = [ValueTag.Any] },
        Protocol.StepKind.Put => new(Put(step.Json!)) { IfMatch = [ValueTag.Any] },
        Protocol.StepKind.Edit => new(new EditDocument(EditOf(JsonElement.Parse(step.Json!)))),
        _ => new(Operation.Delete.Instance),
    });

    public static RangeQuestion ToCore(Protocol.RangeQuestion question)
    {
        Check.That(NameRange.TryParse(question.Prefix, out var range), $"'{question.Prefix}' is no prefix");
        return new RangeQuestion(range, question.Sum, question.Tags);
    }

    public static Protocol.SyncReply ToDevice(DeviceReply reply)
    {
        var outcomes = reply.Outcomes is { } known ? new Protocol.Outcomes(known.Forgotten, [.. known.Runs.Select(ToDevice)]) : null;
        return new Protocol.SyncReply(reply.Mark, reply.Revision, reply.Epoch, outcomes, [.. reply.Ranges.Select(ToDevice)]);
    }

    private static Protocol.RunOutcome ToDevice(DeviceRun run) =>
        new(run.Id, run.Start, run.Last, run.Uncertain, [.. run.Refused.Select(ToDevice)]);

    private static Protocol.RefusedSpan ToDevice(RefusedSpan span) =>
        new(span.First, span.Last, new Protocol.Refusal(span.Refusal.Error, span.Refusal.Message));

    private static Protocol.RangeAnswer ToDevice(RangeAnswer answer) =>
        new(answer.Range.ToString(), answer.Sums, [.. answer.Documents.Select(ToDevice)], answer.Gone);

    private static Protocol.TaggedDocument ToDevice(TaggedDocument document) =>
        new(document.Name, document.Tag, Encoding.UTF8.GetString(document.Json.Span));

    /// <summary>Reads only the edits that an <see cref="Intent"/> makes.</summary>
    private static DocumentStep EditOf(JsonElement edit)
    {
        var amount = edit.GetProperty("increment").GetProperty("/n");
        var increment = amount.ValueKind == JsonValueKind.Object
            ? Increment(amount.GetProperty("by").GetInt64(), amount.GetProperty("at_least").GetInt64())
            : Increment(amount.GetInt64());
        var labels = edit.GetProperty("append").GetProperty("/log").EnumerateArray().Select(label => label.GetRawText());
        var members = Enter(("log", Append([.. labels])), ("n", increment));
        return edit.TryGetProperty("default", out var given) ? Default(given.GetProperty(string.Empty).GetRawText(), members) : members;
    }
}
