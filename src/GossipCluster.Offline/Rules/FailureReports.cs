using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>The failed changes that the web application has yet to learn of. They stay if the changes are dismissed.</summary>
/// <remarks>They travel in requests of their own, so that a report which never passes holds up no change.</remarks>
internal sealed class FailureReports(Outbox outbox)
{
    private const int RequestReportsMax = 100;
    private const int CountMax = 100_000;

    private readonly SortedDictionary<long, FailureReport> _reports = [];
    private readonly RequestBudget<FailureReport> _budget = new(RequestJson.BytesOf);
    private readonly HashSet<long> _tooLarge = [];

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
            new FailureReport(failed.Id, failed.SharedId(), refusal, failed.MadeAt, steps, IsRepeated: false, failed.IsParked);
    }

    public void NoteRepeat(long id, BucketWrite write)
    {
        if (_reports.TryGetValue(id, out var report)) write.Reports[id] = report with { IsRepeated = true, IsParked = false };
    }

    public List<FailureReport> Next()
    {
        if (_reports.Keys.All(id => id <= _lastSent)) _lastSent = 0;

        var due = _reports.Values.Where(report => report.Place > _lastSent).Take(RequestReportsMax);
        var sent = _budget.Take(due.Select(report => _tooLarge.Contains(report.Place) ? report with { Steps = [] } : report));
        if (sent is [.., var last]) _lastSent = last.Place;
        return sent;
    }

    /// <summary>Takes the failure of a request. Returns true if a smaller one can pass at once.</summary>
    public bool Shrink(IReadOnlyList<FailureReport> sent, bool isTooLarge)
    {
        _budget.Failed(sent);
        return isTooLarge && (sent is not [var only] || _tooLarge.Add(only.Place));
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
        foreach (var failed in outbox.Failed.Values) Add(failed, write);
    }
}
