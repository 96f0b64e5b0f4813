using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using GossipCluster.Json.Devices;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using Protocol = GossipCluster.Offline.Protocol;
using Replies = GossipCluster.Json.Devices.Replies;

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
        _ => new(Operation.Delete.Instance) { IfMatch = step.MustExist ? [ValueTag.Any] : null },
    });

    public static SyncDevice ToCore(Protocol.SyncRequest request, string user, Func<Protocol.SentChange, DeviceChange> admit)
    {
        var ranges = request.Ranges.Select(ToCore);
        var sync = new SyncDevice(new DeviceName(user, request.Device), [.. request.Changes.Select(admit)], [.. ranges])
        {
            Mark = request.Mark, Revision = request.Revision, Epoch = request.Epoch, WaitTime = TimeSpan.FromSeconds(request.WaitSeconds),
            Version = request.Version, Era = request.Era, Origin = request.Origin, Have = [.. request.Have.Select(had => had.Tag)],
        };
        Check.That(sync.Complaint is null, $"{request.Device} has sent a bad request: {sync.Complaint}");
        return sync;
    }

    public static DeviceChange ToCore(Protocol.SentChange sent, IReadOnlyList<BatchStep> steps, ChangeRefusal? refusal) =>
        new(sent.Run, sent.Start, sent.Number, steps)
        {
            Needs = sent.Needs, Refusal = refusal, Id = sent.Id, After = sent.After,
            Repeats = sent.Repeats is { } first ? new RepeatedChange(first.Id, first.Run, first.Number) : null,
            Identities = sent.Identities ?? ReadOnlyDictionary<string, uint>.Empty,
            Creates = sent.Creates ?? ReadOnlyDictionary<string, uint>.Empty,
        };

    public static RangeQuestion ToCore(Protocol.RangeQuestion question)
    {
        Check.That(NameRange.TryParse(question.Prefix, out var range), $"'{question.Prefix}' is no prefix");
        return new RangeQuestion(range, question.Sum, question.Tags);
    }

    public static Replies.SyncReply ToDevice(DeviceReply reply)
    {
        var version = reply.Origin == 0 ? 1 : 2;
        var outcomes = reply.Outcomes is { } known
            ? new Replies.Outcomes(known.Forgotten, [.. known.Runs.Select(run => ToDevice(run, version))]) { Recent = reply.Recent }
            : null;
        var ranges = reply.Ranges.Select(answer => ToDevice(answer, version));
        return new Replies.SyncReply(reply.Mark, reply.Revision, reply.Epoch, outcomes, [.. ranges])
        {
            Version = version, Era = reply.Era, Origin = reply.Origin,
        };
    }

    private static Replies.RunOutcome ToDevice(DeviceRun run, int version) =>
        new(run.Id, run.Start, run.Last, run.Uncertain, [.. run.Refused.Select(ToDevice)]) { Head = version > 1 ? run.Head : 0 };

    private static Replies.RefusedSpan ToDevice(RefusedSpan span) =>
        new(span.First, span.Last, new SyncError(span.Refusal.Error, span.Refusal.Message));

    private static Replies.RangeAnswer ToDevice(RangeAnswer answer, int version) =>
        new(answer.Range.ToString(), answer.Sums, [.. answer.Documents.Select(one => ToDevice(one, version))], answer.Gone)
        {
            Kept = answer.Kept,
        };

    private static Replies.TaggedDocument ToDevice(TaggedDocument document, int version) =>
        new(document.Name, document.Tag, Encoding.UTF8.GetString(document.Json.Span)) { Identity = version > 1 ? document.Identity : null };

    /// <summary>Reads only edits of the members at the top of a document.</summary>
    private static DocumentStep EditOf(JsonElement edit)
    {
        var steps =
            from part in edit.EnumerateObject()
            where part.Name != "default"
            from member in part.Value.EnumerateObject()
            select (Name: member.Name[1..], Step: MemberStepOf(part.Name, member.Value));
        var members = Enter([.. steps.OrderBy(member => member.Name, StringComparer.Ordinal)]);
        return edit.TryGetProperty("default", out var given) ? Default(given.GetProperty(string.Empty).GetRawText(), members) : members;
    }

    private static DocumentStep MemberStepOf(string part, JsonElement value) => (part, value.ValueKind) switch
    {
        ("increment", JsonValueKind.Object) => Increment(value.GetProperty("by").GetInt64(), value.GetProperty("at_least").GetInt64()),
        ("increment", _) => Increment(value.GetInt64()),
        ("append", _) => Append([.. value.EnumerateArray().Select(element => element.GetRawText())]),
        _ => Set(value.GetRawText()),
    };
}
