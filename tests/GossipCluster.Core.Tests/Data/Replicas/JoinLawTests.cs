using CsCheck;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class JoinLawTests
{
    // Writes to limits need rights, so only the simulator runs them.
    private static readonly DataType[] Types = [.. Enum.GetValues<DataType>().Except([DataType.Limit])];

    private static readonly Gen<(int Replica, int Type, Operation Operation, bool Sync)[]> Writes = Gen.Int[0, Types.Length - 1].SelectMany(type => Gen.Select(
        Gen.Int[0, 2],
        Gen.Const(type),
        Gen.Frequency((9, Histories.OperationsOf(Types[type])), (1, Gen.Const((Operation)Operation.Delete.Instance))),
        Gen.Frequency((1, Gen.Const(true)), (4, Gen.Const(false))))).Array[1, 40];

    /// <summary>How the state of one replica is sent to another.</summary>
    public enum Route
    {
        Deltas,
        KeyStates,
        Transfer,
    }

    [Theory(DisplayName = "A join is commutative, associative and idempotent, however the state is sent")]
    [InlineData(Route.Deltas)]
    [InlineData(Route.KeyStates)]
    [InlineData(Route.Transfer)]
    public void Join_obeys_the_laws(Route route) => Property.ForAll(
        Writes,
        writes =>
        {
            var (a, b, c) = Run(writes);

            var abc = Joined(route, a, b, c);

            TestReplicas.AssertSame(abc, Joined(route, c, a, b));
            TestReplicas.AssertSame(abc, Joined(route, b, b, a, c, a, b, c, c));
            TestReplicas.AssertSame(abc, Joined(route, Joined(route, b, c), a));
            TestReplicas.AssertSame(abc, Joined(route, a, Joined(route, c, b)));
            TestReplicas.AssertAuditIsTrue(abc);
        },
        times: 150);

    [Fact(DisplayName = "Deltas, key states and a full transfer give the same state")]
    public void All_routes_lead_to_the_same_state() => Property.ForAll(
        Writes,
        writes =>
        {
            var (a, b, c) = Run(writes);

            var byDeltas = Joined(Route.Deltas, a, b, c);

            TestReplicas.AssertSame(byDeltas, Joined(Route.KeyStates, a, b, c));
            TestReplicas.AssertSame(byDeltas, Joined(Route.Transfer, a, b, c));
        },
        times: 200);

    [Fact(DisplayName = "A reader that joins the states of a key in any order reads the same value as a replica that joined them")]
    public void A_reader_reads_the_join() => Property.ForAll(
        Writes,
        writes =>
        {
            var (a, b, c) = Run(writes);
            var joined = Joined(Route.Deltas, a, b, c);

            foreach (var order in (Replica[][])[[a, b, c], [c, b, a], [b, a, b, c, b]])
            {
                foreach (var key in Types.Select(type => NameOf(type)))
                {
                    var reader = new KeyReader();
                    foreach (var replica in order) Assert.True(reader.TryJoin(replica.StateOf(key), out _));

                    Assert.Equal(joined.Value(key), Show.Of(reader.Value));
                    Assert.Equal(joined.LiveDots(key), reader.LiveDots);
                    Assert.Equal(joined.Clock, reader.Clock);
                    Assert.Equal(joined.DigestOf(key), reader.Digest);
                    Assert.All(order, replica => Assert.True(reader.Covers(replica.Clock)));
                    Assert.Equal(a.LiveDots(key).Equals(joined.LiveDots(key)), a.DigestOf(key) == reader.Digest);
                }
            }
        },
        times: 150);

    private static Key NameOf(DataType type) => Key.Of("type", "bucket", type.ToString());

    /// <summary>Three replicas that wrote independently and synced from time to time.</summary>
    private static (Replica, Replica, Replica) Run((int Replica, int Type, Operation Operation, bool Sync)[] writes)
    {
        Replica[] replicas = [TestReplicas.New(0), TestReplicas.New(1), TestReplicas.New(2)];
        foreach (var (index, type, operation, sync) in writes)
        {
            // Refused operations (not present, overflow) do not change the state.
            replicas[index].Stage(Types[type], NameOf(Types[type]), operation, TestReplicas.Now);
            replicas[index].CommitAll();
            if (sync) TestReplicas.Sync(replicas[(index + 1) % 3], replicas[index]);
        }

        return (replicas[0], replicas[1], replicas[2]);
    }

    private static Replica Joined(Route route, params Replica[] sources)
    {
        // With a log of one byte, everything is sent as key states.
        var joined = TestReplicas.New(9, route == Route.KeyStates ? new ReplicaOptions { LogDeltaBytesMax = 1 } : null);
        foreach (var source in sources)
        {
            switch (route)
            {
                case Route.Deltas:
                    TestReplicas.Sync(joined, source, bytesMax: 50);
                    break;
                case Route.KeyStates:
                    foreach (var key in Types.Select(NameOf))
                    {
                        if (source.RepairOf(key, joined.Clock) is { } repair) TestReplicas.Feed(joined, [repair]);
                    }

                    break;
                default:
                    TestReplicas.Feed(joined, TestReplicas.Everything(source, 1, bytesMax: 50));
                    break;
            }
        }

        return joined;
    }
}
