using System.Collections.ObjectModel;
using System.Text;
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
        Protocol.StepKind.Edit => new(EditTranslation.ToCore(step.Json!)),
        _ => new(Operation.Delete.Instance) { IfMatch = step.MustExist ? [ValueTag.Any] : null },
    });

    public static SyncDevice ToCore(Protocol.SyncRequest request, string user, Func<Protocol.SentChange, DeviceChange> admit)
    {
        var ranges = request.Ranges.Select(ToCore);
        var sync = new SyncDevice(new DeviceName(user, request.Device), [.. request.Changes.Select(admit)], [.. ranges])
        {
            Mark = request.Mark, Revision = request.Revision, Epoch = request.Epoch, WaitTime = TimeSpan.FromSeconds(request.WaitSeconds),
            Version = request.Version, Era = request.Era, Origin = request.Origin, Have = [.. request.Have.Select(had => had.Tag)],
            KnownMigrations = request.MigrationCount, Open = request.Open,
        };
        Check.That(sync.Complaint is null, $"{request.Device} has sent a bad request: {sync.Complaint}");
        return sync;
    }

    public static DeviceChange ToCore(Protocol.SentChange sent, IReadOnlyList<BatchStep> steps, ChangeRefusal? refusal) =>
        new(sent.Run, sent.Start, sent.Number, steps)
        {
            Needs = sent.Needs, Refusal = refusal, Id = sent.Id, After = sent.After,
            Repeats = sent.Repeats is { } first ? new RepeatedChange(first.Id, first.Run, first.Number) : null,
            Replaces = [.. sent.Replaces.Select(further => new RepeatedChange(further.Id, further.Run, further.Number))],
            Behind = sent.Behind,
            Versions = [.. sent.Versions.Select(ToCore)],
            Identities = sent.Identities ?? ReadOnlyDictionary<string, uint>.Empty,
            Creates = sent.Creates ?? ReadOnlyDictionary<string, uint>.Empty,
        };

    public static RangeQuestion ToCore(Protocol.RangeQuestion question)
    {
        Check.That(NameRange.TryParse(question.Prefix, out var range), $"'{question.Prefix}' is no prefix");
        return new RangeQuestion(range, question.Sum, question.Tags);
    }

    public static ExpectedVersion ToCore(VersionRange range) => new(range.Key, range.Member, range.From, range.Below);

    public static Migration ToDevice(MigrationNote note) => new(note.Member, note.To, note.Prefix);

    public static Replies.SyncReply ToDevice(DeviceReply reply, int version)
    {
        var outcomes = reply.Outcomes is { } known
            ? new Replies.Outcomes(known.Forgotten, [.. known.Runs.Select(run => ToDevice(run, version))]) { Recent = reply.Recent }
            : null;
        var ranges = reply.Ranges.Select(answer => ToDevice(answer, version));
        return new Replies.SyncReply(reply.Mark, reply.Revision, reply.Epoch, outcomes, [.. ranges])
        {
            Version = version, Era = reply.Era, Origin = reply.Origin,
            Migrations = reply.Migrations?.Select(ToDevice).ToList(), Resolved = reply.Resolved,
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
}
