using System.Diagnostics;

namespace GossipCluster.Offline.Rules;

/// <summary>The changes in the file, by state and by document.</summary>
internal sealed class Outbox
{
    private readonly SortedDictionary<long, Change> _waiting = [];
    private readonly SortedDictionary<long, Change> _applied = [];
    private readonly SortedDictionary<long, Change> _failed = [];
    private readonly SortedDictionary<long, Change> _resolved = [];
    private readonly Dictionary<string, DocumentView> _views = new(StringComparer.Ordinal);
    private readonly SortedSet<(long Needed, long By)> _needs = [];

    public long LastId { get; private set; }

    public IReadOnlyDictionary<long, Change> Waiting => _waiting;

    public IReadOnlyDictionary<long, Change> Applied => _applied;

    public IReadOnlyDictionary<long, Change> Failed => _failed;

    public IReadOnlyDictionary<long, Change> Resolved => _resolved;

    public IReadOnlyDictionary<string, DocumentView> Views => _views;

    public Change? Find(long id) =>
        _waiting.GetValueOrDefault(id) ?? _applied.GetValueOrDefault(id) ?? _failed.GetValueOrDefault(id)
        ?? _resolved.GetValueOrDefault(id);

    /// <summary>The waiting and failed changes that need a change.</summary>
    public IEnumerable<Change> Needing(long id) => _needs.GetViewBetween((id, 0), (id, long.MaxValue)).Select(need => Find(need.By)!);

    /// <summary>Keeps new changes from getting an id that the file still uses.</summary>
    public void Reserve(long id) => LastId = Math.Max(LastId, id);

    /// <summary>Adds, replaces or (with null) removes a change. A replacement never shows more steps than the old change.</summary>
    public void Store(long id, Change? change)
    {
        var old = Find(id);
        foreach (var changes in (ReadOnlySpan<SortedDictionary<long, Change>>)[_waiting, _applied, _failed, _resolved]) changes.Remove(id);
        if (old is not null) Strike(old, change);
        else if (change is { HasFailed: false }) Show(change);

        foreach (var needed in old?.Needs() ?? []) _needs.Remove((needed, id));
        if (change is null) return;

        Reserve(id);
        foreach (var needed in change.State == ChangeState.Applied ? [] : change.Needs()) _needs.Add((needed, id));
        if (change.State == ChangeState.Resolved) _resolved.Add(id, change);
        else if (change.HasFailed) _failed.Add(id, change);
        else if (change.State == ChangeState.Applied) _applied.Add(id, change);
        else _waiting.Add(id, change);
    }

    private static IEnumerable<string> KeysOf(Change? change) => change?.ShownSteps.Select(step => step.Key) ?? [];

    private void Show(Change change)
    {
        if (change.Id <= LastId) throw new UnreachableException("A new change must follow all others.");

        foreach (var step in change.ShownSteps)
        {
            if (!_views.ContainsKey(step.Key)) _views[step.Key] = new DocumentView();
            _views[step.Key].Add(change.Id, step);
        }
    }

    private void Strike(Change old, Change? replacement)
    {
        foreach (var key in KeysOf(old).Except(KeysOf(replacement), StringComparer.Ordinal))
        {
            _views[key].Strike(old.Id);
            if (_views[key].IsEmpty) _views.Remove(key);
        }
    }
}
