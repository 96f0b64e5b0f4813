using System.Text;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Devices;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class MarkCheckTests
{
    private static readonly History First = new(Family: 7, Era: 0);
    private static readonly History Restored = First with { Era = 9 };

    private readonly SharedBucket _lost = new();
    private readonly SharedBucket _new = new();
    private readonly SyncDevice _upload;

    public MarkCheckTests()
    {
        _new.Run(new ForgetDevice(Till));
        var first = _lost.Sync(_lost.Request([Change(1, Step("a", Put("{}"))) with { Id = 11 }]) with { Version = 2, History = First });
        _upload = _lost.Request([Change(3, Step("b", Put("{}")))], new RangeQuestion(NameRange.Root, 5)) with
        {
            Version = 2, History = Restored, Origin = first.Origin, Revision = 2,
        };
    }

    [Fact]
    public void A_restored_mark_says_how_far_it_is_and_serves_nothing_else()
    {
        Restore();

        var reply = _new.Sync(_upload);

        Assert.Equal((DeviceStatus.Ok, 9UL, 1L), (reply.Status, reply.Era, reply.Revision));
        Assert.Equal([11UL], reply.Recent);
        Assert.Empty(reply.Ranges);
        Assert.Empty(_new.Changed);
    }

    [Fact]
    public void A_repeated_restore_takes_no_mark_back()
    {
        Restore();
        _new.Sync(_lost.Request([Change(2)]) with { Version = 2, Era = 9 });

        Restore();

        Assert.Equal(2, Assert.Single(((DevicePage)_new.Run(new ListDevices(null, 10))).Devices).Changes);
        _new.Run(new ForgetDevice(Till));
        Restore();
        Assert.Equal(DeviceStatus.MarkLost, _new.Sync(_upload).Status);
    }

    [Fact]
    public void A_device_of_version_1_loses_its_mark_and_can_register_again()
    {
        Restore();

        Assert.Equal(DeviceStatus.MarkLost, _new.Sync(_lost.Request([])).Status);
        var mark = _new.Register(Till).Mark;
        Assert.NotEqual(_lost.Mark, mark);
        Assert.Equal(DeviceStatus.Ok, _new.Sync(_new.Request([]) with { Mark = mark }).Status);
    }

    [Fact]
    public void A_device_that_is_younger_than_the_backup_comes_back_once()
    {
        var reply = _new.Sync(_upload);
        Assert.Equal((_lost.Mark, 9UL, 0L), (reply.Mark, reply.Era, reply.Revision));

        _new.Run(new ForgetDevice(Till));

        Assert.Equal(DeviceStatus.MarkLost, _new.Sync(_upload).Status);
    }

    [Theory]
    [InlineData(false, DeviceStatus.Ok)]
    [InlineData(true, DeviceStatus.MarkLost)]
    public void A_younger_device_takes_the_place_of_a_late_registration_unless_that_has_uploaded(bool hasUploaded, DeviceStatus status)
    {
        var late = _new.Register(Till).Mark;
        Assert.NotEqual(_lost.Mark, late);
        if (hasUploaded) _new.Sync(_new.Request([Change(1)]) with { Mark = late });

        Assert.Equal(status, _new.Sync(_upload).Status);
    }

    [Fact]
    public void No_device_comes_back_without_proof()
    {
        var ofOtherUser = new SyncDevice(Till with { User = "bob" }, [], [])
        {
            Mark = _lost.Mark, Version = 2, History = Restored, Origin = _upload.Origin,
        };
        SyncDevice[] requests =
            [ofOtherUser, _upload with { History = First }, _upload with { History = new(8, 9) }, _upload with { Era = 9 }];
        Assert.All(requests, request => Assert.Equal(DeviceStatus.MarkLost, _new.Sync(request).Status));

        _new.Sync(new SyncDevice(ofOtherUser.Device, [], []) { Version = 2 });
        _new.Run(new ForgetDevice(ofOtherUser.Device));
        _lost.Run(new ForgetDevice(Till));
        Restore();
        Assert.Equal(DeviceStatus.MarkLost, _new.Sync(_upload).Status);
    }

    [Theory]
    [InlineData("devices")]
    [InlineData("device:ann\0till")]
    public void A_restore_writes_only_valid_records(string name) =>
        Assert.NotNull(new RestoreDevices(9, [new DeviceRecord(Encoding.UTF8.GetBytes(name), new byte[] { 1, 1 })]).Complaint);

    private void Restore() => _new.Run(new RestoreDevices(Restored.Era, _lost.Records));
}
