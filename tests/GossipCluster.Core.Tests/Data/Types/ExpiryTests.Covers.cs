using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests.Data.Types;

public abstract partial class ExpiryTests
{
    /// <summary>All scenarios in a bucket type without a time to live, and those of its covers (see <c>Covers</c>).</summary>
    public sealed class InTypeWithoutTime() : ExpiryTests(null)
    {
        [Theory]
        [MemberData(nameof(Names))]
        public void A_key_that_was_written_without_a_time_expires_as_a_whole(string name)
        {
            var (type, first, _, second, _, _) = Writes[name];
            Write(_a, type, first);
            SyncBoth();
            Write(_b, type, second, Minute);
            SyncBoth();
            Assert.Equal(_now + Minute, ExpiresAt(_a));

            _now += Minute;

            Assert.Equal(("nothing", "nothing"), (Text(_a), Text(_b)));
        }

        [Theory]
        [MemberData(nameof(Names))]
        public void A_key_without_an_end_stores_no_times(string name)
        {
            var (type, first, _, second, _, _) = Writes[name];
            Write(_a, type, first);
            Write(_a, type, second, TimeToLive.Never);

            Assert.False(_a.Durable.Keys[Datum].CanExpire);
            Assert.Null(KeyNotes.Of(_a.Durable.Keys[Datum], _a.Table, _a.Now()));
        }

        [Theory]
        [MemberData(nameof(Names))]
        public void Two_nodes_that_create_a_key_with_and_without_a_time_lose_nothing(string name)
        {
            var (type, first, _, second, secondValue, both) = Writes[name];
            Write(_a, type, first, Minute);
            _now += TimeSpan.FromSeconds(1);
            Write(_b, type, second);
            SyncBoth();
            Assert.Equal(name == "flag" ? "true" : both, Text(_a).Split('|')[0]);

            _now += Minute;
            Reclaim();

            Assert.Equal((secondValue, secondValue), (Text(_a), Text(_b)));
            Assert.False(_a.Durable.Keys[Datum].CanExpire);
        }

        [Theory]
        [InlineData(1)]
        [InlineData(2000)]
        public void The_next_write_gives_the_time_to_what_another_node_wrote_without_it(int size)
        {
            Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
            Write(_b, DataType.Set, Operation.AddToSet([.. Enumerable.Range(0, size).Select(i => $"y{i}")]));
            SyncBoth();
            Write(_a, DataType.Set, Operation.AddToSet("z"));

            _now += Minute;

            Assert.Equal("nothing", Text(_a));
        }

        [Fact]
        public void A_large_key_that_begins_again_does_not_get_its_old_elements_back()
        {
            Write(_a, DataType.Set, Operation.AddToSet([.. Enumerable.Range(0, 2000).Select(i => $"x{i}")]), Minute);
            _now += Minute;

            Write(_a, DataType.Set, Operation.AddToSet("y"), Minute);
            Write(_a, DataType.Set, Operation.AddToSet("z"));

            Assert.Equal("{y z}", Text(_a));
        }

        [Fact]
        public void A_key_expires_after_its_dots_were_renamed()
        {
            Write(_a, DataType.Counter, new Operation.Increment(3), Minute);
            _a.OwnRecords.StageIdentity(new ReplicaId(_a.Self.Node, 0xABC));
            _a.CommitAll();
            Assert.True(_a.Stage(_a.Compactions.OfRetiredIds()!.Value, out _));
            _a.CommitAll();
            SyncBoth();

            _now += Minute;

            Assert.Equal(("nothing", "nothing"), (Text(_a), Text(_b)));
        }

        [Fact]
        public void A_snapshot_expires_although_its_dots_were_renamed_after_it_was_taken()
        {
            Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
            var snapshot = _a.SnapshotOf(Datum);
            _a.OwnRecords.StageIdentity(new ReplicaId(_a.Self.Node, 0xABC));
            _a.CommitAll();
            Assert.True(_a.Stage(_a.Compactions.OfRetiredIds()!.Value, out _));
            _a.CommitAll();

            _now += Minute;

            Assert.Null(snapshot.Value);
        }

        [Fact]
        public void What_a_cover_names_is_freed_although_its_record_is_gone_and_the_key_stays()
        {
            Write(_a, DataType.Set, Operation.AddToSet("x"), 30 * Minute);
            SyncBoth();
            Write(_a, DataType.Set, Operation.Touch.Instance, Minute);
            _now += 2 * Minute;
            Write(_b, DataType.Set, Operation.AddToSet("y"));
            var third = new Replica(TestReplicas.Id(2));
            Write(third, DataType.Set, Operation.AddToSet("z"));
            TestReplicas.Sync(_a, third);
            SyncBoth();
            Reclaim();
            Reclaim();

            _now += 30 * Minute;
            Reclaim();

            Assert.Equal("{z}", Text(_a));
            Assert.False(_a.Durable.Keys[Datum].CanExpire);
        }

        [Fact]
        public void A_busy_counter_that_expires_stays_small()
        {
            for (var i = 0; i < 1000; i++)
            {
                Write(i % 2 == 0 ? _a : _b, DataType.Counter, new Operation.Increment(1), i == 0 ? Minute : null);
                SyncBoth();
            }

            Assert.Equal("1000", Text(_a));
            Assert.InRange(_a.Durable.Keys[Datum].ByteCount, 1, 150);
        }

        [Fact]
        public void A_backup_has_the_end_of_a_key_but_not_an_end_that_its_value_has_outlived()
        {
            Write(_a, DataType.Set, Operation.AddToSet("x"), Minute);
            Write(_b, DataType.Set, Operation.AddToSet("y"));
            Assert.Equal(("{x}", _now + Minute), BackupOf(_a));
            Assert.Equal(("{y}", null), BackupOf(_b));

            SyncBoth();
            _now += Minute;

            Assert.Equal(("{y}", null), BackupOf(_a));
        }

        [Fact]
        public void A_retry_after_the_key_was_freed_has_no_effect()
        {
            var id = new WriteId(_now.ToUnixTimeMilliseconds(), 7);
            Write(_a, DataType.Set, Operation.AddToSet("x"), Minute, id);
            _now += Minute;
            Reclaim();

            Write(_b, DataType.Set, Operation.AddToSet("x"), Minute, id);

            Assert.Equal("nothing", Text(_b));
        }

        private static (string Value, DateTimeOffset? End) BackupOf(Replica replica)
        {
            var frozen = replica.Snapshots.FreezeVisible(1, new HashSet<int> { MerkleTree.LeafOf(Datum.Hash) }, Slicer.Unlimited)
                .GetResult();
            var (_, value, end) = ExportedValue.AllIn(frozen.Chunk(0, int.MaxValue, out _)).Single();
            return (WriteIdTests.Text(value), end);
        }

        private void Reclaim()
        {
            _a.Settled.PassedUpTo = _now.ToUnixTimeMilliseconds();
            DeleteExpired(_a);
            _a.CommitAll();
            SyncBoth();
        }
    }
}
