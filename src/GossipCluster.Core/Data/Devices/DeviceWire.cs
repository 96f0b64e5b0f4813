using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Data.Devices;

/// <summary>The binary form of an <see cref="OnDevices"/>, for a node that forwards it to the proposer.</summary>
internal static class DeviceWire
{
    private static readonly Form<int> Count = Number(0, int.MaxValue, "a count");

    private static readonly Form<DeviceChange> Change = Fields(
        Fixed64, Long, Long, ListOf(AtomicBatch.StepForm), Optional(ChangeRefusal.Form), ListOf(Count),
        (run, start, number, steps, refusal, needs) => new DeviceChange(run, start, number, steps) { Refusal = refusal, Needs = needs },
        change => (change.Run, change.Start, change.Number, change.Steps, change.Refusal, change.Needs));

    private static readonly Form<RangeQuestion> Question = Fields(
        NameRange.Form, Fixed64, Optional(ListOf(Fixed64, DeviceLimits.RangeTagsMax)),
        (range, sum, tags) => new RangeQuestion(range, sum, tags), asked => (asked.Range, asked.Sum, asked.Tags));

    // The constructor looks into the changes, so it may only run if they were read completely.
    private static readonly Form<SyncDevice> Content = Fields(
            DeviceName.Form, ListOf(Change, DeviceLimits.ChangesMax), ListOf(Question, DeviceLimits.RangesMax),
            (device, changes, ranges) => (Device: device, Changes: changes, Ranges: ranges), all => all)
        .As(all => new SyncDevice(all.Device, all.Changes, all.Ranges), sync => (sync.Device, sync.Changes, sync.Ranges));

    private static readonly Form<SyncDevice> Sync = Fields(
        Content, OptionalValue(Fixed64), Long, OptionalValue(Long), Milliseconds(0, int.MaxValue), Count,
        (sync, mark, revision, epoch, waitTime, devicesMax) => sync is null
            ? null!
            : sync with { Mark = mark, Revision = revision, Epoch = epoch, WaitTime = waitTime, UserDevicesMax = devicesMax },
        sync => (sync, sync.Mark, sync.Revision, sync.Epoch, sync.WaitTime, sync.UserDevicesMax));

    private static readonly Form<ListDevices> Listing = Fields(
        OptionalValue(DeviceName.Form), Count, (after, count) => new ListDevices(after, count), list => (list.Previous, list.Count));

    public static Form<OnDevices> Form { get; } = Union<OnDevices>(
            "an operation for devices",
            (1, Sync),
            (2, Listing),
            (3, DeviceName.Form.As(device => new ForgetDevice(device), forget => forget.Device)),
            (4, Always(new NoteRestore())))
        .Where(operation => operation.Complaint is null, "a valid operation for devices");
}
