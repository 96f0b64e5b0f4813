using GossipCluster.Documents.Devices;
using GossipCluster.Json.Edits;
using GossipCluster.Offline;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Sync;
using GossipCluster.Offline.Writes;
using GossipCluster.Simulation.Tests.Devices.Fleets;
using GossipCluster.Tests;
using static GossipCluster.Simulation.Tests.Devices.Crews.CrewPromises;
using DocumentJson = GossipCluster.Client.DocumentJson;
using EditMode = GossipCluster.Client.EditMode;
using GossipClusterException = GossipCluster.Client.GossipClusterException;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>One file with the real rules of a device, and an application that edits objects.</summary>
internal sealed class Laptop
{
    private readonly MemoryBucketFile _file = new();
    private readonly List<Entry> _entries = [];
    private readonly HashSet<Entry> _givenUp = [];
    private readonly Depot _depot;
    private readonly Random _random;
    private readonly CrewPlan _plan;
    private FailureResolver _resolver = null!;
    private bool _hasHandler;
    private int _lastNote;

    public Laptop(Depot depot, Random random, CrewPlan plan, string user)
    {
        _depot = depot;
        _random = random;
        _plan = plan;
        User = user;
        Restart(hasAllCallbacks: false);
    }

    public string User { get; }

    public BucketCopy Copy { get; private set; } = null!;

    private Simulation World => _depot.World;

    private DateTimeOffset Now => DateTimeOffset.UnixEpoch + World.Now;

    /// <summary>The entries whose amounts some steps add.</summary>
    public static List<Entry> EntriesIn(IEnumerable<Step> steps, Depot depot) =>
    [
        .. from step in steps
        from increment in step.ParseEdit().Part(EditKind.Increment)
        let total = (long)increment.By / increment.Pointer switch { "/minutes" => 60, "/seconds" => 3600, _ => 1 }
        from entry in depot.Entries
        where entry.Key == step.Key && entry.CountIn(total) > 0
        select entry,
    ];

    /// <summary>Each start may be another version of the application.</summary>
    public void Restart(bool hasAllCallbacks)
    {
        Copy = new BucketCopy(_file, "laptop", World.Random64, _plan.OfDevices);
        _resolver = new FailureResolver("jobs", new GuardedCopy(Copy, new Lock()), new Clock(this));
        _hasHandler = !_random.OneIn(3);
        if (_hasHandler) _resolver.SetHandler(new TypedHandler<WorkOrder>("jobs", Handle, DocumentJson.Default).ToHandler());

        var knownVersion = hasAllCallbacks || _random.OneIn(2) ? WorkOrder.VersionMax : _random.Next(WorkOrder.VersionMax);
        foreach (var version in Enumerable.Range(1, knownVersion)) _resolver.Upgrader.Set(WorkOrder.UpgradeTo(version));
        World.Trace($"{User} starts with callbacks up to version {knownVersion}, and a handler: {_hasHandler}");
    }

    public void Work()
    {
        string[] keys = _random.OneIn(5) ? WorkOrder.Keys : [_random.Pick(WorkOrder.Keys)];
        var writes = keys.Where(Copy.Exists).Select(key => TypedWrite.Edit<WorkOrder>(
            "jobs", key, initial: null, job => Work(key, job), EditMode.Merge, DocumentJson.Default, _hasHandler));
        var steps = TypedChanges.StepsOf(writes, Copy.ViewOf);
        if (steps is []) return;

        var change = Copy.Make(steps, Now);
        World.Trace($"{User} makes change {change.Id}: {string.Join(", ", EntriesIn(steps, _depot))}");
    }

    /// <summary>A person repeats or dismisses a failed change.</summary>
    public void HandleFailure()
    {
        if (Copy.Failed.ToList() is not [_, ..] all) return;

        var failed = _random.Pick(all);
        World.Trace($"{User} looks at change {failed.Id}");
        if (_random.OneIn(4))
        {
            _givenUp.UnionWith(EntriesIn(failed.Steps, _depot));
            Copy.Dismiss(failed.Id);
            return;
        }

        try
        {
            if (failed.State == ChangeState.Refused && _resolver.ResolveParked(failed.Id) is null) Copy.Repeat(failed.Id, Now);
        }
        catch (GossipClusterException refused)
        {
            World.Trace($"{refused.Title}");
        }
    }

    public void Receive(SyncRequest request, DeviceReply reply)
    {
        var resolvedCount = Copy.Stored.Outbox.Resolved.Count;
        var received = Copy.Receive(request, Translation.ToDevice(reply, request.Version) with { TakesReports = true }, Now);
        World.Reach(Reopened, Copy.Stored.Outbox.Resolved.Count < resolvedCount);
        foreach (var failed in received.Failed) World.Trace($"change {failed.Id} of {User} fails: {failed.Refusal?.Error}");

        foreach (var failed in received.Failed.Where(change => change.Keys().All(key => HasUnitOfJob(change, key))))
            World.Require(KnowsVersion, Copy.Stored.Versions.MayRepeat(failed), $"change {failed.Id} of {User}");

        var migrated = Copy.Failed.Where(change => change.Refusal?.Error == Refusal.Migrated).ToList();
        var lastId = Copy.LastId;
        _resolver.HoldBack(received);
        _resolver.Run(CancellationToken.None);
        World.Reach(Upgraded, migrated.Exists(change => Copy.Stored.Outbox.Find(change.Id) is null));
        foreach (var made in Copy.Waiting.Concat(Copy.Failed).Where(change => change.Id > lastId))
            World.Trace($"{User} gets change {made.Id} ({made.State}): {string.Join(", ", EntriesIn(made.Steps, _depot))}");
    }

    public void CheckEnd(HashSet<Entry> counted, HashSet<Entry> givenUpByOffice)
    {
        var listed = EntriesIn(Copy.Failed.SelectMany(change => change.Steps), _depot);
        foreach (var entry in _entries)
        {
            var isGivenUp = _givenUp.Contains(entry) || givenUpByOffice.Contains(entry);
            World.Require(NothingVanishes, counted.Contains(entry) || listed.Contains(entry) || isGivenUp, $"{entry} of {User}");
        }

        // A change that stands for several others stays until all of them are resolved.
        var open = Copy.Failed.Where(change => change is { State: ChangeState.Refused, IsParked: false, Replaces: null, Starts: not null });
        foreach (var change in open)
            World.Require(ResolvedLeaves, !EntriesIn(change.Steps, _depot).Exists(counted.Contains), $"change {change.Id} of {User}");

        if (_plan is { HasConflicts: false, HasRestores: false })
            World.Require(FailuresHaveCause, Copy.FailedCount == 0, $"{User} has {Copy.Failed.FirstOrDefault()?.Refusal}");
    }

    private bool HasUnitOfJob(Change change, string key)
    {
        if (Copy.Read(key) is not { } text) return false;

        var unit = WorkOrder.Parse(text).Version switch { 0 => "/hours", 1 => "/minutes", _ => "/seconds" };
        return change.StepsOn(key).Any(step => step.ParseEdit().Part(EditKind.Increment).Any(increment => increment.Pointer == unit));
    }

    private WorkOrder Work(string key, WorkOrder job)
    {
        int[] chores = job.Chores is [] || _random.OneIn(2) ? [0] : [0, _random.Pick(job.Chores).Id];
        var entries = chores.Select(chore => _depot.NewEntry(key, chore)).OfType<Entry>().ToList();
        _entries.AddRange(entries);
        job = entries.Aggregate(job, (worked, entry) => worked.With(entry));
        return _plan.HasConflicts && _random.NextDouble() < _plan.Notes ? job with { Note = ++_lastNote } : job;
    }

    private WorkOrder? Handle(Conflict<WorkOrder> conflict)
    {
        if (_random.NextDouble() < _plan.Declines) return null;

        World.Reach(Handled, isReached: true);
        return _random.OneIn(2) ? conflict.Merged : conflict.Merged with { Note = conflict.Present.Note };
    }

    private sealed class Clock(Laptop laptop) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => laptop.Now;
    }
}
