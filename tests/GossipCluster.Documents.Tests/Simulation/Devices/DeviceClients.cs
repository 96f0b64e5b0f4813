using GossipCluster.Offline;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Devices, ordinary clients and an operator share one bucket.</summary>
internal sealed class DeviceClients(Random random, OfflineMutant mutant) : IDecidingClients
{
    private const int FilesMax = 3;

    private static readonly TimeSpan OutageMin = TimeSpan.FromMilliseconds(300);

    private readonly OfflinePlan _plan = OfflinePlan.Of(random, mutant);
    private readonly RandomChanges _changes = new(random);
    private readonly List<DeviceLink> _links = [];
    private readonly List<SimDevice> _backups = [];
    private Headquarters _headquarters = null!;
    private int _stepCount;

    public TimeSpan SkewMax => TimeSpan.FromSeconds(2);

    public bool AreDone => _links.Sum(link => link.ReplyCount) >= _plan.ReplyCount || _stepCount >= 3 * _plan.ReplyCount;

    private SimEndpoint Endpoint => _headquarters.Endpoint;

    /// <summary>The fast schedule of repairs doubles the cost of a run, so fewer runs get it.</summary>
    public SimPlan Adapt(SimPlan plan) =>
        _plan.WithRulesOfNodes(plan, random) with { IsScheduleFast = plan.IsScheduleFast && OneIn(4) };

    public void Send(Simulation world, string value)
    {
        if (_stepCount == 0) Begin(world);
        _stepCount++;

        // While the cluster cannot decide, more requests would only take time.
        if (world.Now > _links.Max(link => link.LastReplyAt) + OutageMin && !OneIn(3)) return;

        if (OneIn(6)) WriteAtHeadquarters();
        Intervene();
        foreach (var link in _links.ToList())
        {
            Work(link.Device);
            if (_plan.RestoresFiles) CopyFiles(link);
            Disturb(link);
            if (!OneIn(3) && (link.IsIdle || OneIn(6))) link.Send(waitSeconds: OneIn(8) ? 1 : 0, uploads: !OneIn(6));
        }

        BucketChecks.CheckTags(world);
    }

    public void CheckHistory(Simulation world)
    {
        foreach (var link in _links)
        {
            link.IsOffline = false;
            link.Loss = 0;
            link.Device.File.IsFull = false;
        }

        new BucketChecks(_headquarters, _links).CheckEnd();
    }

    private void Begin(Simulation world)
    {
        world.Trace($"{_plan}");
        _headquarters = new Headquarters(new SimEndpoint(world, random, _plan));
        for (var i = 1; i <= _plan.DeviceCount; i++) Connect(new SimDevice(_headquarters, $"till-{i}", _plan));
        if (OneIn(10)) return;

        // Most runs begin with a cluster that decides. Otherwise they would often end before its first decision.
        for (var attempt = 0; attempt < 10 && _links[0].ReplyCount == 0; attempt++)
        {
            foreach (var node in world.Nodes) node.Start();
            _links[0].Send();
            world.AdvanceUntil(() => _links[0].ReplyCount > 0, OutageMin);
        }

        // A short run would seldom both copy a disk and put the copy back.
        foreach (var node in world.Nodes) node.Backup ??= node.Disk.Copy();
    }

    private void Connect(SimDevice device) => _links.Add(new DeviceLink(Endpoint, random, device) { Loss = _plan.Loss });

    private void WriteAtHeadquarters() => Endpoint.Send(random.Next(4) switch
    {
        0 => _headquarters.SingleWriteOf(Verb.Overwrite, _changes.NextKey()),
        1 => _headquarters.BatchOf(_changes.Next(Endpoint.NextLabel(), key => Endpoint.History.Current.GetValueOrDefault(key))),
        _ => _headquarters.SingleWriteOf(Verb.Delete, _changes.NextKey()),
    });

    private void Intervene()
    {
        var earlier = random.Next(Endpoint.History.Moment + 1);
        if (OneIn(30)) _headquarters.OfferForOneDay();
        if (OneIn(30)) _headquarters.PassWeeks();
        if (_plan.RestoresBucket && OneIn(15)) _headquarters.Restore(earlier, _changes.Keys);
        if (_plan.LosesMarks && OneIn(15)) _headquarters.Forget(_links[random.Next(_links.Count)].Device.Name);
        if (_plan.LosesMarks && OneIn(50)) _headquarters.ReplaceCluster(earlier, _changes.Keys);
    }

    private void Work(SimDevice device)
    {
        if (OneIn(device.Copy.WaitingCount < 4 ? 2 : 8)) device.Make(_changes.Next(Endpoint.NextLabel(), key => device.View[key]));
        if (device.Copy.WaitingCount > 0 && OneIn(50))
            device.Withdraw(device.Copy.Waiting.ElementAt(random.Next(device.Copy.WaitingCount)).Id);
        if (device.Copy.Reset != ResetCause.None && OneIn(2)) device.AcceptReset();
        if (device.Copy.Failed.FirstOrDefault() is not { } failed || !OneIn(4)) return;

        if (OneIn(2) || device.Copy.LacksBase(failed)) device.Dismiss(failed.Id);
        else device.Repeat(failed.Id);
    }

    private void CopyFiles(DeviceLink link)
    {
        // A file with changes and without a mark looks exactly like a new device, once the mark of its original is lost.
        var looksNew = link.Device.File.Load().State.Mark is null && link.Device.Copy.WaitingCount > 0;
        if (OneIn(5) && !(looksNew && _plan.LosesMarks)) _backups.Add(link.Device.Backup());

        var own = _backups.FindAll(backup => backup.Name == link.Device.Name);
        if (own.Count == 0 || !OneIn(12)) return;

        var restored = own[random.Next(own.Count)].Backup();
        restored.StartFromBackup();
        if (_links.Count < FilesMax && OneIn(3)) Connect(restored);
        else link.Device = restored;
    }

    private void Disturb(DeviceLink link)
    {
        link.Device.File.IsFull = OneIn(30);
        if (OneIn(_plan.StepsPerRestart)) link.Device.Restart();
        if (OneIn(link.IsOffline ? 6 : 25)) link.IsOffline = !link.IsOffline;
        if (OneIn(12)) link.RepeatOldRequest();
    }

    private bool OneIn(int count) => random.Next(count) == 0;
}
