namespace GossipCluster.Cli.Backup.Storage;

/// <summary>An object that shows that a command reads a backup. It expires like an <see cref="S3Lock"/>, but keeps nobody out.</summary>
internal sealed class S3Hold : IAsyncDisposable
{
    private const string Prefix = ".hold-";
    private static readonly TimeSpan TakeTimeout = TimeSpan.FromSeconds(20);

    private readonly S3Objects _objects;
    private readonly string _name;
    private readonly CancellationTokenSource _released = new();
    private readonly Task _renewing;

    private S3Hold(S3Objects objects, string name)
    {
        _objects = objects;
        _name = name;
        _renewing = KeepAsync(_released.Token);
    }

    /// <summary>Returns null if the object cannot be written. A restore must also work from a server that only serves reads.</summary>
    public static async Task<S3Hold?> TryTakeAsync(S3Objects objects, string id, CancellationToken cancel)
    {
        var name = $"{Prefix}{id}-{Guid.NewGuid():N}";
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(TakeTimeout);
        try
        {
            await objects.PutAsync(name, [], deadline.Token);
            return new S3Hold(objects, name);
        }
        catch (Exception) when (!cancel.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>True if a backup has a hold that is in force. Otherwise it deletes the holds that killed commands have left.</summary>
    public static async Task<bool> ExistsAsync(S3Objects objects, string id, DateTime serverTime, CancellationToken cancel)
    {
        var holds = await objects.ListAsync($"{Prefix}{id}-", cancel);
        if (holds.Values.Any(renewedAt => serverTime - renewedAt <= S3Lock.Expiry)) return true;

        foreach (var name in holds.Keys) await S3Lock.RemoveAsync(objects, name);
        return false;
    }

    public async ValueTask DisposeAsync()
    {
        await _released.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await S3Lock.RemoveAsync(_objects, _name);
        _released.Dispose();
    }

    private async Task KeepAsync(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(S3Lock.RenewInterval);
        while (await timer.WaitForNextTickAsync(cancel))
        {
            await _objects.PutAsync(_name, [], cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
