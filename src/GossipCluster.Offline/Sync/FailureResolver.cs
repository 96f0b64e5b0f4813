using System.Diagnostics;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Rules.Migrations;

namespace GossipCluster.Offline.Sync;

/// <summary>Repeats parked and migrated changes, and calls handlers. The application hears only of the failures that stay.</summary>
internal sealed class FailureResolver(string bucket, GuardedCopy copy, TimeProvider clock)
{
    private readonly ConflictHandlers _handlers = new();

    // A handler gets these changes again only with a further one, or after a handler is set.
    private readonly HashSet<long> _declined = [];
    private readonly SortedSet<long> _untold = [];
    private bool _hasNewHandler;

    public ChangeUpgrader Upgrader { get; } = new(copy);

    public bool HasHandler(string name) => !_handlers.IsEmpty && _handlers.For(name) is not null;

    public void SetHandler(ConflictHandler handler)
    {
        _handlers.Set(handler);
        Volatile.Write(ref _hasNewHandler, true);
    }

    /// <summary>Takes the events of a reply, and returns those that need not wait for <see cref="Run"/>.</summary>
    public Received HoldBack(Received received)
    {
        var hasMigrations = received.Failed.Count > 0 && copy.Use(rules => rules.State.Migrations is not null);
        var mayPass = received.Failed.ToLookup(change => change.IsParked || !_handlers.IsEmpty || hasMigrations || MayAgree(change));
        _untold.UnionWith(mayPass[true].Select(change => change.Id));
        return received with { Failed = [.. mayPass[false]] };
    }

    /// <summary>Each repeat is a write of its own. If it is cancelled, the next reply goes on with the rest.</summary>
    public Received Run(CancellationToken cancel)
    {
        if (Interlocked.Exchange(ref _hasNewHandler, false)) _declined.Clear();
        if (!copy.Use(rules => rules.IsUpToDate && (rules.State.Migrations is null || !new MigratedChanges(rules).MayGrow)))
            return Received.Nothing;

        Upgrader.Run(cancel);
        List<Change?> made = [.. copy.Use(rules => new MigratedChanges(rules).RepeatAll(clock.GetUtcNow()))];
        foreach (var id in copy.Use(rules => rules.ParkedIds()).TakeWhile(_ => !cancel.IsCancellationRequested))
        {
            made.Add(copy.Use(rules => rules.RepeatParked(id, clock.GetUtcNow())));
        }

        var lastId = copy.Use(rules => rules.LastId);
        var mayResolve = !_handlers.IsEmpty || copy.Use(rules => rules.Failed.Any(MayAgree));
        var groups = mayResolve ? ResolveAll(made, cancel) : [];
        _untold.UnionWith(copy.Use(rules => FailedSince(lastId, rules).ConvertAll(change => change.Id)));

        List<long> due = cancel.IsCancellationRequested ? [] : [.. _untold.Except(groups.Where(group => group.MayGrow).SelectMany(IdsOf))];
        _untold.ExceptWith(due);
        var failed = copy.Use(rules => due.Select(rules.Stored.Outbox.Failed.GetValueOrDefault).OfType<Change>().ToList());
        return new Received([.. made.SelectMany(change => change?.ChangedKeys() ?? []).Distinct(StringComparer.Ordinal)], failed);
    }

    /// <summary>Gives a parked change to its handler, if it does not fit. Returns null unless that has resolved it.</summary>
    public Received? ResolveParked(long id)
    {
        var (group, lastId) = copy.Use(rules => (SearchOf(rules).GroupOfParked(id), rules.LastId));
        if (group is null || copy.Use(_ => group.Conflicts()) is null or []) return null;

        var made = Resolve(group);
        return copy.Use(rules => group.IsStillFailed ? null : new Received(made?.ChangedKeys() ?? [], FailedSince(lastId, rules)));
    }

    /// <summary>The steps that results of handlers have left out.</summary>
    private static List<Change> FailedSince(long id, BucketCopy rules) =>
        rules.LastId == id ? [] : [.. rules.Failed.Where(change => change.Id > id)];

    private static bool MayAgree(Change change) => change.Steps.Any(step => step.Agreeing is not null);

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
        var search = SearchOf(rules);
        search.CloseAbandoned();
        search.ParkEarly();
        return search.Groups();
    }

    private ConflictSearch SearchOf(BucketCopy rules) =>
        new(rules.Stored, step => step.Agreeing is not null || _handlers.For(step) is not null);

    private Change? TryResolve(ConflictGroup group)
    {
        var made = Resolve(group);
        if (copy.Use(_ => group.IsStillFailed)) _declined.UnionWith(IdsOf(group));
        return made;
    }

    private Change? Resolve(ConflictGroup group)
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

        return null;
    }

    /// <summary>Null unless each document gets a result. Handlers run without the lock of the file.</summary>
    private Resolution? Ask(List<DocumentConflict> conflicts)
    {
        var handlers = conflicts.ConvertAll(HandlerOf);
        if (handlers.Contains(null)) return null;

        try
        {
            var results = conflicts.Zip(handlers, (conflict, handler) => handler!.Resolve(conflict)).ToList();
            return results.Contains(null)
                ? null
                : new Resolution([.. results.SelectMany(one => one!.Steps)], [.. results.SelectMany(one => one!.Left)]);
        }
        catch (Exception failed)
        {
            Trace.TraceError($"A handler of conflicts of the offline bucket '{bucket}' has thrown: {failed}");
            return null;
        }
    }

    /// <summary>Null unless all its writes have the same one.</summary>
    private ConflictHandler? HandlerOf(DocumentConflict conflict) =>
        conflict.Writes.Select(write => _handlers.For(write.Step)).Distinct().ToList() is [var only] ? only : null;

    private (bool IsCurrent, Change? Made) Store(BucketCopy rules, ConflictGroup group, List<DocumentConflict> conflicts, Resolution result)
    {
        var isCurrent = group.IsStillFailed && conflicts.TrueForAll(one => JsonNode.DeepEquals(rules.ViewOf(one.Key), one.Present));
        if (!isCurrent) return (false, null);

        try
        {
            return (true, rules.Resolve(group.Changes, [.. result.Steps, .. group.StepsBeside(conflicts)], clock.GetUtcNow(), result.Left));
        }
        catch (GossipClusterException refused)
        {
            Trace.TraceError($"The result of a conflict in the offline bucket '{bucket}' cannot be stored: {refused.Message}");
            return (true, null);
        }
    }
}
