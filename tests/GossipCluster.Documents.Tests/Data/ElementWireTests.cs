using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Documents.Tests.Data.DocumentCopies;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>The binary forms of edited texts. They are stored and sent between versions, so they must never change.</summary>
public sealed class ElementWireTests
{
    private const string Start = "{'l':[{'s':[1,2]},7,7]}";

    private const string EditBytes =
        "0b810402016c0b0201370205027b7d00040101730b010131000a03302e3501013000000201013700000100000000013801010137000100010139016f"
        + "09010161010131010102016c06ff000000003700";

    private const string DeltaBytes =
        "011d09646f63756d656e7473066f72646572736f726465722d31303030313701016100100000000000000316060b030b016c0013050010286ee37e01"
        + "6100100000000000000201160b030b016c02003c6568f12ece20863318f5f009e4d61600018bcfe5680100000000000101a09c015b382c395d120b03"
        + "0b016c030b09fd06eed105b82285fb012200018bcfe5680100000000000105a09c0110286ee37e016100100000000000000100160b030b016c030b09"
        + "fdf87a579aeb2e4425030b01730013050010286ee37e016100100000000000000100220b030b016c030b09fdf87a579aeb2e4425030b0173030b09fc"
        + "65cd25028f98f1580013050010286ee37e016100100000000000000100320b030b016c030b09fdf87a579aeb2e4425030b0173030b09fc65cd25028f"
        + "98f1580301010104018bcfe56801000000000001010a310b030b016c030b09fdf87a579aeb2e4425030b0173030b09fc65cd25028f98f15803010004"
        + "018bcfe568010000000000010100120b030b016c030b09ff06eed105b82285fa012900018bcfe5680100000000000105a09c0110286ee37e01610010"
        + "000000000000010001e0f1aeb30d00120b030b016c030b09fffc443b5ed67c74eb011800018bcfe5680100000000000101a09c0101e0f1aeb30d0206"
        + "0b030b016f012900018bcfe5680100000000000105a09c0110286ee37e0161001000000000000002017b2261223a317d170b0507018bcfe568010000"
        + "00000001c520e089da74a5be0d00018bcfe5680100000000000100";

    // The end of that delta, as release 0.6 wrote it, and as it is written today.
    private const string ReceiptBytes = "170b0507018bcfe56801000000000001c520e089da74a5be0d00018bcfe5680100000000000100";

    private const string ReceiptWithAttemptBytes =
        "240b0507018bcfe56801000000000001c520e089da74a5be6990949cbd3b7f8e00000001000d00018bcfe5680100000000000100";

    private static readonly DocumentStep.OnElements Elements =
        new([new(Selector("7#2"), Remove), new(Selector("{}"), Edit("/s/~=1", Increment(.5m, atLeast: 0)).Root)])
        {
            Placements = [Move("7", after: null), Insert("8", after: "7") with { Before = AnchorOf(null) }],
            Appended = Operation.Utf8("9"),
        };

    private static readonly EditDocument EveryStep =
        new(Enter(("l", Elements), ("o", Whole("{'a':1}")))) { IsLocal = true, Expect = [Present("/l/~=7")] };

    [Fact]
    public void An_edit_and_its_items_have_their_golden_bytes()
    {
        var writer = new WireWriter();
        OperationWire.Write(writer, EveryStep);
        var reader = new WireReader(writer.Written);
        var copies = Started();

        var delta = copies.Write(copies.A, OperationWire.Read(ref reader)!, copies.NewId());

        Assert.Equal("{'l':[7,8,{'s':[1.5,2]},9],'o':{'a':1}}", copies.Merged());
        Assert.Equal(EditBytes, Show.Hex(writer.ToArray()));
        Assert.Equal(DeltaBytes[..^ReceiptBytes.Length] + ReceiptWithAttemptBytes, Show.Hex(delta.Bytes));
    }

    [Fact]
    public void An_edit_for_the_first_primary_has_one_more_byte_and_needs_its_capability()
    {
        var writer = new WireWriter();
        OperationWire.Write(writer, EveryStep with { WantsFirstPrimary = true });
        var reader = new WireReader(writer.Written);

        var read = Assert.IsType<EditDocument>(OperationWire.Read(ref reader));

        Assert.Equal(EditBytes.Insert(2, "83"), Show.Hex(writer.ToArray()));
        Assert.Equal((true, true, Capability.FirstPrimary), (read.WantsFirstPrimary, read.IsLocal, read.Needs));
        Assert.Null(EveryStep.Needs);
    }

    [Fact]
    public void A_limit_and_a_receipt_travel_and_need_their_capability()
    {
        var limited = Adding(new DocumentStep.Increment(-2) { Limit = 0 });
        var withReceipt = Adding(new DocumentStep.Increment(1)) with { Receipt = new byte[] { 0xAB, 0xCD } };

        foreach (var edit in new[] { limited, withReceipt })
        {
            var reader = new WireReader(BytesOf(edit));
            var read = Assert.IsType<EditDocument>(OperationWire.Read(ref reader));
            Assert.Equal((Show.Hex(BytesOf(edit)), Capability.TypedEdits), (Show.Hex(BytesOf(read)), read.Needs));
        }

        Assert.Equal(BytesOf(Adding(new DocumentStep.Increment(-2))), BytesOf(((IEdit)limited).ForReceipt));
        IEdit repeat = limited with { Receipt = withReceipt.Receipt };
        Assert.Equal(BytesOf(((IEdit)withReceipt).ForReceipt), BytesOf(repeat.ForReceipt));

        static EditDocument Adding(DocumentStep increment) => new(new DocumentStep.Enter([new MemberStep("n"u8.ToArray(), increment)]));

        static byte[] BytesOf(Operation operation)
        {
            var writer = new WireWriter();
            OperationWire.Write(writer, operation);
            return writer.ToArray();
        }
    }

    [Fact]
    public void A_delta_whose_receipt_has_no_attempt_is_still_read()
    {
        var copies = Started();

        TestReplicas.Feed(copies.B, [new Record(RecordKind.Delta, Convert.FromHexString(DeltaBytes))]);

        Assert.Equal("{'l':[7,8,{'s':[1.5,2]},9],'o':{'a':1}}", TextAt(copies.B));
    }

    [Slow]
    [Fact]
    public void A_damaged_edit_is_refused_or_leaves_valid_JSON() =>
        Property.ForAll(Hostile.Mutations([Convert.FromHexString(EditBytes)]), times: 3_000, law: bytes =>
        {
            var reader = new WireReader(bytes);
            if (OperationWire.Read(ref reader) is not EditDocument edit) return;

            var copies = Started();
            copies.Try(copies.A, new Operation.Conditional(edit));
            copies.Merged();
            Assert.NotNull(NodeOf(copies.B.Read(Order)));
        });

    [Slow]
    [Fact]
    public void A_damaged_delta_is_refused_or_can_be_read_edited_and_swept() =>
        Property.ForAll(Hostile.Mutations([Convert.FromHexString(DeltaBytes)]), times: 3_000, law: bytes =>
        {
            var copies = Started();
            if (!copies.B.Stage(new Record(RecordKind.Delta, bytes), out _)) return;

            Sweep(copies.B);
            Assert.NotEmpty(TextAt(copies.B));
            copies.Try(copies.B, Edit("/l", Arrange(Insert("0", after: null))));
            copies.Try(copies.B, Operation.Delete.Instance);
            TestReplicas.AssertAuditIsTrue(copies.B);
        });

    private static DocumentCopies Started()
    {
        var copies = new DocumentCopies();
        copies.Start(Start);
        return copies;
    }
}
