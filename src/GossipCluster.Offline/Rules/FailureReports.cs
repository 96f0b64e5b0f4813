using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;

namespace GossipCluster.Offline.Rules;

/// <summary>The failed changes that the web application has yet to learn of. They stay if the changes are dismissed.</summary>
/// <remarks>They travel in requests of their own, so that a report which never passes holds up no change.</remarks>
internal sealed class FailureReports(StoredBucket stored)
{
    private const int RequestReportsMax = 100;
    private const int CountMax = 100_000;

    private readonly SortedDictionary<long, FailureReport> _reports = [];
    private readonly RequestBudget<FailureReport> _budget = new(RequestJson.BytesOf);
    // How often a report alone was too large. It then goes without its work, and at last without its steps.
    private readonly Dictionary<long, int> _tooLarge = [];

    // The next request starts behind this place, so that each report gets its turn.
    private long _lastSent;

    // Another instance of the web application may want them later.
    private bool _areUnwanted;

    /// <summary>The reports that can be sent now.</summary>
    public int Count => _areUnwanted ? 0 : _reports.Count;

    public void Store(long id, FailureReport? report)
    {
        _tooLarge.Remove(id);
        if (report is null) _reports.Remove(id);
        else _reports[id] = report;
    }

    public void Add(Change failed, BucketWrite write)
    {
        if (!write.State.SendsReports || _reports.Count >= CountMax) return;

        var refusal = failed.Refusal ?? Refusal.Uncertain;
        Step[] steps = [.. failed.Steps.Where(step => !step.OnlyDefaults)];
        write.Reports[failed.Id] =
            new FailureReport(failed.Id, failed.SharedId(), refusal, failed.MadeAt, steps, IsRepeated: false, failed.IsParked)
            {
                Mark = write.State.Mark,
            };
    }

    public void NoteRepeat(long id, BucketWrite write)
    {
        if (_reports.TryGetValue(id, out var report)) write.Reports[id] = report with { IsRepeated = true, IsParked = false };
    }

    /// <summary>The report of a change that leaves the file takes along what the application needs to resolve it.</summary>
    public void NoteDismissal(long id, BucketWrite write)
    {
        if (_reports.TryGetValue(id, out var report)) write.Reports[id] = report with { Work = new ReportedWorks(stored).Of(id) };
    }

    /// <summary>Lets a report that is still due describe the change in its new form.</summary>
    public void NoteUpgrade(Change upgraded, BucketWrite write)
    {
        if (_reports.TryGetValue(upgraded.Id, out var report))
            write.Reports[upgraded.Id] = report with { Steps = [.. upgraded.Steps.Where(step => !step.OnlyDefaults)] };
    }

    public List<FailureReport> Next(bool hasWork)
    {
        if (_reports.Keys.All(id => id <= _lastSent)) _lastSent = 0;

        var due = _reports.Values.Where(report => report.Place > _lastSent).Take(RequestReportsMax);
        var works = hasWork ? new ReportedWorks(stored) : null;
        var sent = _budget.Take(due.Select(report => ToSend(report, works)));
        if (sent is [.., var last]) _lastSent = last.Place;
        return sent;
    }

    /// <summary>Takes the failure of a request. Returns true if a smaller one can pass at once.</summary>
    public bool Shrink(IReadOnlyList<FailureReport> sent, bool isTooLarge)
    {
        _budget.Failed(sent);
        if (!isTooLarge || sent is not [var only]) return isTooLarge;

        _tooLarge[only.Place] = only.Work is null ? 2 : 1;
        return only.Steps.Count > 0;
    }

    public void Receive(SyncRequest request, SyncReply reply, BucketWrite write)
    {
        if (request.Failed.Count > 0 && !reply.TakesReports)
        {
            // The handler of the web application has thrown.
            _budget.Failed(request.Failed);
            return;
        }

        _budget.Passed(request.Failed);
        _areUnwanted = !reply.TakesReports;
        foreach (var report in request.Failed) write.Reports[report.Place] = null;
        if (_areUnwanted || write.State.SendsReports) return;

        write.State = write.State with { SendsReports = true };
        foreach (var failed in stored.Outbox.Failed.Values) Add(failed, write);
    }

    private FailureReport ToSend(FailureReport report, ReportedWorks? works)
    {
        var bare = report with { Work = null };
        if (_tooLarge.TryGetValue(report.Place, out var count)) return count > 1 ? bare with { Steps = [] } : bare;
        if (works is null || report.Mark != stored.State.Mark) return bare;

        var whole = report with { Work = report.Work ?? works.Of(report.Place) };
        return RequestJson.BytesOf(whole) <= SyncRequest.BytesMax ? whole : bare;
    }
}
