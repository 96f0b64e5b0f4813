using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;

namespace GossipCluster.Offline.Sync;

/// <summary>Repeats parked changes, and calls the handlers of conflicts. The application hears only of the failures that stay.</summary>
internal sealed class FailureResolver(string bucket, GuardedCopy copy, TimeProvider clock)
{
    private readonly ConcurrentDictionary<string, Func<DocumentConflict, List<Step>?>> _handlers = new(StringComparer.Ordinal);

    // A handler gets these changes again only with a further one, or after a handler is set.
    private readonly HashSet<long> _declined = [];
    private readonly SortedSet<long> _untold = [];
    private bool _hasNewHandler;

    public bool HasHandler(string name) => _handlers.ContainsKey(name);

    public void SetHandler(string name, Func<DocumentConflict, List<Step>?> handler)
    {
        _handlers[name] = handler;
        Volatile.Write(ref _hasNewHandler, true);
    }

    /// <summary>Takes the events of a reply, and returns those that need not wait for <see cref="Run"/>.</summary>
    public Received HoldBack(Received received)
    {
        var mayPass = received.Failed.ToLookup(change => change.IsParked || !_handlers.IsEmpty);
        _untold.UnionWith(mayPass[true].Select(change => change.Id));
        return received with { Failed = [.. mayPass[false]] };
    }

    /// <summary>Each repeat is a write of its own. If it is cancelled, the next reply goes on with the rest.</summary>
    public Received Run(CancellationToken cancel)
    {
        if (Interlocked.Exchange(ref _hasNewHandler, false)) _declined.Clear();
        if (!copy.Use(rules => rules.IsUpToDate)) return Received.Nothing;

        List<Change?> made = [];
        foreach (var id in copy.Use(rules => rules.ParkedIds()).TakeWhile(_ => !cancel.IsCancellationRequested))
        {
            made.Add(copy.Use(rules => rules.RepeatParked(id, clock.GetUtcNow())));
        }

        var groups = _handlers.IsEmpty ? [] : ResolveAll(made, cancel);

        List<long> due = cancel.IsCancellationRequested ? [] : [.. _untold.Except(groups.Where(group => group.MayGrow).SelectMany(IdsOf))];
        _untold.ExceptWith(due);
        var failed = copy.Use(rules => due.Select(rules.Stored.Outbox.Failed.GetValueOrDefault).OfType<Change>().ToList());
        return new Received([.. made.SelectMany(change => change?.ChangedKeys() ?? []).Distinct(StringComparer.Ordinal)], failed);
    }

    private static IEnumerable<long> IdsOf(ConflictGroup group) => group.Changes.Concat(group.Rest).Select(change => change.Id);

    /// <summary>Returns the groups that it has found last.</summary>
    private List<ConflictGroup> ResolveAll(List<Change?> made, CancellationToken cancel)
    {
        while (true)
        {
            var groups = copy.Use(FindGroups);
            var ready = groups.FindAll(group => !group.MayGrow && !_declined.IsSupersetOf(IdsOf(group)));
            foreach (var group in ready.TakeWhile(_ => !cancel.IsCancellationRequested)) made.Add(TryResolve(group));

            if (!copy.Use(_ => ready.Exists(group => group.Rest.Count > 0 && !group.IsStillFailed))) return groups;
        }
    }

    private List<ConflictGroup> FindGroups(BucketCopy rules)
    {
        var search = new ConflictSearch(rules.Stored, HasHandler);
        search.CloseAbandoned();
        return search.Groups();
    }

    private Change? TryResolve(ConflictGroup group)
    {
        // The application can write while a handler runs. That handler then gets the newer document.
        for (var attempt = 0; attempt < Change.AttemptsMax; attempt++)
        {
            if (copy.Use(_ => group.IsStillFailed ? group.Conflicts() : null) is not { } conflicts) break;
            if (Ask(conflicts) is not { } results) break;

            var (isCurrent, made) = copy.Use(rules => Store(rules, group, conflicts, results));
            if (made is not null) return made;
            if (isCurrent) break;
        }

        if (copy.Use(_ => group.IsStillFailed)) _declined.UnionWith(IdsOf(group));
        return null;
    }

    /// <summary>Null unless each document gets a result. Handlers run without the lock of the file.</summary>
    private List<Step>? Ask(List<DocumentConflict> conflicts)
    {
        if (!conflicts.TrueForAll(conflict => HasHandler(conflict.Class))) return null;

        try
        {
            var results = conflicts.ConvertAll(conflict => _handlers[conflict.Class](conflict));
            return results.Contains(null) ? null : [.. results.SelectMany(steps => steps!)];
        }
        catch (Exception failed)
        {
            Trace.TraceError($"A handler of conflicts of the offline bucket '{bucket}' has thrown: {failed}");
            return null;
        }
    }

    private (bool IsCurrent, Change? Made) Store(BucketCopy rules, ConflictGroup group, List<DocumentConflict> conflicts, List<Step> steps)
    {
        var isCurrent = group.IsStillFailed && conflicts.TrueForAll(one => JsonNode.DeepEquals(rules.ViewOf(one.Key), one.Present));
        if (!isCurrent) return (false, null);

        try
        {
            return (true, rules.Resolve(group.Changes, [.. steps, .. group.StepsBeside(conflicts)], clock.GetUtcNow()));
        }
        catch (GossipClusterException refused)
        {
            Trace.TraceError($"The result of a conflict in the offline bucket '{bucket}' cannot be stored: {refused.Message}");
            return (true, null);
        }
    }
}
