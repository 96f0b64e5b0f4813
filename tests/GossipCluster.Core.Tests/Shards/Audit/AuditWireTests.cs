using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Wire;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Core.Tests.Shards.Audit;

public sealed class AuditWireTests
{
    private static readonly UInt128 Hash = new(0x0F0E_0D0C_0B0A_0908, 0x0706_0504_0302_0100);
    private static readonly Key Key = Key.Of("t", "b", "k");

    public static TheoryData<AuditProtocol.Message, string> Golden => new()
    {
        { new AuditProtocol.OpenView(Hash), "01000102030405060708090A0B0C0D0E0F" },
        { new AuditProtocol.GetHashes(2, [0, 1, 1_023]), "0202030001FF07" },
        { new AuditProtocol.GetKeys(7, default), "030700" },
        { new AuditProtocol.GetKeys(7, Key), "030705017401626B" },
        { new AuditProtocol.GetState(Key), "0405017401626B" },
        { new AuditProtocol.Repair(Hash, new byte[] { 1, 2, 3 }), "05000102030405060708090A0B0C0D0E0F03010203" },
        { new AuditProtocol.CloseView(), "06" },
        { new AuditProtocol.ViewOpened(), "07" },
        { new AuditProtocol.Hashes([Hash]), "0801000102030405060708090A0B0C0D0E0F" },
        { new AuditProtocol.Keys(true, [(Key, Hash)]), "09010105017401626B000102030405060708090A0B0C0D0E0F" },
        { new AuditProtocol.State(new byte[] { 9, 8 }), "0A020908" },
        { new AuditProtocol.Repaired(RepairResult.Changed), "0B02" },
        { new AuditProtocol.NotYet(), "0C" },
        { new AuditProtocol.Refused(), "0D" },
    };

    [Theory]
    [MemberData(nameof(Golden), DisableDiscoveryEnumeration = true)]
    public void The_bytes_of_a_message_do_not_change(AuditProtocol.Message body, string expected)
    {
        var message = body with { Session = 0x0123_4567_89AB_CDEF, Number = 300 };

        Assert.Equal("02EFCDAB8967452301AC02" + expected, Convert.ToHexString(Bytes(message)));
        var read = Read(Bytes(message));
        Assert.Equal((message.GetType(), message.Session, message.Number), (read.GetType(), read.Session, read.Number));
        Assert.Equal(Bytes(message), Bytes(read));
    }

    [Fact]
    public void A_truncated_or_too_long_message_is_refused() => Assert.All(Golden, row =>
    {
        var bytes = Bytes(row.Data.Item1);

        for (var length = 0; length < bytes.Length; length++) Assert.False(AuditWire.TryRead(bytes.AsSpan(0, length), out _, out _));
        Assert.False(AuditWire.TryRead([.. bytes, 0], out _, out var error));
        Assert.Equal(bytes.Length, error.Offset);
    });

    [Fact]
    public void Random_bytes_after_a_valid_start_cause_no_exception() =>
        Gen.Select(Gen.Byte[0, 14], Gen.Byte.Array[0, 200]).Sample(
            (kind, bytes) =>
            {
                AuditWire.TryRead([2, 0, 0, 0, 0, 0, 0, 0, 0, 0, kind, .. bytes], out _, out _);
            },
            iter: LongTests.Cases(10_000));

    [Fact]
    public void Messages_beyond_the_limits_are_refused()
    {
        AuditProtocol.Message[] tooMuch =
        [
            new AuditProtocol.GetHashes(2, [.. Enumerable.Repeat(0, 1_025)]),
            new AuditProtocol.GetHashes(1, [32]),
            new AuditProtocol.GetHashes(3, [0]),
            new AuditProtocol.GetKeys(MerkleTree.LeafCount, default),
            new AuditProtocol.GetState(default),
            new AuditProtocol.Hashes([.. Enumerable.Repeat(Hash, 1_025)]),
            new AuditProtocol.Keys(true, [.. Enumerable.Repeat((Key, Hash), 1_025)]),
            new AuditProtocol.Repaired((RepairResult)99),
        ];

        Assert.All(tooMuch, message => Assert.False(AuditWire.TryRead(Bytes(message), out _, out _)));
    }

    internal static byte[] Bytes(AuditProtocol.Message message)
    {
        var writer = new WireWriter();
        AuditWire.Write(writer, message);
        return writer.ToArray();
    }

    internal static AuditProtocol.Message Read(byte[] bytes)
    {
        Assert.True(AuditWire.TryRead(bytes, out var message, out var error), error.ToString());
        return message;
    }
}
