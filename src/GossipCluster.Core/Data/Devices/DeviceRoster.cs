using System.Text;
using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Devices;

/// <summary>The hidden keys that a bucket has for its devices, while one request runs. None of them expires.</summary>
/// <remarks>They are the <see cref="DeviceRecords"/>, and <c>devices</c>: a sorted set of all names, for listings and limits.</remarks>
internal sealed class DeviceRoster(BucketDraft bucket)
{
    /// <summary>The first failure to read or write a key. The request must then be taken back.</summary>
    public OperationError? Error { get; private set; }

    public Key EpochKey { get; } = bucket.Key.HiddenSibling(DeviceRecords.Epoch);

    public long Epoch => Read(EpochKey, DeviceRecords.EpochForm);

    private Key ForgottenKey => bucket.Key.HiddenSibling(DeviceRecords.Forgotten);

    private IReadOnlyList<ulong> ForgottenIds => Read(ForgottenKey, DeviceRecords.IdsForm) ?? [];

    /// <summary>The key that exists while the bucket of a key has devices.</summary>
    public static Key NamesKeyOf(Key inBucket) => inBucket.HiddenSibling("devices"u8);

    /// <summary>The user whose mark is in a hidden key; null if it has no mark.</summary>
    public static string? UserOf(Key hidden) => DeviceRecords.DeviceIn(hidden.NameBytes, DeviceRecords.MarkPrefix)?.User;

    public Key KeyOf(DeviceName device) => KeyOf(DeviceRecords.MarkPrefix, device);

    public DeviceMark? Find(DeviceName device) => Read(KeyOf(device), DeviceMark.Form);

    public Sliced<int> Count() => NumberOf("ZCARD");

    public Sliced<int> CountOf(string user) => NumberOf("ZLEXCOUNT", $"[{user}\0", $"({user}\u0001");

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
            await Run(DataType.Register, key, new Operation.Assign(record.Value));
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
        Read(KeyOf(DeviceRecords.RepeatsPrefix, device), DeviceRecords.IdsForm) ?? [];

    public Sliced StoreRepeats(DeviceName device, IEnumerable<ulong> ids) =>
        Write(KeyOf(DeviceRecords.RepeatsPrefix, device), DeviceRecords.IdsForm, [.. ids.TakeLast(bucket.SyncRules.Sizes.RepeatsMax)]);

    public Sliced Store(DeviceName device, DeviceMark mark) => Write(KeyOf(device), DeviceMark.Form, mark);

    /// <summary>Returns false if the device is unknown. Only the id of its mark can stay.</summary>
    public async Sliced<bool> Forget(DeviceName device)
    {
        var wasListed = await NumberOf("ZREM", MemberOf(device)) > 0;
        await NoteForgotten(device);
        await Delete(KeyOf(device));
        await Delete(KeyOf(DeviceRecords.RepeatsPrefix, device));
        if (await Count() == 0) await Delete(EpochKey);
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
        var from = after is { } last ? $"({MemberOf(last)}" : "-";
        var found = await OnNames("ZRANGEBYLEX", from, "+", "LIMIT", "0", FormattableString.Invariant($"{count + 1}"));
        var members = (found as RedisReply.Aggregate)?.Items ?? [];
        var devices = new List<DeviceSummary>();
        foreach (var device in members.Take(count).Select(DeviceOf))
        {
            if (Find(device) is { } mark) devices.Add(new(device, mark.FirstSync, mark.LastSync, mark.Revision, mark.RefusedCount));
            await bucket.Slicer.Visit(bucket.Drafts.BytesOf(KeyOf(device)));
        }

        return new DevicePage(await Count(), devices, HasMore: members.Count > count);
    }

    private static string MemberOf(DeviceName device) => $"{device.User}\0{device.Device}";

    private static DeviceName DeviceOf(RedisReply member)
    {
        var parts = Encoding.UTF8.GetString(RedisReply.WordOf(member).Span).Split('\0');
        return new DeviceName(parts[0], parts[^1]);
    }

    private Key KeyOf(ReadOnlySpan<byte> prefix, DeviceName device) =>
        bucket.Key.HiddenSibling([.. prefix, .. Encoding.UTF8.GetBytes(MemberOf(device))]);

    private async Sliced Add(DeviceName device, DeviceMark mark)
    {
        await Store(device, mark);
        await OnNames("ZADD", "0", MemberOf(device));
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
        await Run(DataType.Register, key, new Operation.Assign(writer.ToArray()));
    }

    private async Sliced Delete(Key key)
    {
        if (bucket.Drafts.HasValue(key)) await Run(DataType.Register, key, Operation.Delete.Instance);
    }

    private async Sliced<int> NumberOf(params string[] command) => await OnNames(command) is RedisReply.Whole count ? (int)count.Value : 0;

    private Sliced<RedisReply?> OnNames(params string[] command)
    {
        ReadOnlyMemory<byte>[] words = [.. command.Select(Encoding.UTF8.GetBytes)];
        var operation = new RunCommands([words], OnlyReads: false, R: 1, Seed: 0, IsAtomic: true);
        return Run(DataType.Map, NamesKeyOf(bucket.Key), operation);
    }

    private async Sliced<RedisReply?> Run(DataType type, Key key, Operation operation)
    {
        var staged = await bucket.Run(type, key, operation, bucket.Context with { Id = null, TimeToLive = null });
        var reply = staged.Replies?[0];
        if ((staged.Error?.Sentence ?? (reply as RedisReply.Failure)?.Text) is { } cause)
            Fail($"The bucket cannot store the mark of the device: {cause}");
        return reply;
    }

    /// <summary>The fault is not in the request, so the device must get an error after which it tries again.</summary>
    private void Fail(string sentence) => Error ??= new OperationError(OperationProblem.NeedsState, sentence, DataType.Document);
}
