namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public LeaseType Leases => new(this, "registers");
}

/// <summary>A lock that ends by itself unless its holder renews it.</summary>
/// <param name="Bucket">The bucket of its register.</param>
/// <param name="Key">The key of its register.</param>
/// <param name="Fence">The fencing number, which identifies the holder. Each new holder gets a greater one.</param>
public sealed record Lease(string Bucket, string Key, long Fence)
{
    /// <summary>Who holds it, for people.</summary>
    public string Owner { get; init; } = string.Empty;

    /// <summary>From when other clients may take it, by the time of the cluster.</summary>
    public DateTimeOffset Until { get; init; }
}

/// <summary>Leases in a bucket type of registers. Every call needs a majority of the key's primaries.</summary>
/// <remarks>
/// A register changes only by compare-and-set. It keeps the last fencing number, so do not delete it or write to it in other ways.
/// The time of the cluster decides when a lease ends. Fencing numbers do not depend on clocks.
/// </remarks>
/// <param name="client">The cluster.</param>
/// <param name="bucketType">The name of the bucket type.</param>
/// <param name="clock">Measures durations, and times the renewals. Default: <see cref="IGossipCluster.Clock"/>.</param>
public sealed class LeaseType(IGossipCluster client, string bucketType, TimeProvider? clock = null)
{
    private static readonly WriteOptions ForEver = new() { TimeToLive = Timeout.InfiniteTimeSpan };
    private static readonly TimeSpan DurationMax = TimeSpan.FromDays(7);

    private readonly RegisterType _registers = new(client, bucketType);
    private readonly TimeProvider _clock = clock ?? client.Clock;

    /// <summary>Takes a lease for up to 7 days. Returns null if it is held, even by an owner with the same name.</summary>
    /// <exception cref="GossipClusterException">The caller does not have the lease. It may be blocked for the duration.</exception>
    public Task<Lease?> TryAcquireAsync(string bucket, string key, string owner, TimeSpan duration, CancellationToken cancel = default) =>
        AcquireAtAsync(new LeaseTime(_clock), bucket, key, owner, duration, cancel);

    /// <summary>Makes a lease last at least this long from now. Returns null if it was released, or another client has taken it.</summary>
    /// <exception cref="GossipClusterException">The lease lasts at least as long as before. Try again.</exception>
    public Task<Lease?> RenewAsync(Lease lease, TimeSpan duration, CancellationToken cancel = default)
    {
        Check(duration);
        return RenewAtAsync(new LeaseTime(_clock), lease, duration, cancel);
    }

    /// <summary>Ends a lease. Returns false if it was released before, or another client has taken it.</summary>
    public async Task<bool> ReleaseAsync(Lease lease, CancellationToken cancel = default) =>
        await ChangeOwnAsync(new LeaseTime(_clock), lease, last => last with { Until = default }, cancel) is not null;

    /// <summary>The present lease; null if it is free.</summary>
    public async Task<Lease?> ReadAsync(string bucket, string key, CancellationToken cancel = default)
    {
        var time = new LeaseTime(_clock);
        var read = await _registers.ReadBytesAsync(bucket, key, time.Reading, cancel);
        var last = StoredLease.Parse(bucket, key, read.Exists ? read.Value : null);
        return last.IsHeldAt(time) ? last.Lease : null;
    }

    /// <summary>Takes a lease, renews it while the work runs, and releases it. Returns false without working if it is held.</summary>
    /// <remarks>The token of the work is cancelled when the lease ends, because it could not be renewed.</remarks>
    /// <exception cref="OperationCanceledException">The lease ended before the work, or the caller has cancelled.</exception>
    public async Task<bool> TryRunAsync(
        string bucket, string key, string owner, TimeSpan duration, Func<Lease, CancellationToken, Task> work,
        CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        cancel.ThrowIfCancellationRequested();
        var time = new LeaseTime(_clock);

        // A cancelled write could take the lease, and nobody would release it.
        if (await AcquireAtAsync(time, bucket, key, owner, duration, CancellationToken.None) is not { } lease) return false;
        using var ended = new CancellationTokenSource(time.LeftOf(lease), _clock);
        GossipClusterException? cause = null;
        var renewals = KeepAsync(lease, duration, ended, failure => cause = failure);
        try
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(ended.Token, cancel);
            either.Token.ThrowIfCancellationRequested();
            await work(lease, either.Token);
            ended.Token.ThrowIfCancellationRequested();
            return true;
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            throw new OperationCanceledException($"The lease {bucket}/{key} ended before the work, because it was not renewed.", cause);
        }
        finally
        {
            await ended.CancelAsync();
            await renewals.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // A failure here must not hide the result of the work. The lease then ends by itself.
            await ((Task)ReleaseAsync(lease, CancellationToken.None)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task KeepAsync(Lease lease, TimeSpan duration, CancellationTokenSource ended, Action<GossipClusterException> failed)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Math.Max(1, duration.TotalMilliseconds / 4)), _clock);
        while (await timer.WaitForNextTickAsync(ended.Token))
        {
            try
            {
                var time = new LeaseTime(_clock);
                var renewed = await RenewAtAsync(time, lease, duration, ended.Token);
                ended.CancelAfter(renewed is null ? TimeSpan.Zero : time.LeftOf(renewed));
            }
            catch (GossipClusterException failure)
            {
                // The next attempt may still be in time.
                failed(failure);
            }
        }
    }

    private Task<Lease?> AcquireAtAsync(
        LeaseTime time, string bucket, string key, string owner, TimeSpan duration, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(owner);
        Check(duration);
        return ChangeAsync(time, bucket, key, last => last.IsHeldAt(time) ? null : Next(last.Lease), cancel);

        Lease Next(Lease last) =>
            last with { Fence = Math.Max(last.Fence + 1, time.FenceMin), Owner = owner, Until = time.Latest + duration };
    }

    private Task<Lease?> RenewAtAsync(LeaseTime time, Lease lease, TimeSpan duration, CancellationToken cancel) =>
        ChangeOwnAsync(time, lease, last => time.LeftOf(last) > duration ? last : last with { Until = time.Latest + duration }, cancel);

    private Task<Lease?> ChangeOwnAsync(LeaseTime time, Lease lease, Func<Lease, Lease> change, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(lease);
        return ChangeAsync(time, lease.Bucket, lease.Key, last => IsOwn(last.Lease) ? change(last.Lease) : null, cancel);

        bool IsOwn(Lease last) => last.Fence == lease.Fence && last.Until != default;
    }

    private async Task<Lease?> ChangeAsync(
        LeaseTime time, string bucket, string key, Func<StoredLease, Lease?> change, CancellationToken cancel)
    {
        Lease? next = null;
        await _registers.ReplaceAsync(bucket, key, Replace, time.Reading, ForEver, cancel);
        return next;

        string? Replace(byte[]? text)
        {
            next = change(StoredLease.Parse(bucket, key, text));
            return next is null ? null : StoredLease.TextOf(next, time);
        }
    }

    private static void Check(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, DurationMax);
    }
}
