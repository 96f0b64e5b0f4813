using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.Laws;

/// <content>The changes, on all routes.</content>
internal sealed partial class History<T, TOlder>
{
    /// <summary>Null if the C# throws.</summary>
    private string? InMemory(T document, params (GeneratedChange<T, TOlder> Change, int Number)[] changes)
    {
        try
        {
            return _class.Show(changes.Aggregate(document, (edited, next) => next.Change.Edit(edited, next.Number)));
        }
        catch (Exception thrown) when (thrown is OverflowException or ArgumentException)
        {
            return null;
        }
    }

    private bool Allows(Route route, GeneratedChange<T, TOlder> change) => route switch
    {
        Route.Update => change.Update is not null,
        Route.OlderEdit => change.OlderEdit is not null,
        Route.Transaction => _type != Stage.Plain,
        Route.Batch => _type != Stage.Plain && change.Update is not null,
        Route.DeviceEdit => _type == Stage.Atomic,
        Route.DeviceUpdate => _type == Stage.Atomic && change.Update is not null,
        _ => true,
    };

    private async Task ChangeAsync(string key, GeneratedChange<T, TOlder> change)
    {
        var route = Pick([.. Enum.GetValues<Route>().Where(one => Allows(one, change))]);
        var number = NextNumber();
        var stored = await StoredAsync(key);
        var expected = InMemory(await ReadAsync(key), (change, number));
        Note($"{route} of {key} with v = {number}: {change.Code}");
        var device = route is Route.DeviceEdit or Route.DeviceUpdate ? await SyncedDeviceAsync() : null;
        var refusal = await RefusalOfAsync(() => SendAsync(route, key, change, number, device));
        if (device is not null)
        {
            if (refusal is null && expected is not null)
                Require(expected, (await device.ReadAsync<T>(key, Cancel))!, $"Before its sync, {route}");

            refusal ??= await FailureAfterSyncAsync(device);
        }

        var result = await StoredAsync(key);
        Note($"{refusal?.Message ?? result}");
        if (route == Route.OlderEdit && _sources[key] == Source.Own) _sources[key] = Source.Older;
        if (refusal is null && expected is null) throw new BrokenLawException($"{route} must throw, as the same C# does.");
        if (refusal is null) Require(expected!, await ReadAsync(key), $"{route}");
        else if (result != stored) throw new BrokenLawException($"{route} has thrown, but has changed the document.");
        else if (expected is not null && refusal is not GossipClusterException { Title: Problem.DuplicateValue })
            _stage.Refusals.Add(refusal.Message);
    }

    private Task SendAsync(Route route, string key, GeneratedChange<T, TOlder> change, int number, OfflineBucket? device) => route switch
    {
        Route.Edit => _documents.EditAsync<T>(_bucket, key, x => change.Edit(x, number), new() { Mode = (EditMode)(number % 4) }, Cancel),
        Route.Update => _documents.UpdateAsync<T>(_bucket, key, steps => change.Update!(steps, number), cancel: Cancel),
        Route.OlderEdit => _older.EditAsync<TOlder>(_bucket, key, x => change.OlderEdit!(x, number), cancel: Cancel),
        Route.Transaction => _documents.RunTransactionAsync(
            _bucket, async run => run.Store(key, change.Edit((await run.ReadAsync<T>(key))!, number)), cancel: Cancel),
        Route.Batch => _documents.Transaction(_bucket).Update<T>(key, steps => change.Update!(steps, number)).CommitAsync(cancel: Cancel),
        Route.DeviceEdit => device!.EditAsync<T>(key, x => change.Edit(x, number), (EditMode)(number % 4), Cancel),
        _ => device!.UpdateAsync<T>(key, steps => change.Update!(steps, number), Cancel),
    };

    private async Task<OfflineBucket> SyncedDeviceAsync()
    {
        var device = (await _stage.DeviceAsync(_class, _usesReflection)).Bucket(_bucket);
        await device.SyncAsync(Cancel);
        return device;
    }

    private async Task<Exception?> FailureAfterSyncAsync(OfflineBucket device)
    {
        await device.SyncAsync(Cancel);
        var failed = device.FailedChanges();
        foreach (var change in failed) await device.DismissAsync(change, Cancel);
        return failed is [var first, ..] ? new InvalidOperationException(first.Message) : null;
    }

    private static async Task<Exception?> RefusalOfAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (Exception thrown) when (thrown is GossipClusterException { MayHaveBeenApplied: false }
            or MigrationException or InvalidOperationException or NotSupportedException or ArgumentException or OverflowException)
        {
            return thrown;
        }
    }
}
