using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Laws;

/// <content>A change that waits on a device, while the office changes the same document.</content>
internal sealed partial class History<T, TOlder>
{
    /// <summary>The result must be that of one change after the other, unless the device keeps its change as failed.</summary>
    private async Task ChangeOnBothSidesAsync(string key)
    {
        var meeting = Pick(Enum.GetValues<Meeting>());
        var office = (Change: Pick(_class.Changes), Number: NextNumber());
        var offline = (Change: Pick(_class.Changes), Number: NextNumber());
        var merges = _blueprint.Traits.Single(trait => trait.Name == office.Change.Trait).Merges;
        if (office.Change.Trait == offline.Change.Trait && !merges && meeting != Meeting.Migration) return;

        string?[] merged = [InMemory(await ReadAsync(key), office, offline), InMemory(await ReadAsync(key), offline, office)];
        if (merged.Contains(null) || InMemory(await ReadAsync(key), office) is not { } withoutDevice) return;

        Note($"A device changes {key} with v = {offline.Number}: {offline.Change.Code}");
        Note($"The office changes {key} with v = {office.Number} ({meeting}): {office.Change.Code}");
        var device = await SyncedDeviceAsync();
        if (meeting == Meeting.Handler) device.OnConflict<T>(conflict => conflict.Merged);
        if (await IsRefusedAsync(key, () => device.EditAsync<T>(key, x => offline.Change.Edit(x, offline.Number), cancel: Cancel))) return;

        if (await IsRefusedAsync(key, () => meeting == Meeting.Migration ? MigrateAsync(key, device, InOffice) : EditAsync()))
        {
            await FailureAfterSyncAsync(device);
            return;
        }

        if (meeting == Meeting.Office) await ResolveInOfficeAsync(key, device);

        var failure = await FailureAfterSyncAsync(device);
        Note($"{failure?.Message} {await StoredAsync(key)}");
        if (_sources[key] == Source.Own) _sources[key] = Source.Older;
        if (failure is not null && meeting == Meeting.Migration) _stage.Refusals.Add("A waiting change was not upgraded.");

        var read = await ReadAsync(key);
        if (failure is not null) Require(withoutDevice, read, "A failed change beside another");
        else if (meeting == Meeting.Migration) Require(merged[1]!, read, "An upgraded change");
        else if (merged[1] != _class.Show(read)) Require(merged[0]!, read, "A merge");

        T InOffice(T document) => office.Change.Edit(document, office.Number);

        Task EditAsync() => _documents.EditAsync<T>(_bucket, key, InOffice, cancel: Cancel);
    }

    private async Task<bool> IsRefusedAsync(string key, Func<Task> call)
    {
        var stored = await StoredAsync(key);
        if (await RefusalOfAsync(call) is not { } refusal) return false;
        if (await StoredAsync(key) != stored) throw new BrokenLawException("A call has thrown, but has changed the document.");

        if (_sources[key] == Source.Own) _sources[key] = Source.Older;
        _stage.Refusals.Add(refusal.Message);
        return true;
    }

    private async Task MigrateAsync(string key, OfflineBucket device, Func<T, T> edit)
    {
        var from = (int)_class.Version.Compile(preferInterpretation: true)(await ReadAsync(key))!;
        device.OnMigration(_class.Version, from, from + 1, edit, keyPrefix: key);
        await _documents.MigrateAsync(_bucket, _class.Version, from, from + 1, edit, new() { KeyPrefix = key }, Cancel);
    }

    private async Task ResolveInOfficeAsync(string key, OfflineBucket device)
    {
        if (await _stage.Office.RefuseAsync(device, Cancel) is not { } reported) return;

        var work = FailedWork.Parse(reported.ToJson(), _documents);
        if ((await work.ReadAsync<T>(key, Cancel))!.CanMerge) await work.ResolveAsync<T>(OfflineAccess.Write, one => one.Merged, Cancel);
        else _stage.Refusals.Add("The office could not merge a change.");
    }
}
