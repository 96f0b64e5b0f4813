using GossipCluster.Documents.Devices;
using GossipCluster.Offline;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>Tills of two users sell and edit jobs, while the office reassigns these and the cluster is lost again and again.</summary>
internal sealed class Fleet
{
    private const int FilesMax = 4;

    private static readonly string[] Users = ["a", "b"];
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly IFleetStore _store;
    private readonly Random _random;
    private readonly FleetPlan _plan;
    private readonly Office _office;
    private readonly List<TillLink> _links = [];
    private readonly List<Till> _snapshots = [];

    public Fleet(IFleetStore store, Random random, FleetPlan plan)
    {
        _store = store;
        _random = random;
        _plan = plan;
        _office = new Office(store, random, plan);
        World.Trace($"{plan}");
        foreach (var user in Users)
        {
            _office.ChangeGrant(user);
            _links.Add(new TillLink(_office, random, new Till(_office, random, user, $"till-{user}")));
        }
    }

    public int ReplyCount => _links.Sum(link => link.ReplyCount);

    public ClusterLine Cluster => _office.Cluster;

    private Simulation World => _store.World;

    public void Step()
    {
        if (Cluster.IsRestoring) Cluster.ContinueRestore();
        else Operate();

        foreach (var link in _links.ToList())
        {
            Work(link.Till);
            if (_plan.HasCopies) CopyFiles(link);
            if (_random.OneIn(15)) link.RepeatOldRequest();
            if (_random.OneIn(link.IsOffline ? 6 : 25)) link.IsOffline = !link.IsOffline;
            if (link.IsOffline || _random.OneIn(5) || !(link.IsIdle || _random.OneIn(8))) continue;

            link.Send(waitSeconds: _random.OneIn(8) ? 1 : 0, uploads: !_random.OneIn(8));
        }

        if (_random.OneIn(3)) CheckTags();
    }

    /// <summary>The faults of the store must have ended.</summary>
    public void CheckEnd()
    {
        foreach (var link in _links) link.Loss = 0;

        var bucket = AwaitImage();
        string? ledger;
        do
        {
            ledger = bucket.TextOf(Ledger.Key);
            SyncAll();
            bucket = AwaitImage();
        }
        while (ledger != bucket.TextOf(Ledger.Key));

        CheckTags();
        var counted = _office.Ledger.Check(bucket);
        foreach (var link in _links) link.Till.CheckEnd(bucket, counted);
    }

    private void Operate()
    {
        if (_plan.HasConflicts && _random.OneIn(3)) _office.Write();
        if (_random.OneIn(10)) _office.ChangeGrant(_random.Pick(Users));
        if (_plan.LosesMarks && _random.OneIn(20)) _office.Forget(_random.Pick(_links).Till);
        if (_random.OneIn(30)) _store.DropIndex();
        if (_random.OneIn(5)) Cluster.BackUp();
        if (ReplyCount > 4 && _random.OneIn(9)) Cluster.Replace();
    }

    private void Work(Till till)
    {
        if (_random.OneIn(till.Copy.WaitingCount < 3 ? 3 : 10)) till.Sell();
        if (_plan.HasConflicts && _random.OneIn(4)) till.HandleFailure();
        if (till.Copy.Reset != ResetCause.None && _random.OneIn(2)) till.AcceptReset();
        if (_random.OneIn(10)) till.Restart();
    }

    private void CopyFiles(TillLink link)
    {
        // A file with changes and without a mark looks exactly like a new device, once the mark of its original is lost.
        var looksNew = link.Till.Copy is { State.Mark: null, WaitingCount: > 0 };
        if (_random.OneIn(6) && !looksNew) _snapshots.Add(link.Till.Snapshot());

        var own = _snapshots.FindAll(snapshot => snapshot.Name == link.Till.Name);
        if (own.Count == 0 || !_random.OneIn(12)) return;

        var resumed = _random.Pick(own).Snapshot();
        if (_random.OneIn(3)) resumed.Restart();
        if (_links.Count < FilesMax && _random.OneIn(3)) _links.Add(new TillLink(_office, _random, resumed));
        else link.Till = resumed;
    }

    private void CheckTags()
    {
        foreach (var mismatch in _store.Replicas.Select(replica => TagIndexes.Of(replica.Durable).FindMismatch()))
            World.Require(OfflinePromises.TagsMatchScan, mismatch is null, $"{mismatch}");
    }

    private BucketImage AwaitImage()
    {
        var endsAt = World.Now + DecidingRun.RecoveryMax;
        while (true)
        {
            if (Cluster.TryRead() is { } image) return image;

            Check.That(World.Now < endsAt, "there are no faults, but the restore does not end");
            Cluster.ContinueRestore();
            World.Advance(Pause);
        }
    }

    private void SyncAll()
    {
        var endsAt = World.Now + DecidingRun.RecoveryMax;
        var open = _links.ToList();
        foreach (var link in open) link.Till.Copy.RestartComparison();
        while (open.Count > 0)
        {
            Check.That(World.Now < endsAt, $"there are no faults, but the sync of {open[0].Till} does not end");
            foreach (var link in open)
            {
                if (link.Till.Copy.Reset != ResetCause.None) link.Till.AcceptReset();
                link.Send();
            }

            World.AdvanceUntil(() => open.TrueForAll(link => link.IsIdle));
            if (open.Exists(link => !link.HasSucceeded)) World.Advance(Pause);
            open.RemoveAll(link => link.HasSucceeded && link.Till.Copy.IsSettled);
        }
    }
}
