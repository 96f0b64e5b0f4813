using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Devices;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

/// <summary>One operation of each kind, for the tests of binary forms.</summary>
internal static class DeviceSamples
{
    public static readonly NameRange Range = NameRange.Root.Child(10);

    public static Operation[] Operations =>
    [
        new SyncDevice(
            Till,
            [Change(2, Step("a", Operation.Delete.Instance)), Change(3) with { Refusal = new("e", "m"), Needs = [0] }],
            [new RangeQuestion(Range, 4, [5])])
        {
            Mark = 6, Revision = 7, Epoch = 8, WaitTime = TimeSpan.FromMilliseconds(9), UserDevicesMax = 10,
        },
        new ListDevices(Till, 5),
        new ForgetDevice(Till),
        new NoteRestore(),
        new RestoreDevices(1, [new DeviceRecord("epoch"u8.ToArray(), new byte[] { 1, 1 })]),
        new NoteMigration(new MigrationNote("version", 2, "job/")),
        new ResolveChange(Till, 7, 0, Change(1) with { Repeats = new RepeatedChange(3, 4, 5) }),
    ];
}
