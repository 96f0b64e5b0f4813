namespace GossipCluster.Cli.Backup.Storage;

/// <summary>Lets one command at a time write below an S3 address.</summary>
/// <remarks>
/// Each command writes an object of its own, and then lists them all. Of two commands, at least one sees the other and gives way.
/// All times are those of the server, so the clocks of the commands do not matter.
/// <para>
/// The lock uses only basic requests, because not every S3-compatible server has conditional writes. The lock is a lease: a writer that
/// stops for five minutes right after a renewal still completes one step. It may then finish a backup whose files are gone, which its own
/// verification reports.
/// </para>
/// </remarks>
internal sealed class S3Lock : IAsyncDisposable
{
    /// <summary>A lock that was not renewed for this long belongs to a command that was killed.</summary>
    public static readonly TimeSpan Expiry = TimeSpan.FromMinutes(5);

    public static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(30);

    private const string Prefix = ".lock-";
    private const int Attempts = 3;
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(10);

    private readonly S3Objects _objects;
    private readonly string _name = $"{Prefix}{Guid.NewGuid():N}";
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _released = new();
    private Task _renewing = Task.CompletedTask;

    private S3Lock(S3Objects objects) => _objects = objects;

    /// <summary>The time of the server at the last renewal.</summary>
    public DateTime? RenewedAt { get; private set; }

    /// <exception cref="CommandException">Another command has the lock.</exception>
    public static async Task<S3Lock> TakeAsync(S3Objects objects, CancellationToken cancel)
    {
        // Some servers create a mistyped bucket at the first write. A listing fails instead.
        await objects.ListAsync(Prefix, cancel);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            // Two commands that start together can both give way.
            if (attempt > 0) await Task.Delay(Random.Shared.Next(1000), cancel);

            var candidate = new S3Lock(objects);
            var isTaken = false;
            try
            {
                isTaken = await candidate.TryTakeAsync(cancel);
                if (isTaken) return candidate;
            }
            finally
            {
                if (!isTaken) await candidate.DisposeAsync();
            }
        }

        throw new CommandException(
            $"Another backup into {objects.Address} is running. If it was killed, its lock ends within {Expiry.TotalMinutes} minutes.");
    }

    /// <summary>Deletes the object of a lock or hold, with the versions from its renewals. If that fails, it expires.</summary>
    public static async Task RemoveAsync(S3Objects objects, string name)
    {
        using var deadline = new CancellationTokenSource(ReleaseTimeout);
        await objects.DeleteAsync(name, deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await S3Versions.DeleteAsync(objects, name, one => one == name, deadline.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Renews the lock, and returns all locks with their ages.</summary>
    /// <exception cref="IOException">The lock had expired, so another command may have written in the meantime.</exception>
    public async Task<IReadOnlyList<(string Name, TimeSpan Age)>> RenewAsync(CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            await _objects.PutAsync(_name, [], cancel);
            var locks = await _objects.ListAsync(Prefix, cancel);
            if (!locks.TryGetValue(_name, out var now))
                throw new IOException($"{_objects.Address} does not list an object that was just written, so it cannot be locked.");
            if ((now - RenewedAt)?.Duration() >= Expiry)
                throw new IOException($"The lock on {_objects.Address} has expired, because this command could not renew it in time.");

            RenewedAt = now;
            var ofCommands = locks.Where(one => Guid.TryParseExact(one.Key[Prefix.Length..], "N", out _));
            return [.. ofCommands.Select(one => (one.Key, now - one.Value))];
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _released.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await RemoveAsync(_objects, _name);
        _released.Dispose();
        _turn.Dispose();
    }

    private async Task<bool> TryTakeAsync(CancellationToken cancel)
    {
        var others = (await RenewAsync(cancel)).Where(other => other.Name != _name).ToList();

        // A lock from the future was written before the clock of the server was set back. Its owner stops at the next renewal.
        if (others.Exists(other => other.Age.Duration() <= Expiry)) return false;

        foreach (var (expired, _) in others) await RemoveAsync(_objects, expired);
        _renewing = KeepAsync(_released.Token);
        return true;
    }

    private async Task KeepAsync(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(RenewInterval);
        while (await timer.WaitForNextTickAsync(cancel))
        {
            // The owner renews the lock before it finishes or deletes a backup, and learns then whether a failure mattered.
            Task renewal = RenewAsync(cancel);
            await renewal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
