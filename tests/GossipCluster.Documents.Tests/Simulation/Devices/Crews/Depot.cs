using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Devices;
using GossipCluster.Simulation.Tests.Devices.Fleets;
using static GossipCluster.Simulation.Tests.Devices.Crews.CrewPromises;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>The cluster of the moment, its backups, and all entries that laptops have made.</summary>
internal sealed class Depot(IFleetStore store, Random random)
{
    private readonly List<BucketImage> _backups = [];
    private readonly List<Entry> _entries = [];
    private int _number;

    public Simulation World => store.World;

    public History History { get; private set; } = new(Family: 1, Era: 0);

    public bool IsRestoring { get; private set; }

    public IReadOnlyList<Entry> Entries => _entries;

    private Key Bucket => Key.OfAtomicBucket(IFleetStore.Type, FormattableString.Invariant($"{_number}"));

    public static IReadOnlyList<Json.Devices.Migration> MigrationsIn(BucketImage image) =>
        image.Records.Find(record => record.Name.Span.SequenceEqual(DeviceRecords.Migrations)) is { } found
        && DeviceRecords.MigrationsForm.TryRead(found.Value.Span, out var notes, out _)
            ? [.. notes.Select(Translation.ToDevice)]
            : [];

    public void Begin(params WorkOrder[] jobs)
    {
        var documents = WorkOrder.Keys.Zip(jobs).ToDictionary(
            job => job.First, job => (job.Second.ToJson().ToJsonString(), (uint?)null), StringComparer.Ordinal);
        Decide(new BucketImage(Era: 0, documents, []).ToBatch());
        BackUp();
    }

    /// <summary>Null if the job has no digit left.</summary>
    public Entry? NewEntry(string key, int chore)
    {
        var digit = _entries.Count(entry => entry.Key == key);
        if (digit == WorkOrder.DigitsMax) return null;

        _entries.Add(new Entry(key, digit, chore));
        return _entries[^1];
    }

    public BucketImage Read() => BucketImage.Of(store.FindComplete(Bucket)!, Bucket, History.Era);

    /// <summary>The answer has no result after an error, or if its cluster was lost meanwhile.</summary>
    public void Send(OnBucket operation, Action<OperationResult?>? answered = null)
    {
        var number = _number;
        store.Send(Bucket, operation, (_, result) => answered?.Invoke(number == _number ? result : null));
    }

    public void BackUp() => _backups.Add(Read());

    public void Restore()
    {
        var chosen = random.OneIn(2) ? _backups.Count - 1 : random.Next(_backups.Count);
        World.Trace($"the cluster is restored from backup {chosen}");
        _number++;
        History = History with { Era = World.Random64() | 1 };
        IsRestoring = true;
        Decide(_backups[chosen].ToBatch());
        Decide(new RestoreDevices(History.Era, _backups[chosen].Records));
        IsRestoring = false;
    }

    /// <summary>Returns the entries that count.</summary>
    public HashSet<Entry> Check()
    {
        var image = Read();
        HashSet<Entry> counted = [];
        foreach (var key in WorkOrder.Keys)
        {
            var text = image.TextOf(key)!;
            var job = WorkOrder.Parse(text);
            var total = job.Total();
            World.Require(RightForm, job.HasOnlyItsUnit(), $"{key} is {text}");
            counted.UnionWith(_entries.Where(entry => entry.Key == key && entry.CountIn(total) > 0));
            World.Require(CountsOnce, total == counted.Where(entry => entry.Key == key).Sum(entry => entry.Amount), $"{key} is {text}");
        }

        return counted;
    }

    private void Decide(OnBucket operation)
    {
        bool? isDecided = null;
        while (isDecided != true)
        {
            isDecided = null;
            store.Send(Bucket, operation, (decided, _) => isDecided = decided);
            World.AdvanceUntil(() => isDecided is not null);
        }
    }
}
