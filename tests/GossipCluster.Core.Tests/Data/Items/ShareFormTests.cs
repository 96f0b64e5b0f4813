using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Items;

/// <summary>The payloads of shares, folds and the notes of resets, as a replica writes them.</summary>
public sealed class ShareFormTests
{
    private static readonly Key Key = Key.Of("t", "b", "k");
    private static readonly Dictionary<string, Form> Forms = WriteForms();

    public static TheoryData<string> Names => [.. Forms.Keys];

    // These forms are on disk and on the wire. Add lines here, never replace them.
    [Theory(DisplayName = "The binary form of each payload does not change")]
    [InlineData("share", "03001000000000000000010a00000000")]
    [InlineData("share after a reset", "03001000000000000000050500010a00")]
    [InlineData("share of a score", "030010000000000000000180808080808080f87f00000000")]
    [InlineData(
        "merged share",
        "03001000000000000000020800000000030011000000000000000012000000000000000013000000000000000101610014000000000000010007")]
    [InlineData("subtotal", "0400000000000800000000000701300101610010000000000000010007")]
    [InlineData("note of a chain", "02001000000000000000010a00")]
    [InlineData("note of folds", "03010161001000000000000001000a")]
    public void Golden_bytes(string name, string hex) => Assert.Equal(hex, Show.Hex(Forms[name].Payload));

    [Theory(DisplayName = "A payload that is cut short or lengthened is refused")]
    [MemberData(nameof(Names))]
    public void Malformed_payloads_are_refused(string name)
    {
        var (type, node, payload) = Forms[name];

        var accepted = Enumerable.Range(2, payload.Length - 2)
            .Where(length => ItemLayout.Of(type).CanHave(node, payload.AsSpan(0, length)));

        // A merged share begins with an ordinary share.
        Assert.Equal(name == "merged share" ? [Forms["share"].Payload.Length] : [], accepted);
        Assert.True(ItemLayout.Of(type).CanHave(node, payload));
        Assert.False(ItemLayout.Of(type).CanHave(node, [.. payload, 0]));
        Assert.False(ItemLayout.Of(type).CanHave(node, [5, .. payload[1..]]));
    }

    [Fact]
    public void A_subtotal_belongs_only_to_the_value_of_a_counter()
    {
        var subtotal = Forms["subtotal"].Payload;

        Assert.False(ItemLayout.Of(DataType.SortedSet).CanHave(ItemPath.Element, subtotal));
        Assert.False(ItemLayout.Of(DataType.Counter).CanHave(ItemPath.Write, subtotal));
    }

    [Fact(DisplayName = "A damaged delta with shares, folds or notes is refused with a reason, or its key can be read and written")]
    public void Damaged_deltas_are_refused_or_usable()
    {
        var deltas = new List<byte[]>();
        WriteForms(deltas);

        Property.ForAll(
            Hostile.Mutations(deltas),
            bytes =>
            {
                var replica = TestReplicas.New(1);
                if (!replica.Stage(new Record(RecordKind.Delta, bytes), out var error))
                {
                    Assert.False(string.IsNullOrEmpty(error.Expected));
                    return;
                }

                replica.CommitAll();
                if (replica.Read(Key) is { } value) replica.Write(value.Type, Key, Operation.Delete.Instance);
                Assert.Null(replica.Read(Key));
            },
            times: 5_000);
    }

    private static Dictionary<string, Form> WriteForms(List<byte[]>? deltas = null)
    {
        var forms = new Dictionary<string, Form>();
        var replica = TestReplicas.New(0);
        Write(new Operation.Increment(5));
        Keep("share", ItemPath.Value, kind: 3);
        var delete = Operation.Delete.Instance.After(SeenShares.Of(replica.Read(Key)));
        var context = TestReplicas.Now with { Observed = replica.Clock };
        Write(new Operation.Increment(2));
        Write(delete, context);
        Keep("note of a chain", ItemPath.Removed, kind: 2);
        Write(new Operation.Increment(-10));
        Keep("share after a reset", ItemPath.Value, kind: 3);

        replica = TestReplicas.New(0);
        Write(new Operation.UpdateSortedSet([new ScoredMember("m"u8.ToArray(), 1.5)], []) { IsIncrement = true });
        Keep("share of a score", ItemPath.Element, kind: 3);

        replica = TestReplicas.New(0);
        for (var i = 0; i < Fold.SharesMin; i++)
        {
            Write(new Operation.Increment(1));
            replica.RestartAndCompact();
        }

        TestReplicas.Agree(replica);
        Write(new Operation.Increment(1));
        Keep("merged share", ItemPath.Value, kind: 3);

        replica = TestReplicas.New(0);
        for (var i = 1; i <= Fold.IncrementsMin; i++) Write(new Operation.Increment(3), TestReplicas.Now with { Id = new WriteId(i, 7) });
        TestReplicas.Agree(replica);
        replica.Settled.UpTo = Fold.IncrementsMin;
        Write(new Operation.Increment(1));
        Keep("subtotal", ItemPath.Value, kind: 4);
        Write(Operation.Delete.Instance);
        Keep("note of folds", ItemPath.Removed, kind: 3);
        return forms;

        void Write(Operation operation, WriteContext? context = null)
        {
            var result = replica.Stage(operation.Type ?? DataType.Counter, Key, operation, context ?? TestReplicas.Now);
            replica.CommitAll();
            deltas?.Add(result.Delta!.Bytes.ToArray());
        }

        void Keep(string name, byte node, byte kind) => forms[name] = FirstOf(replica, node, kind);
    }

    private static Form FirstOf(Replica replica, byte node, byte kind)
    {
        var tree = replica.Durable.TreeOf(Key);
        foreach (ref readonly var item in tree)
        {
            if (item.Path[1] == node && item.Payload[0] == kind) return new Form(tree.Type, node, item.Payload.ToArray());
        }

        throw new InvalidOperationException($"The key has no item of kind {kind} at node {node}.");
    }

    private sealed record Form(DataType Type, byte Node, byte[] Payload);
}
