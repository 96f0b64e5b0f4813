using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests.Slicing;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class ScanTests
{
    private static readonly Key Tags = Key.Of("sets", "b", "tags");
    private static readonly WriteContext Now = new(DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(1)]
    [InlineData(5_000)]
    public void A_scan_gives_the_digest_and_the_value_of_its_start_although_the_key_changes(int sliceBytes)
    {
        var (replica, other) = (TestReplicas.New(0, new ReplicaOptions { SliceBytes = sliceBytes }), TestReplicas.New(1));
        replica.Stage(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, 3_000).Select(number => $"{number}")]), Now);

        // A note hides an element that arrives after its remove.
        var late = other.Stage(DataType.Set, Tags, Operation.AddToSet("hidden"), Now).Delta!;
        other.Commit(other.Seal());
        Assert.Null(replica.Stage(DataType.Set, Tags, Operation.RemoveFromSet("hidden"), Now with { Observed = other.Clock, AcceptsUnseen = true }).Error);
        replica.Stage(late.ToRecord(), out _);
        replica.Commit(replica.Seal());
        var (start, steps) = (replica.SnapshotOf(Tags), 0);

        var slicer = new Slicer(replica.Options.SliceBytes);
        var scan = start.PrepareScan(withValue: true)(slicer);
        slicer.Run(() => replica.Write(DataType.Set, Tags, Operation.RemoveFromSet($"{steps++}")));

        var scanned = scan.GetResult();
        Assert.InRange(steps, 3, 3_000);
        Assert.Equal(start.Digest, scanned.Digest);
        Assert.Equal(((DataValue.Elements)start.Value!).Texts, ((DataValue.Elements)scanned.Value!).Texts);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5_000)]
    public void Different_copies_of_a_large_key_are_encoded_and_joined_in_slices(int sliceBytes)
    {
        var (a, b) = (TestReplicas.New(0), TestReplicas.New(1));
        a.Write(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, 3_000).Select(number => $"{number}")]));
        TestReplicas.Feed(b, TestReplicas.Everything(a, 1));
        a.Write(DataType.Set, Tags, Operation.RemoveFromSet("7", "2000"));
        b.Write(DataType.Set, Tags, Operation.RemoveFromSet("8", "2999"));
        b.Write(DataType.Set, Tags, Operation.AddToSet("2000", "new"));
        var (reader, slicer, pauses) = (new KeyReader(), new Slicer(sliceBytes), new List<int>());

        foreach (var replica in (Replica[])[a, b])
        {
            var state = replica.SnapshotOf(Tags).Encode(slicer);
            pauses.Add(slicer.Run());
            Assert.Equal(replica.StateOf(Tags).Bytes.ToArray(), state.GetResult().Bytes.ToArray());
            _ = reader.Join(state.GetResult(), DotSet.Empty, slicer);
            pauses.Add(slicer.Run());
        }

        _ = reader.Scan(slicer);
        pauses.Add(slicer.Run());

        TestReplicas.Feed(a, TestReplicas.Everything(b, 2));
        Assert.All(pauses, count => Assert.InRange(count, 3, 10_000));
        Assert.Equal(a.DigestOf(Tags), reader.Digest);
        Assert.Equal(((DataValue.Elements)a.Read(Tags)!).Texts, ((DataValue.Elements)reader.Value!).Texts);
    }

    [Fact]
    public void An_audit_reads_a_large_key_in_steps_and_sees_the_state_of_its_start()
    {
        var replica = TestReplicas.New(0, new ReplicaOptions { SliceBytes = 1_000 });
        replica.Write(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, 3_000).Select(number => $"{number}")]));
        var (view, root, steps) = (replica.Views.Open()!, replica.HashTree.Root, 0);

        for (; !view.IsWalked; view.Walk(100)) replica.Write(DataType.Set, Tags, Operation.RemoveFromSet($"{steps++}"));

        Assert.InRange(steps, 10, 100);
        Assert.Equal((root, 1), (view.Tree.Root, view.KeysWalked));
    }

    [Fact]
    public void A_step_of_an_audit_reads_hundreds_of_long_elements()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, 3_000).Select(number => $"{number,500}")]));
        var view = replica.Views.Open()!;

        var steps = 0;
        for (; !view.IsWalked; steps++) view.Walk(4096);

        Assert.InRange(steps, 2, 4);
    }

    [Fact]
    public void A_state_that_ends_early_or_late_is_refused_and_changes_nothing()
    {
        var replica = TestReplicas.New(0);
        replica.Write(DataType.Set, Tags, Operation.AddToSet("a", "b", "c"));
        var bytes = replica.StateOf(Tags).Bytes.ToArray();

        foreach (var broken in Enumerable.Range(0, bytes.Length).Select(length => bytes[..length]).Append([.. bytes, 0]))
        {
            var (reader, slicer) = (new KeyReader(), new Slicer(1));
            _ = reader.Join(new(RecordKind.KeyStates, broken), DotSet.Empty, slicer);
            slicer.Run();
            Assert.NotNull(reader.Error);
            Assert.True(reader.Value is null && reader.Clock.IsEmpty);
        }
    }
}
