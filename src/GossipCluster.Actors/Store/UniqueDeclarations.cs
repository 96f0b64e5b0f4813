using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Documents.Atomic;

namespace GossipCluster.Actors.Store;

/// <summary>Why the declaration of a unique index has not succeeded. The index stays, and nodes that know it enforce it.</summary>
/// <param name="Sentence">The cause, and what to do.</param>
public sealed record Unconfirmed(string Sentence)
{
    /// <summary>True if the check goes on.</summary>
    public bool IsRunning { get; init; }

    /// <summary>True if only a change of the documents helps.</summary>
    public bool HasDuplicates { get; init; }
}

/// <summary>Confirms a stored unique index: every member has it, and then no partition has duplicates.</summary>
/// <remarks>
/// Thread-safe. A check can take longer than a request, so it goes on, and the next request gets its result. A declaration needs all
/// members, because any of them can become a proposer. Decisions in each partition then walk the index, and so see all writes that were not
/// checked. The index's metadata entry records the success.
/// </remarks>
public sealed class UniqueDeclarations(IStore store, Func<Ring> ring)
{
    private const int NamedMax = 10;

    // Less than clients wait for an answer.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(string Type, string Index), Task<Unconfirmed?>> _checks = [];

    /// <summary>Returns null once all unique ones among these indexes are confirmed.</summary>
    public async Task<Unconfirmed?> ConfirmAsync(string type, IEnumerable<string> indexes, CancellationToken cancel)
    {
        if (store.Schema.Find(type) is not { } stored) return null;

        var open = stored.UnconfirmedIndexes.Names.Intersect(indexes, StringComparer.Ordinal).ToList();
        try
        {
            var results = await Task.WhenAll(open.Select(index => CheckOf(stored, index))).WaitAsync(WaitMax, TimeProvider.System, cancel);
            lock (_checks) open.ForEach(index => _checks.Remove((type, index)));
            return Array.Find(results, result => result is not null);
        }
        catch (TimeoutException)
        {
            return new Unconfirmed($"The nodes are still checking {string.Join(" and ", open)}. Declare it again.") { IsRunning = true };
        }
    }

    private static string Describe(Duplicate one) => one.Other is null
        ? $"\"{one.Key}\" in the bucket \"{one.Bucket}\" has too many or too long values"
        : $"\"{one.Key}\" and \"{one.Other}\" in the bucket \"{one.Bucket}\"";

    private static Unconfirmed Failed(string index, string cause) =>
        new($"The index {index} is stored, but not confirmed. {cause} Declare it again when all members run.");

    private Task<Unconfirmed?> CheckOf(BucketType type, string index)
    {
        lock (_checks)
        {
            // A success that nobody has fetched belongs to an earlier index with this name.
            var check = _checks.GetValueOrDefault((type.Name, index));
            if (check is { IsCompleted: false } or { IsCompletedSuccessfully: true, Result: not null }) return check;

            check = Task.Run(() => CheckAsync(type, index));
            _checks[(type.Name, index)] = check;
            _ = ForgetLaterAsync((type.Name, index), check);
            return check;
        }
    }

    /// <summary>A client that still waits asks again within seconds. A later one must not get an outdated failure.</summary>
    private async Task ForgetLaterAsync((string Type, string Index) name, Task check)
    {
        await check.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(2 * WaitMax, TimeProvider.System, CancellationToken.None);
        lock (_checks)
        {
            if (_checks.GetValueOrDefault(name) == check) _checks.Remove(name);
        }
    }

    private async Task<Unconfirmed?> CheckAsync(BucketType type, string index)
    {
        var unchanged = new TypeChange(type) { IsOnlyOfIndexes = true };
        var spread = await store.Schema.ChangeTypeAsync(unchanged with { NeedsAllMembers = true }, CancellationToken.None);
        if (spread.Refusal is { } away) return Failed(index, away);

        var (found, failure) = await new DuplicateSearch(store, ring(), type, index).RunAsync(bucket: null, CancellationToken.None);
        if (found.Count > 0)
        {
            var named = string.Join("; ", found.Take(NamedMax).Select(Describe)) + (found.Count > NamedMax ? "; and more" : null);
            var advice = "Change or delete them, and declare it again. Meanwhile it refuses new duplicates.";
            return new Unconfirmed($"The index {index} has duplicates: {named}. {advice}") { HasDuplicates = true };
        }

        if (failure is not null) return Failed(index, failure);

        var stored = await store.Schema.ChangeTypeAsync(unchanged with { ConfirmedIndex = index }, CancellationToken.None);
        return stored.Refusal is { } cause ? Failed(index, cause) : null;
    }
}
