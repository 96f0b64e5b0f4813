using System.Threading.RateLimiting;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>What to import.</summary>
/// <param name="Database">The only database; null for all.</param>
/// <param name="Match">A pattern for the names, as in SCAN; null for all.</param>
/// <param name="IsDryRun">True to write nothing.</param>
/// <param name="Deletes">True to delete the keys that only the cluster has.</param>
internal sealed record ImportScope(int? Database, string? Match, bool IsDryRun, bool Deletes)
{
    /// <summary>True for the run before a switch. Its exit code 0 says that the source has not changed.</summary>
    public bool IsLastRun => Deletes && !IsDryRun;
}

/// <summary>Makes the Redis keys of the cluster equal to those of the source.</summary>
/// <remarks>
/// The first pass replaces each key that differs. The second compares all keys, and copies again what has changed. The third finds the keys
/// that only the cluster has. No value is kept between keys, and nothing between runs, so a second run needs no state.
/// One page of names runs at a time: SCAN can repeat a name, and two writes of one list must not overlap. Short strings are handled in
/// bulk, which takes far less CPU time. All other keys, and all that fail in bulk, are handled one by one.
/// </remarks>
internal sealed class RedisImport(RedisSource source, RedisTarget target, ImportScope scope, ImportReport report) : IDisposable
{
    private const int CopiesMax = 3;
    private const int GroupKeys = 1000;

    // The values that are in memory together. Those below one unit do not count: a whole page of them is small.
    private const int UnitBytes = 1024;
    private const int HeldUnitsMax = 16 << 10;

    // The two sides have different clocks, so a key can expire in the source first.
    private static readonly TimeSpan ExpiryMargin = TimeSpan.FromSeconds(5);

    private readonly ConcurrencyLimiter _memory = new(new() { PermitLimit = HeldUnitsMax, QueueLimit = int.MaxValue });

    public async Task RunAsync(CancellationToken cancel)
    {
        var sizes = await source.SizesAsync(cancel);
        if (scope.Deletes && sizes.Count == 0)
            throw new CommandException("The source has no keys, so --delete would empty the cluster. Is it the right server?");
        var databases = Enumerable.Range(0, RedisEntry.Databases).Where(number => number == (scope.Database ?? number)).ToList();
        var used = await databases.ToAsyncEnumerable()
            .Where((int number, CancellationToken stop) => target.ScanAsync(number, null, stop).AnyAsync(stop)).ToListAsync(cancel);

        var changes = new SourceChanges(source, scope, DiffersAsync);
        if (scope.IsLastRun) await changes.StartAsync(sizes.Keys, cancel);

        var verb = scope.IsDryRun ? "Reading" : "Copying";
        await PassAsync(verb, sizes, (database, names, stop) => CopyAsync(database, names, used.Contains(database), stop), cancel);

        sizes = await source.SizesAsync(cancel);
        if (!scope.IsDryRun) await PassAsync("Comparing", sizes, CompareAsync, cancel);
        await source.RequireIntactAsync(cancel);

        // If clients still write, their later changes would be lost after a switch.
        report.IsSourceWritten = scope.IsLastRun && report[Outcome.Changed] + report[Outcome.Different] > 0;
        if (report.IsSourceWritten) return;

        // A database that was empty has only what was just written. If the comparison has found all of that, no key is left.
        var hasFoundAll = scope.IsDryRun || (report[Outcome.Changed] == 0 && report[Outcome.Equal] == report[Outcome.Created]);
        await new ExtraKeys(source, target, scope, report, changes).RemoveAsync(hasFoundAll ? used : databases, sizes, cancel);
        if (scope.IsLastRun && !report.IsSourceWritten) report.IsSourceWritten = await changes.HasAnyAsync(cancel);
    }

    public void Dispose() => _memory.Dispose();

    private static Outcome OutcomeOf(KeyState before) =>
        before switch { KeyState.Missing => Outcome.Created, KeyState.Equal => Outcome.Unchanged, _ => Outcome.Replaced };

    private static IEnumerable<byte[]> Without(byte[][] names, List<RedisEntry> done) =>
        done.Count == names.Length ? [] : names.Except(done.Select(entry => entry.Name), RedisName.ByContent);

    private async Task PassAsync(
        string verb, SortedDictionary<int, long> sizes, Func<int, byte[][], CancellationToken, Task> visit, CancellationToken cancel)
    {
        foreach (var (database, size) in sizes)
        {
            report.Begin($"{verb} database {database}", scope.Match is null ? size : null);
            await foreach (var names in source.ScanAsync(database, scope.Match, cancel))
            {
                // In groups, so that the cluster works on one while the next is read.
                await names.Chunk(GroupKeys).EachAsync((group, stop) => visit(database, group, stop), cancel);
                report.Advance(names.Length);
            }
        }
    }

    private async Task CopyAsync(int database, byte[][] names, bool mayExist, CancellationToken cancel)
    {
        var strings = await source.Keys.ReadShortStringsAsync(database, names);
        var states = mayExist ? await target.TryCompareStringsAsync(strings, source.Keys.ExpiryTolerance)
            : [.. strings.Select(entry => (entry, KeyState.Missing))];
        var done = new List<RedisEntry>(strings.Count);
        foreach (var group in states.Where(key => key.State is not null).GroupBy(key => key.State!.Value, key => key.Entry))
        {
            var entries = group.Key == KeyState.Equal || scope.IsDryRun ? group.ToList()
                : [.. (await target.TryWriteStringsAsync(group)).Where(key => key.IsWritten).Select(key => key.Entry)];
            report.Add(OutcomeOf(group.Key), entries.Count);
            done.AddRange(entries);
        }

        await Without(names, done).EachAsync((name, stop) => CopyOneAsync(database, name, mayExist, stop), cancel);
    }

    private async Task CompareAsync(int database, byte[][] names, CancellationToken cancel)
    {
        var strings = await source.Keys.ReadShortStringsAsync(database, names);
        var states = await target.TryCompareStringsAsync(strings, source.Keys.ExpiryTolerance);
        var equal = states.Where(key => key.State == KeyState.Equal).Select(key => key.Entry).ToList();
        report.Add(Outcome.Equal, equal.Count);
        await Without(names, equal).EachAsync((name, stop) => CompareOneAsync(database, name, stop), cancel);
    }

    private async Task CopyOneAsync(int database, byte[] name, bool mayExist, CancellationToken cancel)
    {
        try
        {
            if (await SyncAsync(database, name, mayExist, writes: !scope.IsDryRun, cancel) is not { } before) return;
            report.Add(OutcomeOf(before));
        }
        catch (KeyRefusedException refused)
        {
            // Otherwise the comparison lists the key.
            if (scope.IsDryRun) report.Add(Outcome.NotCopied, database, name, refused.Message);
        }
    }

    private async Task CompareOneAsync(int database, byte[] name, CancellationToken cancel)
    {
        try
        {
            for (var copies = 0; copies <= CopiesMax; copies++)
            {
                var state = await SyncAsync(database, name, mayExist: true, writes: copies < CopiesMax, cancel);
                if (state is KeyState.Missing or KeyState.Different) continue;
                if (copies > 0) report.Add(Outcome.Changed);
                if (state is not null) report.Add(Outcome.Equal);
                return;
            }

            report.Add(Outcome.Different, database, name, "A client keeps writing it, in the source or in the cluster.");
        }
        catch (KeyRefusedException refused)
        {
            report.Add(Outcome.NotCopied, database, name, refused.Message);
        }
    }

    private async Task<bool> DiffersAsync(int database, byte[] name, CancellationToken cancel) =>
        await SyncAsync(database, name, mayExist: true, writes: false, cancel) is { } state
            ? state != KeyState.Equal
            : await target.OutlivesAsync(database, name, ExpiryMargin, cancel);

    /// <summary>Reads a key of the source, and replaces that of the cluster if it differs.</summary>
    /// <returns>The state before; null if the source no longer has the key.</returns>
    private async Task<KeyState?> SyncAsync(int database, byte[] name, bool mayExist, bool writes, CancellationToken cancel)
    {
        if (await source.Keys.FindAsync(database, name, cancel) is not { } key) return null;
        var units = (int)Math.Min(key.Bytes / UnitBytes, HeldUnitsMax);
        using var room = units == 0 ? null : await _memory.AcquireAsync(units, cancel);
        if (await source.Keys.ReadAsync(key, cancel) is not { } entry) return null;
        var state = mayExist ? await target.CompareAsync(entry, source.Keys.ExpiryTolerance, cancel) : KeyState.Missing;
        if (state == KeyState.Equal) return state;

        // Each page is checked as it is read. A key that does not fit must not replace one that the cluster has.
        if (entry.Rest is not null) await entry.Rest.CountAsync(cancel);
        return writes && await target.WriteAsync(entry, cancel) is { } refusal ? throw new KeyRefusedException(refusal) : state;
    }
}
