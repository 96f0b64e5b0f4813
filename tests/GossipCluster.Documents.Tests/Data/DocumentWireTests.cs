using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>The binary forms of documents. They are stored and sent between versions, so they must never change.</summary>
public sealed class DocumentWireTests
{
    private const string EditBytes =
        "0b040401610201016201013101630301016405016c07010131016e080101350106010100010101610131";

    private static readonly string[] DeltaBytes =
    [
        "011d09646f63756d656e7473066f72646572736f726465722d3130303031370101610010000000000000010a060b030b0161011200018bcfe5680000"
        + "000000000101a09c01310a0b030b0163030b0164011200018bcfe5680000000000000101a09c0132060b030b0163011200018bcfe568000000000000"
        + "0103a09c0101020b011200018bcfe5680000000000000103a09c0103170b0507018bcfe568000000000000010e93d6455a7532fe0d00018bcfe56800"
        + "00000000000100",
        "011d09646f63756d656e7473066f72646572736f726465722d31303030313701016100100000000000000613130b0504018bcfe56800000000000001"
        + "030b01610d00018bcfe568000000000000010a0b030b0161030b0162010a01c0b8f6929edab23c31060b030b0161011b07c0b8f6929edab23c011097"
        + "17513d016100100000000000000403170b0504018bcfe56800000000000001030b0163030b01640d00018bcfe568000000000000010b0b05030b0163"
        + "030b0164010d00018bcfe56800000000000001060b030b016c00130500109717513d016100100000000000000403160b030b016c02003c6568f12ece"
        + "207e22e688c546b9650c01c0b8f6929edab23c5b315d060b030b016e011b05bfb8f6929edab23c109717513d01610010000000000000040335090b03"
        + "0b016e0301000110030010000000000000000601000500000201050b030b0161010001000001090b030b0163030b01640100010100",
    ];

    private static readonly EditDocument EveryStep = Edit("", Enter(
        ("a", Set("{'b':1}")), ("c", Patch("{'d':null}").Root), ("l", Append("1")), ("n", Default("5", Increment(-1, atLeast: 0)))));

    [Fact]
    public void An_edit_has_its_golden_bytes()
    {
        var reader = new WireReader(Convert.FromHexString(EditBytes));

        Assert.Equal(EditBytes, HexOf(EveryStep with { Expect = [Expecting("/a", "1")] }));
        Assert.Equal(EditBytes, HexOf(OperationWire.Read(ref reader)!));
    }

    [Fact]
    public void Items_and_tags_have_their_golden_bytes()
    {
        var copies = new DocumentCopies();
        Delta[] deltas =
        [
            copies.Write(copies.A, Put("{'a':1,'c':{'d':2}}"), copies.NewId()),
            copies.Write(copies.A, new Operation.Conditional(EveryStep)),
        ];

        Assert.Equal(DeltaBytes, deltas.Select(delta => Show.Hex(delta.Bytes)), StringComparer.Ordinal);
        Assert.Equal("{'a':{'b':1},'c':{},'l':[1],'n':4}", copies.Merged());
        Assert.Equal(417115899692511334UL, ValueTag.Of(copies.A.Read(Order)!));
    }

    [Fact]
    public void A_damaged_edit_is_refused_or_leaves_valid_JSON() =>
        Property.ForAll(Hostile.Mutations([Convert.FromHexString(EditBytes)]), times: 2_000, law: bytes =>
        {
            var reader = new WireReader(bytes);
            if (OperationWire.Read(ref reader) is not EditDocument edit) return;
            var copies = new DocumentCopies();
            copies.Start("{'a':1}");

            copies.Try(copies.A, new Operation.Conditional(edit));

            copies.Merged();
            Assert.NotNull(NodeOf(copies.B.Read(Order)));
        });

    [Fact]
    public void A_damaged_delta_is_refused_or_can_be_read_and_swept() =>
        Property.ForAll(Hostile.Mutations([Convert.FromHexString(DeltaBytes[1])]), times: 3_000, law: bytes =>
        {
            var copies = new DocumentCopies();
            TestReplicas.Feed(copies.B, [new Record(RecordKind.Delta, Convert.FromHexString(DeltaBytes[0]))]);
            if (!copies.B.Stage(new Record(RecordKind.Delta, bytes), out _)) return;

            Sweep(copies.B);
            Assert.NotEmpty(TextAt(copies.B));
            copies.Try(copies.B, Operation.Delete.Instance);
            TestReplicas.AssertAuditIsTrue(copies.B);
        });

    [Fact]
    public void Endless_nesting_is_refused()
    {
        byte[] defaults = [(byte)DataType.Document, .. Enumerable.Repeat((byte)8, 100_000)];
        var reader = new WireReader(defaults);

        Assert.Null(OperationWire.Read(ref reader));
    }

    private static string HexOf(Operation operation)
    {
        var writer = new WireWriter();
        OperationWire.Write(writer, operation);
        return Show.Hex(writer.ToArray());
    }
}
