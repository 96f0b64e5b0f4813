using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>The hidden keys that a bucket has for its devices, while one request runs. None of them expires.</summary>
/// <remarks>They are the <see cref="DeviceRecords"/>, and the <see cref="DeviceNames"/>.</remarks>
internal sealed class DeviceRoster(BucketDraft bucket)
{
    private readonly DeviceNames _names = new(bucket);

    /// <summary>The first failure to read or write a key. The request must then be taken back.</summary>
    public OperationError? Error { get; private set; }

    public Key EpochKey { get; } = bucket.Key.HiddenSibling(DeviceRecords.Epoch);

    public long Epoch => Read(EpochKey, DeviceRecords.EpochForm);

    /// <summary>Oldest first. The list only grows, so its length says what a device knows.</summary>
    public IReadOnlyList<MigrationNote> Migrations => Read(MigrationsKey, DeviceRecords.MigrationsForm) ?? [];

    private Key MigrationsKey => bucket.Key.HiddenSibling(DeviceRecords.Migrations);

    private Key ForgottenKey => bucket.Key.HiddenSibling(DeviceRecords.Forgotten);

    private IReadOnlyList<ulong> ForgottenIds => Read(ForgottenKey, DeviceRecords.IdsForm) ?? [];

    /// <summary>The user whose mark is in a hidden key; null if it has no mark.</summary>
    public static string? UserOf(Key hidden) => DeviceRecords.DeviceIn(hidden.NameBytes, DeviceRecords.MarkPrefix)?.User;

    public Key KeyOf(DeviceName device) => KeyOf(DeviceRecords.MarkPrefix, device);

    public Key RepeatsKeyOf(DeviceName device) => KeyOf(DeviceRecords.RepeatsPrefix, device);

    public DeviceMark? Find(DeviceName device) => Read(KeyOf(device), DeviceMark.Form);

    public Sliced<int> Count() => _names.Count();

    public Sliced<int> CountOf(string user) => _names.CountOf(user);

    public async Sliced<DeviceMark> Register(DeviceName device, ulong id, ulong? era)
    {
        var now = bucket.Context.Now;
        var mark = new DeviceMark(id, Revision: 0, RefusedCount: 0, now, now, new Outcomes(Forgotten: 0, [])) { Era = era };
        await Add(device, mark);
        return mark;
    }

    public async Sliced Restore(DeviceRecord record, ulong era)
    {
        var key = bucket.Key.HiddenSibling(record.Name.Span);
        if (key == ForgottenKey && DeviceRecords.IdsForm.TryRead(record.Value.Span, out var forgotten, out _))
            await Write(key, DeviceRecords.IdsForm, [.. forgotten.Union(ForgottenIds)]);
        if (bucket.Drafts.HasValue(key)) return;

        var device = DeviceRecords.DeviceIn(record.Name.Span, DeviceRecords.MarkPrefix);
        if (device is null)
        {
            await Run(key, new Operation.Assign(record.Value));
            return;
        }

        // A late attempt must not bring back a mark that was used and forgotten meanwhile.
        if (DeviceMark.Form.TryRead(record.Value.Span, out var mark, out _) && !ForgottenIds.Contains(mark.Id))
            await Add(device.Value, mark with { Era = era });
    }

    /// <summary>False if a mark that the bucket lacks has certainly never been in it.</summary>
    public bool MayHaveForgotten(ulong mark) => ForgottenIds.Contains(mark) || ForgottenIds.Count >= bucket.SyncRules.Sizes.ForgottenMax;

    /// <summary>The ids of the changes whose repeats were applied, oldest first.</summary>
    public IReadOnlyList<ulong> RepeatsOf(DeviceName device) =>
        Read(RepeatsKeyOf(device), DeviceRecords.IdsForm) ?? [];

    public Sliced StoreRepeats(DeviceName device, IEnumerable<ulong> ids) =>
        Write(RepeatsKeyOf(device), DeviceRecords.IdsForm, [.. ids.TakeLast(bucket.SyncRules.Sizes.RepeatsMax)]);

    public Sliced StoreMigrations(IReadOnlyList<MigrationNote> all) => Write(MigrationsKey, DeviceRecords.MigrationsForm, all);

    public Sliced Store(DeviceName device, DeviceMark mark) => Write(KeyOf(device), DeviceMark.Form, mark);

    /// <summary>Returns false if the device is unknown. Only the id of its mark can stay.</summary>
    public async Sliced<bool> Forget(DeviceName device)
    {
        var wasListed = _names.Contains(device);
        if (wasListed) Check(await _names.Remove(device));
        await NoteForgotten(device);
        await Delete(KeyOf(device));
        await Delete(RepeatsKeyOf(device));
        if (_names.IsEmpty) await Delete(EpochKey);
        return wasListed;
    }

    /// <summary>Returns how many devices will be told.</summary>
    public async Sliced<int> NoteRestore()
    {
        var count = await Count();
        if (count > 0) await Write(EpochKey, DeviceRecords.EpochForm, Epoch + 1);
        return count;
    }

    public async Sliced<DevicePage> List(DeviceName? after, int count)
    {
        var names = _names.Take(after, count + 1);
        var devices = new List<DeviceSummary>();
        foreach (var device in names.Take(count))
        {
            if (Find(device) is { } mark) devices.Add(new(device, mark.FirstSync, mark.LastSync, mark.Revision, mark.RefusedCount));
            await bucket.Slicer.Visit(bucket.Drafts.BytesOf(KeyOf(device)));
        }

        return new DevicePage(await Count(), devices, HasMore: names.Count > count);
    }

    private Key KeyOf(ReadOnlySpan<byte> prefix, DeviceName device) =>
        bucket.Key.HiddenSibling([.. prefix, .. DeviceNames.MemberOf(device)]);

    private async Sliced Add(DeviceName device, DeviceMark mark)
    {
        await Store(device, mark);
        if (!_names.Contains(device)) Check(await _names.Add(device));
    }

    /// <summary>A mark without an era has no origin, so it cannot come back. One that cannot be read is still forgotten.</summary>
    private async Sliced NoteForgotten(DeviceName device)
    {
        if (DeviceMark.In(bucket.Drafts.TreeOf(KeyOf(device)), bucket.Drafts.Table) is not { Era: not null } mark) return;
        if (MayHaveForgotten(mark.Id) || !bucket.SyncRules.RemembersForgotten) return;

        await Write(ForgottenKey, DeviceRecords.IdsForm, [.. ForgottenIds, mark.Id]);
    }

    private T? Read<T>(Key key, Form<T> form)
    {
        if (ValueReader.Read(bucket.Drafts.TreeOf(key), bucket.Drafts.Table, now: 0) is not DataValue.Register stored) return default;
        if (form.TryRead(stored.Value.Span, out var value, out var error)) return value;

        Fail($"This node cannot read what the bucket stores about its devices: {error}");
        return default;
    }

    private async Sliced Write<T>(Key key, Form<T> form, T value)
    {
        var writer = new WireWriter();
        form.Write(writer, value);
        await Run(key, new Operation.Assign(writer.ToArray()));
    }

    private async Sliced Delete(Key key)
    {
        if (bucket.Drafts.HasValue(key)) await Run(key, Operation.Delete.Instance);
    }

    private async Sliced Run(Key key, Operation operation) =>
        Check(await bucket.Run(DataType.Register, key, operation, bucket.Context with { Id = null, TimeToLive = null }));

    private void Check(StageResult staged)
    {
        if (staged.Error is { } error) Fail($"The bucket cannot store the mark of the device: {error.Sentence}");
    }

    /// <summary>The fault is not in the request, so the device must get an error after which it tries again.</summary>
    private void Fail(string sentence) => Error ??= new OperationError(OperationProblem.NeedsState, sentence, DataType.Document);
}
