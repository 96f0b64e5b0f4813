using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class ScanTests
{
    private static readonly Key Tags = Key.Of("sets", "b", "tags");
    private static readonly WriteContext Now = new(DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(1)]
    [InlineData(5_000)]
    public void A_scan_gives_the_digest_and_the_value_of_its_start_although_the_key_changes(int stepBytes)
    {
        var (replica, other) = (TestReplicas.New(0), TestReplicas.New(1));
        replica.Stage(DataType.Set, Tags, Operation.AddToSet([.. Enumerable.Range(0, 3_000).Select(number => $"{number}")]), Now);

        // A note hides an element that arrives after its remove.
        var late = other.Stage(DataType.Set, Tags, Operation.AddToSet("hidden"), Now).Delta!;
        other.Commit(other.Seal());
        Assert.Null(replica.Stage(DataType.Set, Tags, Operation.RemoveFromSet("hidden"), Now with { Observed = other.Clock, AcceptsUnseen = true }).Error);
        replica.Stage(late.ToRecord(), out _);
        replica.Commit(replica.Seal());
        var (start, steps) = (replica.SnapshotOf(Tags), 0);

        var scanned = start.Scan(stepBytes, withValue: true).Single(step =>
        {
            replica.Stage(DataType.Set, Tags, Operation.RemoveFromSet($"{steps++}"), Now);
            replica.Commit(replica.Seal());
            return step is not null;
        })!.Value;

        Assert.InRange(steps, 3, 3_000);
        Assert.Equal(start.Digest, scanned.Digest);
        Assert.Equal(((DataValue.Elements)start.Value!).Texts, ((DataValue.Elements)scanned.Value!).Texts);
    }
}
