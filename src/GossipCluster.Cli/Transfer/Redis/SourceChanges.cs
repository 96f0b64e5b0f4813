using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Finds writes to the source during the import. A comparison misses a write to a key that it has passed.</summary>
/// <remarks>
/// INFO counts the writes to all keys together. If only some are copied, or the user may not read INFO, the source names the keys that
/// change. It does not say in which database, or whether they have only expired. So each of them is compared again.
/// </remarks>
/// <param name="source">The source.</param>
/// <param name="scope">The keys to copy.</param>
/// <param name="differs">Compares one key of a database with that of the cluster.</param>
internal sealed class SourceChanges(RedisSource source, ImportScope scope, Func<int, byte[], CancellationToken, Task<bool>> differs)
{
    private const int SampleKeys = 100;
    private const int GroupKeys = 1000;
    private const int RoundsMax = 4;

    // SWAPDB names no keys, and only INFO counts it. Some keys of each database show it.
    private readonly Dictionary<int, byte[][]> _samples = [];
    private bool _isTracking;

    /// <summary>Call it before the first key is read.</summary>
    /// <exception cref="CommandException">The source offers no way to know.</exception>
    public async Task StartAsync(IEnumerable<int> databases, CancellationToken cancel)
    {
        if (source.CountsWrites && scope is { Database: null, Match: null }) return;

        var pattern = scope.Match is { } match ? Encoding.UTF8.GetBytes(match) : null;
        var glob = pattern is { Length: <= Glob.BytesMax } ? new Glob(pattern) : null;
        _isTracking = await source.TryTrackAsync(name => glob?.Matches(name) != false, cancel);
        if (!_isTracking && !source.CountsWrites)
        {
            throw new CommandException("Nothing was imported, because the source cannot tell whether it is written to, and --delete "
                + "must know that. Allow the user +info, or +client|tracking with Redis 6 or later. Or import without --delete.");
        }

        foreach (var database in _isTracking ? databases : [])
        {
            var names = source.ScanAsync(database, scope.Match, cancel).SelectMany(page => page);
            _samples[database] = await names.Take(SampleKeys).ToArrayAsync(cancel);
        }
    }

    /// <summary>False if no write has made a key differ that was copied before this call.</summary>
    /// <exception cref="CommandException">The source is not intact.</exception>
    public async Task<bool> HasAnyAsync(CancellationToken cancel)
    {
        var isCounted = await source.RequireIntactAsync(cancel);
        if (source.CountsWrites && !isCounted) return false;
        if (!_isTracking) return true;

        foreach (var (database, sample) in _samples)
        {
            if (await AnyDiffersAsync(database, sample, isTracked: false, cancel)) return true;
        }

        // More keys can change while these are compared. Other databases may never be quiet, so the rounds are limited.
        for (var round = 0; round < RoundsMax && await source.TakeChangedAsync(cancel) is { Length: > 0 } names; round++)
        {
            foreach (var database in await source.UsedDatabasesAsync(cancel))
            {
                if (await AnyDiffersAsync(database, names, isTracked: true, cancel)) return true;
            }
        }

        return false;
    }

    private async Task<bool> AnyDiffersAsync(int database, byte[][] names, bool isTracked, CancellationToken cancel)
    {
        foreach (var group in names.Chunk(GroupKeys))
        {
            if ((await Task.WhenAll(group.Select(DiffersAsync))).Contains(true)) return true;
        }

        return false;

        async Task<bool> DiffersAsync(byte[] name)
        {
            try
            {
                return await differs(database, name, cancel);
            }
            catch (KeyRefusedException)
            {
                // The comparison lists a key that could not be copied at the start.
                return isTracked;
            }
        }
    }
}
