using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Devices;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class DeviceSyncTests
{
    private static readonly DeviceChange Creation = Change(1, Step("tea", DocumentSteps.Put("{}")));

    private readonly SharedBucket _bucket = new();

    [Fact]
    public void A_second_registration_returns_the_same_mark() => Assert.Equal(_bucket.Mark, _bucket.Register(Till).Mark);

    [Fact]
    public void A_late_request_of_a_forgotten_device_has_no_effect_even_after_a_new_registration()
    {
        Assert.Equal(new RosterChange(DeviceCount: 1), _bucket.Run(new ForgetDevice(Till)));
        Assert.Equal(new RosterChange(DeviceCount: 0), _bucket.Run(new ForgetDevice(Till)));
        Assert.Equal(DeviceStatus.MarkLost, _bucket.Upload(Creation).Status);

        Assert.Equal(DeviceStatus.Ok, _bucket.Register(Till).Status);

        Assert.Equal(DeviceStatus.MarkLost, _bucket.Upload(Creation).Status);
        Assert.Empty(_bucket.Changed);
    }

    [Fact]
    public void Another_user_cannot_use_a_mark()
    {
        var request = new SyncDevice(Till with { User = "bob" }, [Creation], []) { Mark = _bucket.Mark, Epoch = 0 };

        Assert.Equal(DeviceStatus.MarkLost, _bucket.Sync(request).Status);
        Assert.Empty(_bucket.Changed);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(0, 2)]
    public void A_mark_that_has_gone_back_is_lost_for_good(long revision, long number)
    {
        var request = _bucket.Request([Creation with { Number = number }]) with { Revision = revision };

        Assert.Equal(DeviceStatus.MarkLost, _bucket.Sync(request).Status);
        Assert.Equal(DeviceStatus.MarkLost, _bucket.Upload(Creation).Status);
        Assert.Null(_bucket.TextOf("tea"));
    }

    [Fact]
    public void A_restore_stops_a_device_until_it_accepts_and_keeps_its_mark()
    {
        _bucket.Upload(Creation);
        _bucket.Run(new NoteRestore());

        Assert.Equal(DeviceStatus.BucketRestored, _bucket.Upload(Creation).Status);
        var accepted = _bucket.Sync(_bucket.Request([]) with { Epoch = null });
        var reply = _bucket.Sync(_bucket.Request([Creation]) with { Epoch = accepted.Epoch });
        Assert.Equal((DeviceStatus.Ok, 1, 1, 0), (reply.Status, reply.Epoch, reply.Revision, reply.AppliedCount));
    }

    [Fact]
    public void A_bucket_without_devices_stores_nothing_for_them()
    {
        _bucket.Run(new NoteRestore());
        _bucket.Run(new ForgetDevice(Till));
        _bucket.Run(new NoteRestore());

        Assert.Empty(_bucket.Replica.Keys);
    }

    [Fact]
    public void Marks_are_not_listed_and_outlive_all_documents()
    {
        var expiring = Creation.Steps[0] with { TimeToLive = new TimeToLive(TimeSpan.FromSeconds(5)) };
        _bucket.Upload(Change(1, expiring));
        _bucket.Now = _bucket.Now.AddYears(20);

        Assert.Equal(0, _bucket.Upload(Creation).AppliedCount);
        Assert.Equal(1, Assert.Single(List().Devices).Changes);
        _bucket.Replica.FindKeys([], key => Assert.Fail($"{key} is listed."), () => true, Slicer.Unlimited).GetResult();
    }

    [Fact]
    public void An_unreadable_mark_is_not_replaced()
    {
        _bucket.Upload(Creation);
        _bucket.Replica.Write(DataType.Register, _bucket.Changed[^1], Operation.AssignText("of a later version"));

        var result = _bucket.TryRun(new SyncDevice(Till, [], []));

        Assert.Contains("cannot read", result.Error!.Sentence, StringComparison.Ordinal);
        Assert.Empty(_bucket.Changed);
    }

    [Fact]
    public void An_idle_device_causes_one_write_in_ten_minutes()
    {
        var writes = 0;
        for (var minute = 1; minute <= 30; minute++)
        {
            _bucket.Now += TimeSpan.FromMinutes(1);
            Assert.Null(_bucket.Upload().Outcomes);
            writes += _bucket.Changed.Count;
        }

        Assert.Equal(3, writes);
        Assert.Equal(new DeviceSummary(Till, _bucket.Now.AddMinutes(-30), _bucket.Now, 0, 0), List().Devices[0]);
    }

    [Fact]
    public void Devices_are_listed_in_pages_by_user_and_name()
    {
        DeviceName[] all = [new(string.Empty, "z"), Till, new("ann", "ü"), new("anna", "a"), new("base64:QQ==", "a")];
        foreach (var device in Enumerable.Reverse(all)) _bucket.Register(device);

        var first = List();
        var second = List(first.Devices[^1].Name);

        Assert.Equal(all, first.Devices.Concat(second.Devices).Select(device => device.Name));
        Assert.Equal((5, true, false), (second.Total, first.HasMore, second.HasMore));
    }

    [Theory]
    [InlineData("bob")]
    [InlineData("")]
    [InlineData("base64:")]
    public void One_user_cannot_use_up_the_devices(string user)
    {
        for (var i = 0; i < DeviceLimits.UserDevicesMax; i++) Assert.Equal(DeviceStatus.Ok, _bucket.Register(new(user, $"{i}")).Status);

        Assert.Equal(DeviceStatus.TooManyDevicesOfUser, _bucket.Register(new(user, "more")).Status);
        Assert.Equal(DeviceStatus.Ok, _bucket.Register(new(user, "0")).Status);
        Assert.Equal(DeviceStatus.Ok, _bucket.Register(new($"{user}2", "more")).Status);
    }

    [Fact]
    public void A_bucket_has_a_limit_of_devices()
    {
        _bucket.Sizes = new() { DevicesMax = 200 };
        for (var i = 1; i < 200; i++) _bucket.Register(new($"user-{i}", "phone"));

        Assert.Equal(DeviceStatus.TooManyDevices, _bucket.Register(new("bob", "phone")).Status);
        _bucket.Run(new ForgetDevice(Till));
        Assert.Equal(DeviceStatus.Ok, _bucket.Register(new("bob", "phone")).Status);
    }

    [Fact]
    public void A_node_without_memory_serves_known_devices_but_adds_no_mark_or_index()
    {
        _bucket.Room = new DraftRoom(ForKey: false, ForIndex: false);
        Assert.Equal(DeviceStatus.NoMemory, _bucket.Register(new("bob", "phone")).Status);
        Assert.Equal(DeviceStatus.Ok, _bucket.Upload().Status);

        TagIndexes.Of(_bucket.Replica.Durable).Clear();
        Assert.Equal(DeviceStatus.NoMemory, _bucket.Upload().Status);
    }

    [Fact]
    public void A_request_waits_only_if_its_reply_has_nothing_new()
    {
        var request = _bucket.Request([], new RangeQuestion(NameRange.Root, Sum: 0)) with { WaitTime = TimeSpan.FromSeconds(5) };
        Assert.True(Waits(request));
        Assert.False(Waits(request with { Epoch = null }));

        _bucket.Upload(Change(1, AddOne("missing")));
        Assert.False(Waits(request));
        Assert.True(Waits(request with { Revision = 1 }));

        _bucket.Put("tea", "{}");
        Assert.False(Waits(request with { Revision = 1 }));
    }

    private bool Waits(SyncDevice request) => _bucket.Sync(request).Status == DeviceStatus.Ok && _bucket.Awaited is not null;

    private DevicePage List(DeviceName? after = null) => (DevicePage)_bucket.Run(new ListDevices(after, Count: 3));
}
