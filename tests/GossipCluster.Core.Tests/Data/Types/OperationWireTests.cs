using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Tests.Devices;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class OperationWireTests
{
    private static readonly Form<Operation> Form = new((ref reader) => OperationWire.Read(ref reader)!, OperationWire.Write);

    private static readonly SeenShares Seen = SeenShares.TryRead(Convert.FromHexString("010101001000000000000000010A00"))!;

    private static readonly ReadOnlyMemory<byte> Long = new byte[300];

    private static readonly Operation[] Operations =
    [
        new Operation.Increment(long.MinValue),
        new Operation.ChangeLimit(-3, Initial: 100),
        DocumentSteps.Patch("{'a':{'b':[1],'c':null}}"),
        Operation.AddToSet("a", string.Empty, "\0"),
        new Operation.UpdateSet(Operation.Utf8("x"), Operation.Utf8("y", "z")),
        new Operation.AddToGSet(Operation.Utf8("g")),
        new Operation.AddToHll(Operation.Utf8("h")) { Merge = new byte[] { 0, 3, 1 } },
        Operation.AssignText("value"),
        new Operation.SetFlag(true),
        new Operation.SetFlag(false),
        new Operation.UpdateMap(
            [
                new FieldUpdate(FieldName.Of(DataType.Map, "inner"), Operation.UpdateField(DataType.Counter, string.Empty, new Operation.Increment(1))),
                new FieldUpdate(FieldName.Of(DataType.Flag, "f"), new Operation.SetFlag(true)),
            ],
            [FieldName.Of(DataType.Register, "gone")]),
        new Operation.UpdateList(Operation.Utf8("first"), Operation.Utf8("a", "b")) { Remove = Operation.Utf8("c") },
        new Operation.UpdateSortedSet([new ScoredMember("m"u8.ToArray(), double.NegativeInfinity)], Operation.Utf8("n")) { IsIncrement = true },
        new RunCommands([Operation.Utf8("INCRBY", "2"), Operation.Utf8("GET")], OnlyReads: false, R: 2, Seed: 7),
        Operation.Delete.Instance,
        Operation.Delete.Instance.After(Seen),
        Operation.RemoveField(DataType.Counter, "n").After(Seen),
        Operation.Touch.Instance,
        new Operation.Conditional(Operation.AssignText("value")) { IfMatch = [7, ulong.MaxValue], IfNoneMatch = [] },
        new Operation.Conditional(Inner: null),
        new Operation.Replace(new Operation.ChangeLimit(-3, Initial: 100)),
        new Operation.Conditional(new Operation.Replace(Operation.AddToSet("a")) { ExpiresAt = DateTimeOffset.UnixEpoch.AddYears(130) }),
        new RunInBucket([Operation.Utf8("RENAME", "a", "b"), [Long, Long]], Seed: 7, IsTransaction: true)
        {
            Grows = true, Room = 900, WaitTime = TimeSpan.FromSeconds(1), Id = new RequestId(5, 6, IsRepeat: true),
        },
        new AtomicBatch(
            DataType.Counter,
            [
                new BatchStep(
                    "a", new Operation.Conditional(new Operation.Increment(1)) { IfMatch = [7] }, new TimeToLive(TimeToLive.Never), true),
                new BatchStep("b", new Operation.Conditional(Inner: null), TimeToLive: null, ReturnsValue: false),
            ]),
        new FindDuplicates("unique(/mail)", previous: default),
        .. DeviceSamples.Operations,
    ];

    [Fact]
    public void Every_operation_reads_back_as_it_was_written()
    {
        foreach (var operation in Operations)
        {
            var bytes = Bytes(operation);

            Assert.True(Form.TryRead(bytes, out var read, out var error), error.ToString());
            Assert.Equal(operation.GetType(), read.GetType());
            Assert.Equal(bytes, Bytes(read));
        }
    }

    [Fact]
    public void Conditions_cannot_be_nested() =>
        Assert.False(Form.TryRead(Bytes(new Operation.Conditional(new Operation.Conditional(Inner: null))), out _, out _));

    [Fact]
    public void Replacements_cannot_be_nested() =>
        Assert.False(Form.TryRead(Bytes(new Operation.Replace(new Operation.Replace(new Operation.Increment(1)))), out _, out _));

    [Fact]
    public void There_is_a_form_for_every_operation() =>
        Assert.Equal(
            typeof(Operation).Assembly.GetExportedTypes()
                .Concat(Catalog.Modules.SelectMany(module => module.GetType().Assembly.GetExportedTypes()))
                .Count(type => !type.IsAbstract && type.IsSubclassOf(typeof(Operation))),
            Operations.Select(operation => operation.GetType()).Distinct().Count());

    [Fact(DisplayName = "Truncated, changed or random bytes are refused with a reason or are a valid operation, and never throw")]
    public void Hostile_bytes_are_refused_or_taken() => Property.ForAll(
        Hostile.Mutations([.. Operations.Select(Bytes)]),
        bytes =>
        {
            if (!Form.TryRead(bytes, out _, out var error)) Assert.False(string.IsNullOrEmpty(error.Expected));
        },
        times: 20_000);

    [Fact]
    public void Endlessly_nested_maps_are_refused()
    {
        // Each level has one update of the map field "", which is a map again.
        byte[] bytes = [.. Enumerable.Repeat<byte[]>([7, 1, 7, 0], 100_000).SelectMany(level => level)];

        Assert.False(Form.TryRead(bytes, out _, out _));
    }

    [Fact]
    public void The_binary_form_does_not_change() =>
        Assert.Equal("070107027765010A01040166", Convert.ToHexString(Bytes(new Operation.UpdateMap(
            [new FieldUpdate(FieldName.Of(DataType.Map, "we"), new Operation.Increment(5))], [FieldName.Of(DataType.Register, "f")]))));

    [Fact]
    public void The_binary_form_with_seen_shares_does_not_change() =>
        Assert.Equal("FC0F010101001000000000000000010A0000", Convert.ToHexString(Bytes(Operation.Delete.Instance.After(Seen))));

    [Fact]
    public void Only_a_remove_carries_seen_shares() =>
        Assert.Equal(Bytes(new Operation.Increment(1)), Bytes(new Operation.Increment(1).After(Seen)));

    [Theory]
    [InlineData("FC0000")] // No shares.
    [InlineData("FC0301010100")] // A share is announced but missing.
    [InlineData("FC0F010101001000000000000000010A00")] // No operation.
    [InlineData("FC0F010101001000000000000000010A00FC0F010101001000000000000000010A0000")] // Shares twice.
    [InlineData("07010100FC0F010101001000000000000000010A000000")] // Shares inside a map.
    public void Malformed_seen_shares_are_refused(string hex) => Assert.False(Form.TryRead(Convert.FromHexString(hex), out _, out _));

    private static byte[] Bytes(Operation operation)
    {
        var writer = new WireWriter();
        OperationWire.Write(writer, operation);
        return writer.ToArray();
    }
}
