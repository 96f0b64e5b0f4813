using System.Collections.ObjectModel;
using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Devices;
using GossipCluster.Extensions.Devices;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;
using GossipCluster.Simulation.Tests.Devices.Fleets;
using DocumentJson = GossipCluster.Client.DocumentJson;
using RepeatedChange = GossipCluster.Documents.Devices.RepeatedChange;
using SyncRequest = GossipCluster.Offline.Protocol.SyncRequest;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>The office. It migrates and reassigns jobs, and resolves reported changes late, several times and in any order.</summary>
internal sealed class Dispatcher(Depot depot, Random random)
{
    private readonly List<(ReportedWork Work, List<Entry> Entries)> _reports = [];
    private int _lastNote = 1_000;

    /// <summary>The entries that the office has left out on purpose.</summary>
    public HashSet<Entry> GivenUp { get; } = [];

    public void Take(string user, SyncRequest request)
    {
        foreach (var report in request.Failed.Where(report => report is { Work: not null, IsRepeated: false, IsParked: false }))
        {
            var operations = Encoding.UTF8.GetString(RequestJson.Write(report.Steps));
            var work = new ReportedWork(
                "jobs", user, request.Device, new Hex(request.Mark!.Value), new Hex(request.Era),
                report.Refusal.Error, operations, report.Work!);
            _reports.Add((work, Laptop.EntriesIn(report.Steps, depot)));
        }
    }

    /// <summary>Takes one job one version further. A migration is noted before its first write.</summary>
    public void Migrate()
    {
        var key = random.Pick(WorkOrder.Keys);
        var image = depot.Read();
        var to = WorkOrder.Parse(image.TextOf(key)!).Version + 1;
        if (to > WorkOrder.VersionMax) return;

        if (Depot.MigrationsIn(image).Any(migration => migration.To == to))
            Change(key, "migrates", job => job.Migrated() with { Version = to });
        else
            depot.Send(new NoteMigration(new MigrationNote("version", to, string.Empty)));
    }

    public void Interfere()
    {
        var key = random.Pick(WorkOrder.Keys);
        var choice = random.Next(5);
        if (choice == 0) Change(key, "takes a chore from", job => job.Chores is [] ? job : job.Without(random.Pick(job.Chores)));
        else if (choice == 1) Change(key, "reassigns", job => job with { Owners = random.Pick<string[]>(["a"], ["b"], ["a", "b"]) });
        else Change(key, "writes a note into", job => job with { Note = ++_lastNote });
    }

    public void Resolve()
    {
        if (_reports is []) return;

        var (work, entries) = random.OneIn(2) ? _reports[^1] : random.Pick(_reports);
        Resolve(work, entries);
    }

    /// <summary>Works through all reports, as after a holiday.</summary>
    public void ResolveAll()
    {
        foreach (var (work, entries) in _reports.DistinctBy(report => report.Work.Operations, StringComparer.Ordinal).ToList())
        {
            Resolve(work, entries);
            depot.World.Advance(TimeSpan.FromMilliseconds(10));
        }
    }

    private void Resolve(ReportedWork work, List<Entry> entries)
    {
        var image = depot.Read();
        var draft = new ResolutionDraft(work, Depot.MigrationsIn(image), DocumentJson.Default);
        var way = random.Next(8);
        List<Entry> dropped = way == 0 ? entries : [];
        foreach (var reported in way == 0 ? [] : ResolutionDraft.DocumentsOf(work))
        {
            var document = reported with { Present = JsonNode.Parse(image.TextOf(reported.Key)!)!.AsObject() };
            if (way < 3 && work is { Error: not "follows-refused", Work.Overtaken: false }) draft.Repeat(document);
            else draft.Resolve<WorkOrder>(document, Decide);
        }

        depot.World.Trace($"the office resolves [{string.Join(", ", entries)}], and drops [{string.Join(", ", dropped)}]");
        GivenUp.UnionWith(dropped);
        depot.Send(ToCore(work, draft.ToRequest()), result =>
            depot.World.Reach(CrewPromises.Resolved, result is Resolution { Refusal: null }));

        WorkOrder Decide(Extensions.OfflineConflict<WorkOrder> conflict)
        {
            if (conflict.CanMerge) return random.OneIn(2) ? conflict.Merged : conflict.Merged with { Note = conflict.Present.Note };

            dropped.AddRange(entries.Where(entry => entry.Key == conflict.Key));
            return conflict.Present;
        }
    }

    private static BatchStep StepOf(string key, JsonObject edit) => Translation.ToCore(Step.Edit(key, edit));

    private static ResolveChange ToCore(ReportedWork work, SentResolution sent)
    {
        var operations = sent.Operations is { } json ? JsonNode.Parse(json.Bytes.Span)!.AsArray() : [];
        BatchStep[] steps = [.. operations.Select(operation => StepOf((string)operation!["key"]!, operation["op"]!.AsObject()))];
        var change = new DeviceChange(Run: 0, Start: 0, Number: 0, steps)
        {
            Repeats = LineOf(sent.Work.Repeats),
            Replaces = [.. (sent.Work.Replaces ?? []).Select(LineOf)],
            Behind = [.. (sent.Work.Behind ?? []).Select(id => id.Value)],
            Versions = [.. (sent.Versions ?? []).Select(Translation.ToCore)],
        };
        var device = new DeviceName(work.User, work.Device);
        return new ResolveChange(device, sent.Mark.Value, sent.Era.Value, change) { KnownMigrations = sent.Migrations };

        static RepeatedChange LineOf(SentRepeat first) => new(first.Id.Value, first.Run?.Value ?? 0, first.Number ?? 0);
    }

    private void Change(string key, string how, Func<WorkOrder, WorkOrder> edit)
    {
        var text = depot.Read().TextOf(key)!;
        var before = JsonNode.Parse(text)!.AsObject();
        var sets = edit(WorkOrder.Parse(text)).ToJson()
            .Where(member => !JsonNode.DeepEquals(member.Value, before[member.Key]))
            .Select(member => new EditStep(EditKind.Set, $"/{member.Key}", member.Value));
        depot.World.Trace($"the office {how} {key}");
        depot.Send(new AtomicBatch(DataType.Document, [StepOf(key, EditStep.JsonOf(sets.Append(Slot.GuardOf(before, string.Empty))))]));
    }
}
