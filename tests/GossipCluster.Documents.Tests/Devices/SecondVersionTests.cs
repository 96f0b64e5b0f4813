using System.Buffers.Binary;
using System.Security.Cryptography;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Devices;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Devices.SharedBucket;

namespace GossipCluster.Documents.Tests.Devices;

public sealed class SecondVersionTests
{
    private static readonly Dictionary<string, uint> Eight = new() { ["a"] = 8 };

    private readonly SharedBucket _bucket = new();
    private readonly TaggedDocument _created;

    public SecondVersionTests() =>
        _created = Upload(Change(1, Step("a", Put("{'n':0}"))) with { Id = 11, Creates = Eight }).Ranges[0].Documents[0];

    [Fact]
    public void A_device_can_compute_a_tag_and_then_does_not_get_the_document()
    {
        var hash = SHA256.HashData([(byte)'a', 0xFF, .. """{"n":0}"""u8, 0xFF, 0, 0, 0, 8]);
        Assert.Equal((BinaryPrimitives.ReadUInt64BigEndian(hash), 8U), (_created.Tag, _created.Identity));

        var answer = _bucket.Sync(RequestWith() with { Have = [1, _created.Tag] }).Ranges[0];

        Assert.Empty(answer.Documents);
        Assert.Equal([1], answer.Kept);
    }

    [Fact]
    public void An_edit_does_not_apply_to_an_equal_document_that_was_created_again()
    {
        Upload(Change(2, Step("a", Operation.Delete.Instance), Step("a", Put("{'n':0}"))) with { Identities = Eight });

        var reply = Upload(Change(3, AddOne("a")) with { Identities = Eight });

        Assert.Equal(["replaced"], ErrorsIn(reply));
        Assert.NotEqual(_created.Tag, reply.Ranges[0].Documents[0].Tag);
    }

    [Fact]
    public void A_snapshot_that_reuses_a_number_gets_the_other_id_and_continues_nothing()
    {
        Upload(Sale(2, id: 12, after: 11));

        var reply = Upload(Sale(2, id: 22, after: 11), Sale(3, id: 23, after: 22));
        Upload(Sale(3, id: 23, after: 22));

        Assert.Equal([11UL, 12UL], reply.Recent);
        Assert.Equal(12UL, reply.Outcomes!.Runs[0].Head);
        Assert.Equal("{'n':1}", _bucket.TextOf("a"));
    }

    [Fact]
    public void Only_one_repeat_of_a_change_takes_effect_and_none_of_an_applied_one()
    {
        var repeat = Change(1, AddOne("a")) with { Repeats = new RepeatedChange(Id: 5, Run: 0, Number: 0) };

        var request = RequestWith(repeat with { Run = 2 }, repeat with { Run = 3 }, repeat with { Run = 4, Repeats = new(11, 1, 1) });
        Assert.Equal(1, _bucket.Sync(request).Revision);
        var reply = _bucket.Sync(request with { Revision = 1 });

        Assert.Equal(["repeated", "repeated"], ErrorsIn(reply));
        Assert.Equal(1, _bucket.Sync(RequestWith(repeat with { Run = 5 }) with { Revision = 4 }).RefusedCount);
        Assert.Equal("{'n':1}", _bucket.TextOf("a"));
    }

    private static DeviceChange Sale(long number, ulong id, ulong after) => Change(number, AddOne("a")) with { Id = id, After = after };

    private static IEnumerable<string> ErrorsIn(DeviceReply reply) =>
        reply.Outcomes!.Runs.SelectMany(run => run.Refused).Select(span => span.Refusal.Error);

    private DeviceReply Upload(params DeviceChange[] changes) => _bucket.Sync(RequestWith(changes));

    private SyncDevice RequestWith(params DeviceChange[] changes) =>
        _bucket.Request(changes, new RangeQuestion(NameRange.Root, 0)) with { Version = 2 };
}
