using CsCheck;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Tests.Data.Replicas;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Shards.Replication;

public sealed class PeerMessageWireTests
{
    private static readonly List<Record> Records = WireFormTests.Records();
    private static readonly Stamp Stamp = new(DotSet.Of(TestReplicas.Id(0), 1, 7).Union(DotSet.Of(TestReplicas.Id(1), 3, 3)), long.MaxValue >> 1, true, false);

    private static readonly PeerMessage[] Messages =
    [
        new PeerMessage.Replicate(ulong.MaxValue, Records, true),
        new PeerMessage.Replicate(0, [], false),
        new PeerMessage.ReplicateAll([1, ulong.MaxValue], Records, true),
        new PeerMessage.Relay(Records, ToGateway: false),
        new PeerMessage.Replicated(300, true, Stamp),
        new PeerMessage.ReplicatedAll([300, 1, ulong.MaxValue], Stamp),
        new PeerMessage.SyncRequest(new RequestNumber(ulong.MaxValue, 17), Stamp),
        new PeerMessage.SyncPart(new RequestNumber(1, 2), Records, true, Stamp with { IsPrimary = false, HasSynced = true }),
        new PeerMessage.TransferNeeded(Stamp),
        new PeerMessage.TransferRequest(5, 1_000_000),
        new PeerMessage.TransferPart(Records[0], Stamp),
        new PeerMessage.Offer(Stamp with { Clock = DotSet.Empty }),
        new PeerMessage.Hurry(Stamp),
        new PeerMessage.IdCompactions(Records[..1]),
        new PeerMessage.StampRequest(7),
        new PeerMessage.StampReply(7, Stamp, new UInt128(1, 2), 1_700_000_000_000),
        new PeerMessage.StampReply(7, Stamp, new UInt128(1, 2), 1_700_000_000_000) { Uptime = TimeSpan.FromHours(1) },
        new PeerMessage.Know(Stamp with { RingVersion = 0 }),
        new PeerMessage.Repair(Records[^1]),
        new PeerMessage.RowRequest(Key.Of("archive", "b", "k"), Stamp.Clock),
    ];

    [Fact]
    public void The_answer_of_a_replica_without_a_ring_can_be_read()
    {
        var answer = new PeerMessage.SyncPart(new RequestNumber(1, 2), [], true, Stamp with { RingVersion = -1 });

        Assert.True(PeerMessageWire.TryRead(Bytes(answer), out var read, out var error), error.ToString());
        Assert.Equal(0, Assert.IsType<PeerMessage.SyncPart>(read).Stamp.RingVersion);
    }

    [Fact]
    public void Every_message_survives_a_round_trip()
    {
        foreach (var message in Messages)
        {
            var bytes = Bytes(message);

            Assert.True(PeerMessageWire.TryRead(bytes, out var read, out var error), error.ToString());
            Assert.Equal(message.GetType(), read.GetType());
            Assert.Equal(bytes, Bytes(read));
        }
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_stamp_keeps_the_role_of_its_replica(bool isUpToDate, bool isRingConfirmed)
    {
        var stamp = Stamp with { IsUpToDate = isUpToDate, IsRingConfirmed = isRingConfirmed };

        Assert.True(PeerMessageWire.TryRead(Bytes(new PeerMessage.Know(stamp)), out var read, out _));
        Assert.Equal((isUpToDate, isRingConfirmed), read is PeerMessage.Know know ? (know.Stamp.IsUpToDate, know.Stamp.IsRingConfirmed) : default);
    }

    [Fact]
    public void Every_message_has_a_binary_form() =>
        Assert.Equal(
            typeof(PeerMessage).GetNestedTypes().Count(type => !type.IsAbstract),
                Messages.Select(message => message.GetType()).Distinct().Count());

    [Fact(DisplayName = "Truncated, changed or random bytes are either a message or refused with a reason; nothing throws")]
    public void Untrusted_bytes_are_read_or_refused() => Property.ForAll(
        Hostile.Mutations([.. Messages.Select(Bytes)]),
        bytes =>
        {
            if (PeerMessageWire.TryRead(bytes, out var message, out var error)) Assert.Equal(bytes, Bytes(message));
            else Assert.False(string.IsNullOrEmpty(error.Expected));
        },
        times: 20_000);

    [Fact]
    public void The_binary_form_does_not_change() => Assert.Equal(
        "0102AC0201" + "02" + "0161001000000000000001" + "00" + "06" + "0162011000000000000001" + "02" + "00" + "FFFFFFFFFFFFFFFF3F" + "01000000",
        Convert.ToHexString(Bytes(new PeerMessage.Replicated(300, true, Stamp))));

    [Theory]
    [InlineData(null, "")]
    [InlineData(0, "00")]
    [InlineData(300, "AC02")]
    public void An_uptime_follows_the_answer_of_the_previous_release(int? milliseconds, string appended)
    {
        const string ofPrevious = "010B0700000000000000" + "000501000000" + "02000000000000000100000000000000" + "63";
        TimeSpan? uptime = milliseconds is { } count ? TimeSpan.FromMilliseconds(count) : null;
        var stamp = new Stamp(DotSet.Empty, 5, IsPrimary: true, HasSynced: false);

        var bytes = Bytes(new PeerMessage.StampReply(7, stamp, new UInt128(1, 2), 99) { Uptime = uptime });

        Assert.Equal(ofPrevious + appended, Convert.ToHexString(bytes));
        Assert.True(PeerMessageWire.TryRead(bytes, out var read, out _));
        Assert.Equal(uptime, Assert.IsType<PeerMessage.StampReply>(read).Uptime);
    }

    private static byte[] Bytes(PeerMessage message)
    {
        var writer = new WireWriter();
        PeerMessageWire.Write(writer, message);
        return writer.ToArray();
    }
}
