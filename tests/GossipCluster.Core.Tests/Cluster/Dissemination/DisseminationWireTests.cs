using System.Collections.Immutable;
using CsCheck;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Wire;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Core.Tests.Cluster.Dissemination;

public sealed class DisseminationWireTests
{
    private const string Head = "01" + "016101" + "016201";

    private static readonly PeerId A = new(NodeName.Of("a"), 1);
    private static readonly PeerId B = new(NodeName.Of("b2"), 300);

    private static readonly Gen<PeerId> Peer = Gen.Select(Gen.Int[0, 20], Gen.ULong, (name, epoch) => new PeerId(NodeName.Of($"n{name}"), epoch));
    private static readonly Gen<MessageId> Id = Gen.Select(Peer, Gen.ULong[1, ulong.MaxValue], (origin, number) => new MessageId(origin, number));
    private static readonly Gen<ImmutableArray<MessageId>> Ids = Id.Array[0, 30].Select(ids => ids.Distinct().Order().ToImmutableArray());
    private static readonly Gen<ImmutableArray<PeerId>> Peers = Peer.Array[0, DisseminationWire.PeersMax].Select(peers => peers.ToImmutableArray());
    private static readonly Gen<TimeSpan> Time = Gen.Int[0, 86_400_000].Select(milliseconds => TimeSpan.FromMilliseconds(milliseconds));

    private static readonly Gen<DisseminationMessage> Messages = Gen.OneOf(
        Gen.Const<DisseminationMessage>(DisseminationMessage.Join.Instance),
        Gen.Const<DisseminationMessage>(DisseminationMessage.Prune.Instance),
        Gen.Select(Peer, Gen.Int[0, DisseminationWire.TtlMax], DisseminationMessage (joining, ttl) => new DisseminationMessage.ForwardJoin(joining, ttl)),
        Gen.Bool.Select(DisseminationMessage (isHigh) => new DisseminationMessage.Neighbor(isHigh)),
        Gen.Bool.Select(DisseminationMessage (isAccepted) => new DisseminationMessage.NeighborAnswer(isAccepted)),
        Gen.Const<DisseminationMessage>(DisseminationMessage.Disconnect.Instance),
        Gen.Select(Peer, Gen.Int[0, DisseminationWire.TtlMax], Peers, DisseminationMessage (origin, ttl, peers) => new DisseminationMessage.Shuffle(origin, ttl, peers)),
        Peers.Select(DisseminationMessage (peers) => new DisseminationMessage.ShuffleReply(peers)),
        Gen.Const<DisseminationMessage>(DisseminationMessage.Keepalive.Instance),
        Gen.Select(Id, Time, Gen.Bool, Gen.Byte.Array[0, 100], DisseminationMessage (id, age, isFromDigest, payload) =>
            new DisseminationMessage.Gossip(id, age, isFromDigest, payload)),
        Ids.Select(DisseminationMessage (ids) => new DisseminationMessage.IHave(ids)),
        Ids.Select(DisseminationMessage (ids) => new DisseminationMessage.Graft(ids)),
        Gen.Select(Ids, Time, Gen.Bool, DisseminationMessage (ids, horizon, wantsAnswer) => new DisseminationMessage.Digest(ids, horizon, wantsAnswer)));

    public static TheoryData<DisseminationMessage, string> Golden => new()
    {
        { DisseminationMessage.Join.Instance, "01016101026232AC0201" },
        { new DisseminationMessage.ForwardJoin(new PeerId(NodeName.Of("c"), 7), 6), "01016101026232AC020201630706" },
        { new DisseminationMessage.Neighbor(IsHigh: true), "01016101026232AC020301" },
        { new DisseminationMessage.NeighborAnswer(IsAccepted: false), "01016101026232AC020400" },
        { DisseminationMessage.Disconnect.Instance, "01016101026232AC0205" },
        { new DisseminationMessage.Shuffle(A, 4, [B]), "01016101026232AC02060161010401026232AC02" },
        { new DisseminationMessage.ShuffleReply([]), "01016101026232AC020700" },
        { DisseminationMessage.Keepalive.Instance, "01016101026232AC0208" },
        {
            new DisseminationMessage.Gossip(new MessageId(B, 5), TimeSpan.FromMilliseconds(200), IsFromDigest: true, "hi"u8.ToArray()),
            "01016101026232AC0209026232AC0205C80101026869"
        },
        { new DisseminationMessage.IHave([new(A, 2)]), "01016101026232AC020A" + "010161010102" },
        { new DisseminationMessage.Graft([new(A, 1), new(A, 4), new(B, 2)]), "01016101026232AC020B" + "02" + "016101020104" + "026232AC020102" },
        { DisseminationMessage.Prune.Instance, "01016101026232AC020C" },
        {
            new DisseminationMessage.Digest([new(A, 7)], TimeSpan.FromSeconds(1), WantsAnswer: true),
            "01016101026232AC020D" + "010161010107" + "E807" + "01"
        },
    };

    [Theory]
    [MemberData(nameof(Golden), DisableDiscoveryEnumeration = true)]
    public void The_bytes_of_a_message_do_not_change(DisseminationMessage message, string expected)
    {
        Assert.Equal(expected, Convert.ToHexString(Bytes(message)));
        Assert.Equal(Plain(message), Plain(Read(Convert.FromHexString(expected))));
    }

    [Fact]
    public void A_message_is_the_same_after_it_is_written_and_read() =>
        Messages.Sample(message =>
        {
            var read = Read(Bytes(message));

            Assert.Equal(Plain(message), Plain(read));
            Assert.Equal(Bytes(message), Bytes(read));
        });

    [Fact]
    public void A_truncated_or_extended_message_is_refused() =>
        Gen.Select(Messages, Gen.Double.Unit).Sample((message, share) =>
        {
            var bytes = Bytes(message);

            Assert.False(DisseminationWire.TryRead(bytes.AsSpan(0, (int)(share * bytes.Length)), out _, out _));
            Assert.False(DisseminationWire.TryRead([.. bytes, 0], out _, out _));
        });

    [Fact]
    public void Hostile_bytes_are_refused_without_an_exception() => Gen.Byte.Array[0, 200].Sample(Survive, iter: LongTests.Cases(10_000));

    [Fact]
    public void Hostile_bytes_after_a_valid_start_are_refused_without_an_exception() =>
        Gen.Select(Gen.Byte[1, 13], Gen.Byte.Array[0, 200])
            .Sample((kind, bytes) => Survive([1, 1, 0x61, 1, 1, 0x62, 1, kind, .. bytes]), iter: LongTests.Cases(20_000));

    [Fact]
    public void A_changed_message_is_refused_or_is_another_valid_message() =>
        Gen.Select(Messages, Gen.Int[0, 100_000], Gen.Byte).Sample(
            (message, position, value) =>
            {
                var bytes = Bytes(message);
                bytes[position % bytes.Length] = value;
                Survive(bytes);
            },
            iter: LongTests.Cases(10_000));

    [Theory]
    [InlineData("", "one more byte")]
    [InlineData("02", "a dissemination message of version 1")]
    [InlineData(Head + "0E", "the kind of a dissemination message")]
    [InlineData("010161010021", "a peer: a node name and an epoch")]
    [InlineData(Head + "02016301" + "21", "at most 32 hops left")]
    [InlineData(Head + "0302", "a flag, 0 or 1")]
    [InlineData(Head + "09016101000000" + "00", "the number of a message, at least 1")]
    [InlineData(Head + "0B01016101020101", "numbers in ascending order")]
    [InlineData(Head + "0B0201620101010161010101", "origins in ascending order")]
    [InlineData(Head + "0D000002", "a flag, 0 or 1")]
    public void A_malformed_message_says_what_was_expected(string hex, string expected)
    {
        Assert.False(DisseminationWire.TryRead(Convert.FromHexString(hex), out var envelope, out var error));
        Assert.Null(envelope);
        Assert.Equal(expected, error.Expected);
    }

    [Fact]
    public void Sizes_above_the_limits_are_refused()
    {
        var many = Enumerable.Range(1, DisseminationWire.IdsMax + 1).Select(number => new MessageId(A, (ulong)number)).ToImmutableArray();
        DisseminationMessage[] tooMuch =
        [
            new DisseminationMessage.Gossip(new MessageId(A, 1), TimeSpan.Zero, IsFromDigest: false, new byte[DisseminationWire.PayloadBytesMax + 1]),
            new DisseminationMessage.Gossip(new MessageId(A, 0), TimeSpan.Zero, IsFromDigest: false, default),
            new DisseminationMessage.Graft(many),
            new DisseminationMessage.Digest(many, TimeSpan.Zero, false),
            new DisseminationMessage.IHave(many),
            new DisseminationMessage.ShuffleReply([.. Enumerable.Repeat(A, DisseminationWire.PeersMax + 1)]),
            new DisseminationMessage.ForwardJoin(A, DisseminationWire.TtlMax + 1),
        ];

        Assert.All(tooMuch, message => Assert.False(DisseminationWire.TryRead(Bytes(message), out _, out _)));
    }

    private static void Survive(byte[] bytes)
    {
        if (DisseminationWire.TryRead(bytes, out var envelope, out var error))
        {
            var writer = new WireWriter();
            DisseminationWire.Write(writer, envelope);
            Assert.Equal(bytes, writer.ToArray());
        }
        else
        {
            Assert.NotNull(error.Expected);
        }
    }

    private static byte[] Bytes(DisseminationMessage message)
    {
        var writer = new WireWriter();
        DisseminationWire.Write(writer, new DisseminationEnvelope(A, B, message));
        return writer.ToArray();
    }

    private static DisseminationMessage Read(byte[] bytes)
    {
        Assert.True(DisseminationWire.TryRead(bytes, out var envelope, out var error), error.ToString());
        Assert.Equal((A, B), (envelope.From, envelope.To));
        return envelope.Message;
    }

    // Records compare their collections by reference.
    private static string Plain(DisseminationMessage message) => message switch
    {
        DisseminationMessage.Shuffle shuffle => $"{shuffle.Origin} {shuffle.Ttl} {string.Join(',', shuffle.Peers)}",
        DisseminationMessage.ShuffleReply reply => string.Join(',', reply.Peers),
        DisseminationMessage.Gossip gossip => $"{gossip with { Payload = default }} {Convert.ToHexString(gossip.Payload.Span)}",
        DisseminationMessage.IHave announced => string.Join(',', announced.Messages),
        DisseminationMessage.Graft graft => string.Join(',', graft.Lacking),
        DisseminationMessage.Digest digest => $"{digest with { Seen = default }} {string.Join(',', digest.Seen)}",
        _ => message.ToString(),
    };
}
