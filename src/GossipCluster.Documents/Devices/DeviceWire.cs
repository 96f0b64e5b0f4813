using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Devices;

/// <summary>The binary form of an <see cref="OnDevices"/>, for a node that forwards it to the proposer.</summary>
internal static class DeviceWire
{
    private const string What = "an operation for devices";

    private static readonly Form<int> Count = Number(0, int.MaxValue, "a count");

    private static readonly Form<DeviceChange> Change = Fields(
        Fixed64, Long, Long, ListOf(AtomicBatch.StepForm), Optional(ChangeRefusal.Form), ListOf(Count),
        (run, start, number, steps, refusal, needs) => new DeviceChange(run, start, number, steps) { Refusal = refusal, Needs = needs },
        change => (change.Run, change.Start, change.Number, change.Steps, change.Refusal, change.Needs));

    private static readonly Form<RangeQuestion> Question = Fields(
        NameRange.Form, Fixed64, Optional(ListOf(Fixed64, DeviceLimits.RangeTagsMax)),
        (range, sum, tags) => new RangeQuestion(range, sum, tags), asked => (asked.Range, asked.Sum, asked.Tags));

    private static readonly Form<RepeatedChange> Repeated =
        Fields(Fixed64, Fixed64, Long, (id, run, number) => new RepeatedChange(id, run, number), one => (one.Id, one.Run, one.Number));

    private static readonly Form<IReadOnlyDictionary<string, uint>> Identities =
        ListOf(Fields(Text(2 * DeviceLimits.UploadBytesMax), DocumentIdentity.Form, KeyValuePair.Create, pair => (pair.Key, pair.Value)))
            .Where(pairs => pairs.DistinctBy(pair => pair.Key, StringComparer.Ordinal).Count() == pairs.Count, "different keys")
            .As<IReadOnlyDictionary<string, uint>>(pairs => pairs.ToDictionary(StringComparer.Ordinal), all => [.. all]);

    private static readonly Form<DeviceChange> SecondChange = Fields(
        Change, Fixed64, Fixed64, Optional(Repeated), Identities, Identities,
        (change, id, after, repeats, identities, creates) =>
            change with { Id = id, After = after, Repeats = repeats, Identities = identities, Creates = creates },
        change => (change, change.Id, change.After, change.Repeats, change.Identities, change.Creates));

    private static readonly Form<DeviceChange> ThirdChange = Fields(
        SecondChange, ListOf(Repeated, DeviceLimits.ReplacesMax), ListOf(Fixed64, DeviceLimits.ReplacesMax), ListOf(ExpectedVersion.Form),
        (change, replaces, behind, versions) => change with { Replaces = replaces, Behind = behind, Versions = versions },
        change => (change, change.Replaces, change.Behind, change.Versions));

    private static readonly Form<SyncDevice> ThirdSync = Fields(
        SecondSyncWith(ThirdChange), Count, ListOf(Fixed64, DeviceLimits.OpenMax),
        (sync, migrations, open) => sync is null ? null! : sync with { KnownMigrations = migrations, Open = open },
        sync => (sync, sync.KnownMigrations, sync.Open));

    private static readonly Form<ResolveChange> Resolution = Fields(
        DeviceName.Form, Fixed64, Fixed64, ThirdChange, DeviceAccess.Form,
        (device, mark, era, change, access) => new ResolveChange(device, mark, era, change) { Access = access },
        one => (one.Device, one.Mark, one.Era, one.Change, one.Access));

    private static readonly Form<ResolveChange> Resolving = Fields(
        Resolution, Count, Flag,
        (one, migrations, onlyAsks) => one with { KnownMigrations = migrations, OnlyAsks = onlyAsks },
        one => (one, one.KnownMigrations, one.OnlyAsks));

    private static readonly Form<ListDevices> Listing = Fields(
        OptionalValue(DeviceName.Form), Count, (after, count) => new ListDevices(after, count), list => (list.Previous, list.Count));

    private static readonly Form<OnDevices> ByType = Union<OnDevices>(
        What,
            (1, SyncWith(Change)),
            (2, Listing),
            (3, DeviceName.Form.As(device => new ForgetDevice(device), forget => forget.Device)),
            (4, Always(new NoteRestore())),
            (6, RestoreDevices.Form),
        (8, Optional(MigrationNote.Form).As(added => new NoteMigration(added), note => note.Added)),
        (9, Resolving));

    public static Form<OnDevices> Form { get; } = ByType
        .Or(What, 5, AsOperation(SecondSyncWith(SecondChange)), operation => operation is SyncDevice { NeedsSelections: true })
        .Or(What, 7, AsOperation(ThirdSync), operation => operation is SyncDevice { Version: > 2 })
        .Where(operation => operation.Complaint is null, "a valid operation for devices");

    private static Form<OnDevices> AsOperation(Form<SyncDevice> form) =>
        form.As<OnDevices>(sync => sync, operation => (SyncDevice)operation);

    private static Form<SyncDevice> SecondSyncWith(Form<DeviceChange> change) => Fields(
        SyncWith(change), Count, DeviceAccess.Form, History.Form, Fixed64, Fixed64, ListOf(Fixed64, DeviceLimits.HaveMax),
        (sync, version, access, history, era, origin, have) => sync is null
            ? null!
            : sync with { Version = version, Access = access, History = history, Era = era, Origin = origin, Have = have },
        sync => (sync, sync.Version, sync.Access, sync.History, sync.Era, sync.Origin, sync.Have));

    private static Form<SyncDevice> SyncWith(Form<DeviceChange> change) => Fields(
        ContentWith(change), OptionalValue(Fixed64), Long, OptionalValue(Long), Milliseconds(0, int.MaxValue), Count,
        (sync, mark, revision, epoch, waitTime, devicesMax) => sync is null
            ? null!
            : sync with { Mark = mark, Revision = revision, Epoch = epoch, WaitTime = waitTime, UserDevicesMax = devicesMax },
        sync => (sync, sync.Mark, sync.Revision, sync.Epoch, sync.WaitTime, sync.UserDevicesMax));

    /// <summary>The constructor looks into the changes, so it may only run if they were read completely.</summary>
    private static Form<SyncDevice> ContentWith(Form<DeviceChange> change) => Fields(
            DeviceName.Form, ListOf(change, DeviceLimits.ChangesMax), ListOf(Question, DeviceLimits.RangesMax),
            (device, changes, ranges) => (Device: device, Changes: changes, Ranges: ranges), all => all)
        .As(all => new SyncDevice(all.Device, all.Changes, all.Ranges), sync => (sync.Device, sync.Changes, sync.Ranges));
}
