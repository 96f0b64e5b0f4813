using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Documents.Tests.Data;

public sealed class DocumentIdentityTests
{
    private static readonly Key Job = Key.Of("shops", "north", "job").ToAtomic();

    private readonly Replica _replica = new(TestReplicas.Id(0), new ReplicaOptions());
    private WriteContext _context = new(DateTimeOffset.UnixEpoch.AddYears(50)) { IsAtomic = true };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_survives_all_writes_but_a_delete(bool isStored)
    {
        // Release 0.5 has stored no identity, as a plain bucket stores none.
        _context = _context with { IsAtomic = isStored };
        var identity = Write(Put("{'n':1}"));
        _context = _context with { IsAtomic = true, Now = _context.Now.AddDays(1) };
        Operation[] writes =
        [
            Edit("/n", Increment(1)), Put("{}"), Patch("{'a':1}"), new Operation.Replace(Put("{}")),
            new EditDocument(Whole("{'n':1}")), Edit("/n", Set("2")), TextRewrite.Edit,
        ];

        Assert.All(writes, write => Assert.Equal(identity, Write(write)));
        Assert.Null(Write(Operation.Delete.Instance));
        Assert.NotEqual(identity, Write(Put("{'n':1}")));
    }

    [Fact]
    public void Each_creation_gets_another_one_even_if_the_clock_stands_still()
    {
        HashSet<uint?> seen = [];
        for (var i = 0U; i < 20; i++)
        {
            var identity = Write(i % 2 == 0 ? Put("{}") : new EditDocument(Default("{}")));
            Write(Operation.Delete.Instance);

            Assert.True(seen.Add(identity));
            Assert.Equal(i % 2, identity % 2);
        }
    }

    [Fact]
    public void A_restore_brings_the_identity_of_its_backup_through_another_node()
    {
        Write(Put("{}"));
        var writer = new WireWriter();
        OperationWire.Write(writer, new Operation.Replace(Put("{}") with { Identity = 6 }));
        var reader = new WireReader(writer.Written);
        var restore = OperationWire.Read(ref reader)!;

        Assert.Equal(6U, Write(restore));
    }

    private uint? Write(Operation operation)
    {
        Assert.Null(_replica.Stage(DataType.Document, Job, operation, _context).Error);
        _replica.Commit(_replica.Seal());
        return DocumentIdentity.Of(_replica.Durable.TreeOf(Job), _replica.Table, now: 0);
    }
}
