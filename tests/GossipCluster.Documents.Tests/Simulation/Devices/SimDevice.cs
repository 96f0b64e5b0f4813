using GossipCluster.Client;
using GossipCluster.Documents.Devices;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Tests;
using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>A request of a device, with the time and the <see cref="BucketHistory.Moment"/> at which it left.</summary>
internal sealed record SentRequest(SyncRequest Request, TimeSpan Time, int Moment);

/// <summary>One file with the real rules of a device. Each input is followed by the checks.</summary>
internal sealed partial class SimDevice
{
    private readonly Headquarters _headquarters;
    private readonly Simulation _world;
    private readonly BucketHistory _history;
    private readonly OfflinePlan _plan;
    private readonly string _title;
    private SentRequest? _newest;

    public SimDevice(Headquarters headquarters, string name, OfflinePlan plan)
        : this(headquarters, name, plan, new MemoryBucketFile())
    {
    }

    private SimDevice(Headquarters headquarters, string name, OfflinePlan plan, MemoryBucketFile file)
    {
        _headquarters = headquarters;
        _world = headquarters.Endpoint.World;
        _history = headquarters.Endpoint.History;
        _plan = plan;
        _title = $"{name} (file {headquarters.Endpoint.NextLabel()})";
        Name = name;
        File = file;
        View = new ViewOracle(_world, _history);
        Copy = Open();
    }

    public string Name { get; }

    public MemoryBucketFile File { get; }

    public BucketCopy Copy { get; private set; }

    public ViewOracle View { get; private init; }

    /// <summary>The device's clock is wrong, and jumps in both directions.</summary>
    private DateTimeOffset Now => DateTimeOffset.UnixEpoch.AddMinutes(_world.Random64() % 100_000);

    public override string ToString() => _title;

    /// <summary>A copy of the file, which stays unused until <see cref="StartFromBackup"/>.</summary>
    public SimDevice Backup() => new(_headquarters, Name, _plan, File.Copy())
    {
        View = View.Copy(), Waiting = new(Waiting), Failed = new(Failed), Family = Family, MarkSince = MarkSince, EpochSince = EpochSince,
    };

    public void StartFromBackup()
    {
        _world.Trace($"{this} starts from a backup");
        _world.Reach(OutboxRestored, Waiting.Values.Any(change => change.AppliedAt is not null));
        Family.HasCopies = true;
        CheckFile(Received.Nothing);
    }

    public void Restart()
    {
        _world.Trace($"{this} is killed, and starts again");
        if (_plan.Mutant == OfflineMutant.FailuresInMemory)
        {
            foreach (var id in Failed.Keys) File.Load().Changes.Remove(id);
        }

        Copy = Open();
        _newest = null;
        CheckFile(Received.Nothing);
    }

    public void Make(params Intent[] intents) => Enqueue(intents, () => Copy.Make([.. intents.Select(intent => intent.ToStep())], Now));

    public void Repeat(long id) => Enqueue(Failed[id].Intents, () =>
    {
        var repeated = Copy.Repeat(id, Now)!;
        Failed.Remove(id);
        return repeated;
    });

    public void Dismiss(long id) => UnlessDiskIsFull(() =>
    {
        Copy.Dismiss(id);
        Failed.Remove(id);
    });

    public void Withdraw(long id) => UnlessDiskIsFull(() =>
    {
        if (Copy.Withdraw(id) is not { } withdrawn) return;

        _world.Trace($"{this} withdraws {Waiting[id]}");
        Waiting[id].WasWithdrawn = true;
        CheckFile(new Received([.. withdrawn.Steps.Select(step => step.Key)], Failed: []));
    });

    public void AcceptReset() => UnlessDiskIsFull(() =>
    {
        var isMarkLost = Copy.Reset == ResetCause.MarkLost;
        var received = Copy.AcceptReset();
        _world.Trace($"{this} accepts the reset");
        _newest = null;
        EpochSince = null;
        if (isMarkLost) MarkSince = null;
        CheckFile(received);
    });

    public SentRequest NextRequest(int waitSeconds = 0, bool uploads = true)
    {
        var request = Copy.NextRequest(waitSeconds, uploads);
        var changes = request.Changes.Select(change => $"{change.Start}.{change.Number}");
        _world.Trace($"{this} sends [{string.Join(' ', changes)}] and {request.Ranges.Count} ranges, at revision {request.Revision}");
        _newest = new SentRequest(request, _world.Now, _history.Moment);
        CheckRequest(_newest);
        return _newest;
    }

    /// <summary>Also takes replies to older requests, which the rules must ignore.</summary>
    public void Receive(SentRequest sent, DeviceReply reply)
    {
        _world.Trace($"{this} gets {reply.Status}, revision {reply.Revision}, for its request of {sent.Time.TotalMilliseconds:0.0}");
        if (reply.Status == DeviceStatus.Ok) UnlessDiskIsFull(() => Store(sent, Translation.ToDevice(reply, sent.Request.Version)));
        else if (reply.Status == DeviceStatus.MarkLost) ReceiveReset(sent, ResetCause.MarkLost);
        else if (reply.Status == DeviceStatus.BucketRestored) ReceiveReset(sent, ResetCause.BucketRestored);
    }

    private BucketCopy Open() => new(File, Name, _world.Random64, _plan.DeviceRules);

    private void Enqueue(IReadOnlyList<Intent> intents, Func<Change> make) => UnlessDiskIsFull(() =>
    {
        if (!intents.All(intent => intent.Fits(View[intent.Key])))
        {
            Assert.Throws<GossipClusterException>(make);
            return;
        }

        var change = ModelOf(intents);
        var made = make();
        _world.Trace($"{this} makes {change} as {made.Start}.{made.Number}");
        _headquarters.Endpoint.Changes.Add((made.Run, made.Number), change);
        Family.Changes.Add(change);
        Family.Runs.Add(made.Run);
        Waiting.Add(made.Id, change);
        View.Add(change);
        foreach (var intent in intents) CheckDocument(intent.Key, comparedAt: null);
    });

    private ModelChange ModelOf(IReadOnlyList<Intent> intents)
    {
        var meant = intents
            .Select(intent => intent.Verb == Verb.AddOrCreate && IsKnown(intent.Key) ? intent with { Verb = Verb.Add } : intent)
            .ToList();
        var creations = intents.Where(intent => !intent.MayCreate).Select(intent => View.CreationOf(intent.Key));
        var bases = creations.Concat(intents.Select(View.ReplacementUnder));
        return new ModelChange(meant)
        {
            IsOfDevice = true, MadeAt = _history.Moment, MadeInWeek = _history.Week, BuildsOn = [.. bases.OfType<ModelChange>()],
        };
    }

    /// <summary>An edit must not create a document that the device has downloaded, has created, or knows to have changed.</summary>
    private bool IsKnown(string key)
    {
        var proofs = from change in File.Load().Changes.Values.OfType<Change>()
                     from step in change.ShownSteps
                     where step.Key == key && (step.Kind == StepKind.Create || change.State == ChangeState.Applied)
                     select step;
        return View[key] is not null && (File.TextOf(key) is not null || proofs.Any());
    }

    private void Store(SentRequest sent, SyncReply reply)
    {
        var received = Copy.Receive(sent.Request, reply, Now);
        if (ReferenceEquals(sent, _newest))
        {
            _newest = null;
            CheckReply(sent, reply, received);
        }
        else
        {
            CheckFile(Received.Nothing);
        }
    }

    private void ReceiveReset(SentRequest sent, ResetCause cause)
    {
        Copy.ReceiveReset(sent.Request, cause);
        if (ReferenceEquals(sent, _newest)) CheckReset(cause);
        CheckFile(Received.Nothing);
    }

    private void UnlessDiskIsFull(Action input)
    {
        try
        {
            input();
        }
        catch (IOException) when (File.IsFull)
        {
            _world.Trace($"{this} has a full disk");
            CheckFile(Received.Nothing);
        }
    }
}
