using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Every state that the bucket has had, computed by a model. It reads no mark, no tag and no reply.</summary>
/// <remarks>
/// The first step of each change creates a <em>tracer</em> document, and the last step deletes it. No reader can see a tracer, but its
/// writes reach the disks. So the <see cref="Oracle"/> shows which changes were chosen, how often, and in which order.
/// </remarks>
internal sealed class BucketHistory(Simulation world)
{
    /// <summary>The only document that expires. It is written once.</summary>
    public const string Offer = "offer";

    private static readonly Operation.Conditional CreateTracer = new(DocumentSteps.Put("{}"));
    private static readonly Operation.Conditional DeleteTracer = new(Operation.Delete.Instance);

    private readonly List<Dictionary<string, ModelDocument>> _states = [[]];
    private readonly Dictionary<string, ModelChange> _byTracer = [];
    private readonly List<Intent> _singleWrites = [];
    private readonly SimDisk[] _firstDisks = [.. world.Nodes.Select(node => node.Disk)];
    private ModelChange? _running;
    private int _readCount;

    public Key Bucket { get; private set; } = Key.OfAtomicBucket("shops", "0");

    public int Week { get; set; }

    /// <summary>The number of the newest state. Reading it checks the writes that have become durable meanwhile.</summary>
    public int Moment
    {
        get
        {
            var writes = world.Oracles[0].Writes;
            while (_readCount < writes.Count) Follow(writes[_readCount++]);
            return _states.Count - 1;
        }
    }

    public IReadOnlyDictionary<string, ModelDocument> Current => _states[Moment];

    public ModelDocument? At(int moment, string key) => _states[moment].GetValueOrDefault(key);

    public bool Fits(ModelChange change, int moment) => change.Intents.All(intent => intent.Fits(At(moment, intent.Key)));

    public bool WasCreatedAgain(string key) =>
        Enumerable.Range(0, Moment).Count(moment => At(moment, key) is null && At(moment + 1, key) is not null) > 1;

    public BatchStep[] Traced(ModelChange change, IEnumerable<BatchStep> steps)
    {
        var tracer = $"tracer-{_byTracer.Count}";
        _byTracer.Add(tracer, change);
        return [Translation.StepOf(tracer, CreateTracer), .. steps, Translation.StepOf(tracer, DeleteTracer)];
    }

    /// <summary>Announces a put or delete of one key, which cannot have a tracer.</summary>
    public void Allow(Intent singleWrite) => _singleWrites.Add(singleWrite);

    /// <summary>An unused bucket takes the place of a new cluster: it has no documents and no hidden keys.</summary>
    public void BeginEmpty()
    {
        Bucket = Key.OfAtomicBucket(Bucket.Type, $"{Moment + 1}");
        _running = null;
        _states.Add([]);
    }

    private static bool Creates(Write write) => write.Items.Any(item => item.MakesKeyExist);

    private static bool Explains(Intent intent, Write write)
    {
        if (intent.Key != write.Key.Name) return false;
        if (!Creates(write)) return intent.Verb == Verb.Delete;

        var label = Encoding.UTF8.GetBytes($"{intent.Label}");
        return intent.Verb == Verb.Overwrite && write.Items.Any(item => item.Payload.AsSpan().EndsWith(label));
    }

    /// <summary>False for the cleanup of notes, and for a full node that repeats a delete which it has missed.</summary>
    private bool Deletes(Write write)
    {
        var oracle = world.Oracles[0];
        var writes = oracle.WritesOf(write.Key);
        var markers = writes.SelectMany(earlier => earlier.Items).Where(item => item.MakesKeyExist);
        return markers.Any(marker => writes.Intersect(oracle.KillersOf(marker.Dot)).FirstOrDefault() == write);
    }

    private void Follow(Write write)
    {
        if (write.Key.IsHidden || !write.Key.BucketPrefix.SequenceEqual(Bucket.BucketPrefix)) return;

        var name = write.Key.Name;
        if (_byTracer.TryGetValue(name, out var change))
        {
            _running = Creates(write) ? change : null;
            if (_running is not null) Apply(change);
        }
        else if (_running?.Intents.Any(intent => intent.Key == name) != true && (Creates(write) || Deletes(write)))
        {
            var single = _singleWrites.Find(intent => Explains(intent, write));
            world.Require(OnlyOperations, single is not null, $"nobody has asked for the write {write.Own} of {name}");
            Apply(new ModelChange([single!]));
        }
    }

    private void Apply(ModelChange change)
    {
        world.Trace($"moment {_states.Count}: {change} has taken effect");
        if (change.IsOfDevice) CheckUpload(change);
        world.Require(OnlyOperations, Fits(change, _states.Count - 1), $"{change} has run although its condition is false");

        var state = new Dictionary<string, ModelDocument>(_states[^1]);
        foreach (var intent in change.Intents)
        {
            if (intent.ApplyTo(state.GetValueOrDefault(intent.Key)) is { } document) state[intent.Key] = document;
            else state.Remove(intent.Key);
        }

        change.AppliedAt = _states.Count;
        _states.Add(state);
    }

    private void CheckUpload(ModelChange change)
    {
        world.Reach(AppliedInFaults, world.Nodes.Any(node => !node.IsAlive || node.SuspectsAny));
        world.Reach(AppliedAfterCrash, world.Nodes.Any(node => node.Incarnation > 1));
        world.Reach(AppliedAfterLostDisk, !world.Nodes.Select(node => node.Disk).SequenceEqual(_firstDisks));
        world.Reach(AppliedAfterWeeks, change.MadeInWeek < Week);
        world.Require(AppliedOnce, change.AppliedAt is null, $"{change} has run before, at moment {change.AppliedAt}");
        if (change.IsReportedAsRefused) world.Require(RefusalsAreTrue, holds: false, $"{change} has run after its refusal");

        foreach (var creation in change.BuildsOn)
            world.Require(CreationsComeFirst, creation.AppliedAt is not null, $"{change} has run without {creation}");
        foreach (var edit in change.Intents.Where(intent => !intent.MayCreate && intent.Verb != Verb.Delete))
            world.Require(StaysDeleted, _states[^1].ContainsKey(edit.Key), $"{change} has created {edit.Key}");
    }
}
