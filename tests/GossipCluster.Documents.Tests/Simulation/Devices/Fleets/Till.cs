using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Tests;
using static GossipCluster.Simulation.Tests.Devices.Fleets.FleetPromises;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A request, with the sales of its changes and the tags that its file had.</summary>
internal sealed record TillRequest(string User, SyncRequest Request, Dictionary<(ulong Run, long Number), Sale> Sales, ulong[] Tags);

/// <summary>One file with the real rules of a device, and its application.</summary>
internal sealed partial class Till
{
    private readonly Office _office;
    private readonly Random _random;
    private readonly MemoryBucketFile _file;
    private readonly int _fileNumber;
    private readonly bool _beganWithVersion1;

    public Till(Office office, Random random, string user, string name)
    {
        _office = office;
        _random = random;
        _file = new MemoryBucketFile();
        _fileNumber = office.NextLabel();
        User = user;
        Name = name;
        _beganWithVersion1 = Plan.LosesMarks && random.OneIn(3);
        Copy = Open(offersVersion2: !_beganWithVersion1);
    }

    private Till(Till original)
    {
        _office = original._office;
        _random = original._random;
        _file = original._file.Copy();
        _fileNumber = _office.NextLabel();
        _beganWithVersion1 = original._beganWithVersion1;
        _sales = new(original._sales);
        _givenUp = [.. original._givenUp];
        _clusterOf = new(original._clusterOf);
        User = original.User;
        Name = original.Name;
        Copy = original.Copy.SnapshotOn(_file);

        // Version 1 has no ids, so its devices must restart after a snapshot.
        if (!Copy.Stored.Rules.OffersVersion2) Copy.EndRun();
    }

    public string User { get; }

    public string Name { get; }

    public BucketCopy Copy { get; private set; }

    private FleetPlan Plan => _office.Plan;

    private Simulation World => _office.World;

    private DateTimeOffset Now => DateTimeOffset.UnixEpoch.AddMinutes(_random.Next(100_000));

    public override string ToString() => $"{Name} (file {_fileNumber})";

    /// <summary>A snapshot of the process. After <see cref="Restart"/>, it is just a copy of the file.</summary>
    public Till Snapshot()
    {
        var snapshot = new Till(this);
        World.Trace($"{this} is copied to {snapshot}");
        return snapshot;
    }

    public void Restart() => Copy = Open(Copy.Stored.Rules.OffersVersion2 || _random.OneIn(3));

    public void Sell()
    {
        var label = _office.NextLabel();
        var key = _office.AnyTotals();
        var recreates = _random.OneIn(4);

        // An edit that may create its totals is meant for any, until its device has seen them.
        var seen = recreates || Copy.Stored.Outbox.Views.ContainsKey(key) ? null : Job.Parse(Copy.Read(key));
        var count = new Deed(Verb.AddOrCreate, key, label, seen) { Recreates = recreates };
        var work = WorkOn(Plan.HasConflicts ? _office.AnyJob() : $"{Name}-{_office.AnyJob()}", label);
        Make(new Sale(_random.Pick<Deed[]>([count], [work], [work, count])));
    }

    public void HandleFailure()
    {
        if (Copy.Failed.FirstOrDefault(change => !change.IsParked) is not { } failed) return;

        var sale = _sales[failed.Id];
        var isRefused = failed.State == ChangeState.Refused && !Copy.LacksBase(failed);
        var fits = sale.Deeds.All(deed => Copy.Exists(deed.Key) == (deed.Verb != Verb.Create));
        if (isRefused && fits && !_random.OneIn(3)) Repeat(failed, sale);
        else GiveUp(failed);
    }

    public void AcceptReset()
    {
        World.Trace($"{this} accepts the reset");
        World.Require(ReportsHaveCause, Plan.LosesMarks || Plan.HasCopies, $"{this} gets {Copy.Reset}");

        // The reset reports all earlier changes. The new mark would not know which of them a copy of the file has repeated.
        Copy.AcceptReset();
        foreach (var failed in Copy.Failed.ToList()) GiveUp(failed);
        _givenUp.UnionWith(_sales.Values);
    }

    public TillRequest NextRequest(int waitSeconds, bool uploads)
    {
        var request = Copy.NextRequest(waitSeconds, uploads);
        var sales = Copy.Stored.Unprocessed.ToDictionary(change => (change.Run, change.Number), change => _sales[change.Id]);
        foreach (var change in request.Changes) sales[(change.Run, change.Number)].SendingFiles.Add(_fileNumber);

        var changes = request.Changes.Select(one => $"{one.Start}.{one.Number}={sales[(one.Run, one.Number)].Label}{one.Refusal?.Error}");
        World.Trace($"{this} sends [{string.Join(' ', changes)}] in version {request.Version}, at revision {request.Revision}");
        var documents = _file.Load().Documents.Values.Concat(_file.Load().Pending.Values);
        return new TillRequest(User, request, sales, [.. documents.Select(document => document!.Tag)]);
    }

    public void Receive(SyncRequest request, SyncReply reply, int cluster)
    {
        Check.That(request.IsAnsweredBy(reply), $"{this} would not accept its reply");
        var runs = reply.Outcomes?.Runs.Select(run => $"{run.Start}.{run.Last}") ?? [];
        World.Trace($"{this} gets revision {reply.Revision} [{string.Join(' ', runs)}], {reply.Ranges.Count} ranges of cluster {cluster}");
        var before = new Dictionary<string, TaggedDocument?>(_file.Load().Documents);
        var received = Copy.Receive(request, reply, Now);
        if (ReferenceEquals(received, Received.Nothing)) return;

        CheckReply(received, before, cluster);
        if (reply.Era != request.Era) NoteDroppedOutcomes(reply.Outcomes!);
        foreach (var id in Copy.ParkedIds())
        {
            if (Copy.RepeatParked(id, Now) is not { } repeat) continue;

            World.Reach(Repeated, isReached: true);
            Note(repeat, _sales[id], "repeats the parked");
        }
    }

    private BucketCopy Open(bool offersVersion2) =>
        new(_file, Name, World.Random64, Plan.OfDevices with { OffersVersion2 = offersVersion2, OffersVersion3 = User == "a" });

    private Deed WorkOn(string key, int label)
    {
        // To use the key of a job again that has yet to come back would be a conflict.
        var isAway = !Copy.Exists(key) && _sales.Values.SelectMany(sale => sale.Deeds).Any(deed => deed.Key == key);
        if (isAway && !Plan.HasConflicts) key = $"{key}-{label}";
        if (Job.Parse(Copy.Read(key)) is not { } job) return new Deed(Verb.Create, key, label, new Job(label, [], User));
        if (Plan.HasConflicts && _random.OneIn(6)) return new Deed(Verb.Delete, key, label, job);
        return new Deed(Verb.Add, key, label, job) { NewOwners = Plan.HasConflicts && _random.OneIn(4) ? _office.AnyOwners() : null };
    }

    private void Make(Sale sale)
    {
        sale.IsForAnyDocument |= _beganWithVersion1;
        Note(Copy.Make([.. sale.Deeds.Select(deed => deed.ToStep())], Now), sale, "makes");
    }

    private void Repeat(Change failed, Sale sale)
    {
        sale.IsForAnyDocument = true;

        // A person can also enter the sale again. Only the device's word then keeps the first one from counting.
        var isRefusalFinal = !Plan.HasCopies && !Plan.RestoresAnyBackup;
        if (isRefusalFinal && _random.OneIn(2))
        {
            Copy.Dismiss(failed.Id);
            Make(sale);
        }
        else if (isRefusalFinal || Copy.State.NeedsVersion2)
        {
            Note(Copy.Repeat(failed.Id, Now)!, sale, "repeats");
        }
    }

    private void GiveUp(Change failed)
    {
        World.Trace($"{this} dismisses {_sales[failed.Id]}");
        Copy.Dismiss(failed.Id);
        _givenUp.Add(_sales[failed.Id]);
    }

    private void Note(Change change, Sale sale, string how)
    {
        World.Trace($"{this} {how} {sale} as {change.Start}.{change.Number}");
        _sales[change.Id] = sale;
    }
}
