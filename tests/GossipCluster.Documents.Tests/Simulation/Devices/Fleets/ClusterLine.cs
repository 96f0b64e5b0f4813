using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>The cluster of the moment, its backups, and the restores that replace it.</summary>
internal sealed class ClusterLine(IFleetStore store, Random random, FleetPlan plan, Ledger ledger)
{
    private static readonly TimeSpan RetryTime = TimeSpan.FromMilliseconds(200);

    private readonly Simulation _world = store.World;
    private readonly List<BucketImage> _backups = [new(Era: 0, [], [])];
    private readonly HashSet<Sale> _lostSales = [];
    private Queue<OnBucket> _unrestored = [];
    private TimeSpan _retryAt;

    public int Number { get; private set; }

    public Key Bucket => Key.OfAtomicBucket(IFleetStore.Type, $"{Number}");

    public History History { get; private set; } = new(Family: 1, Era: 0);

    public bool IsRestoring => _unrestored.Count > 0;

    /// <summary>What the last lost cluster had; null if that is unknown.</summary>
    public BucketImage? Lost { get; private set; }

    public BucketImage? TryRead() =>
        !IsRestoring && store.FindComplete(Bucket) is { } replica ? BucketImage.Of(replica, Bucket, History.Era) : null;

    public void BackUp()
    {
        if (TryRead() is not { } image) return;

        _world.Trace($"backup {_backups.Count} of cluster {Number}");
        _backups.Add(image);
    }

    public void Replace()
    {
        Lost = TryRead();
        var chosen = random.OneIn(2) ? _backups.Count - 1 : random.Next(_backups.Count);
        var backup = BackupAt(chosen);
        var kept = ledger.Check(backup);
        if (Lost is not null) _lostSales.UnionWith(ledger.Check(Lost).Except(kept));
        if (!plan.RestoresAnyBackup) _backups.RemoveRange(chosen + 1, _backups.Count - chosen - 1);

        Number++;
        History = History with { Era = plan.Mutant == FleetMutant.EraCounted ? backup.Era + 1 : _world.Random64() | 1 };
        _world.Trace($"cluster {Number} gets backup {chosen}, with the sales {string.Join(' ', kept.Select(sale => sale.Label))}");
        _unrestored = new([backup.ToBatch(), new RestoreDevices(History.Era, backup.Records)]);
        SendNextPart();
    }

    public void ContinueRestore()
    {
        if (_world.Now >= _retryAt) SendNextPart();
    }

    public bool WasLost(Sale sale) => _lostSales.Contains(sale);

    private void SendNextPart()
    {
        var parts = _unrestored;
        if (!parts.TryPeek(out var part)) return;

        _retryAt = _world.Now + RetryTime;
        store.Send(Bucket, part, (isDecided, _) =>
        {
            if (!isDecided || !parts.TryPeek(out var next) || !ReferenceEquals(next, part)) return;

            parts.Dequeue();
            SendNextPart();
        });
    }

    private BucketImage BackupAt(int number)
    {
        var backup = _backups[number];
        var earlier = _backups.Take(number).LastOrDefault(other => other.Era == backup.Era) ?? backup;
        return plan.Mutant switch
        {
            FleetMutant.NoMarks => backup with { Records = [] },
            FleetMutant.MarksFirst => backup with { Records = earlier.Records },
            FleetMutant.MarksLast => earlier with { Records = backup.Records },
            _ => backup,
        };
    }
}
