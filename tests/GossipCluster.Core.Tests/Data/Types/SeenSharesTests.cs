using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class SeenSharesTests
{
    private const int Fields = 300;

    private static readonly Key Key = Key.Of("t", "b", "k");

    private readonly Replica _replica = TestReplicas.New(0);

    [Fact]
    public void The_binary_form_does_not_change()
    {
        _replica.Write(DataType.Counter, Key, new Operation.Increment(5));

        Assert.Equal("010101001000000000000000010a00", Show.Hex(Read().Bytes));
    }

    [Fact]
    public void A_value_without_chains_has_no_seen_shares()
    {
        _replica.WriteOldForm(DataType.Map, Key, Operation.UpdateField(DataType.Counter, "n", new Operation.Increment(5)));

        Assert.Null(SeenShares.Of(_replica.Read(Key)));
        Assert.Null(SeenShares.Of(null));
    }

    [Fact]
    public void Of_too_many_counters_those_that_changed_last_are_kept()
    {
        for (var i = 0; i < Fields; i++) Increment(i);
        Increment(0);

        var seen = Read();

        var names = seen.Unpack().Shares.ConvertAll(share => Encoding.ASCII.GetString(share.Place[^5..^1]));
        var latest = Enumerable.Range(1, names.Count - 1).Select(i => NameOf(Fields - i)).Prepend(NameOf(0));
        Assert.InRange(seen.Bytes.Length, SeenShares.BytesMax - 32, SeenShares.BytesMax);
        Assert.Equal(latest, names);
        Assert.NotNull(SeenShares.TryRead(seen.Bytes.Span));
    }

    [Fact]
    public void The_last_change_of_a_writer_that_has_written_little_is_kept_too()
    {
        for (var i = 0; i < Fields; i++) Increment(i);
        var other = TestReplicas.New(1);
        other.Write(DataType.Map, Key, Operation.UpdateField(DataType.Counter, "busy", new Operation.Increment(1)));
        TestReplicas.Sync(_replica, other);

        Assert.Contains(Read().Unpack().Shares, share => Encoding.ASCII.GetString(share.Place[^5..^1]) == "busy");
    }

    [Theory]
    [InlineData(Fields - 1, null)]
    [InlineData(0, OperationProblem.ContextOutdated)]
    public void A_delete_is_refused_only_if_a_counter_that_did_not_fit_has_changed(int changed, OperationProblem? problem)
    {
        for (var i = 0; i < Fields; i++) Increment(i);
        var delete = Operation.Delete.Instance.After(Read());
        var context = TestReplicas.Now with { Observed = _replica.Clock };
        Increment(changed);
        var before = _replica.Value(Key);

        var result = _replica.Stage(DataType.Map, Key, delete, context);
        _replica.CommitAll();

        Assert.Equal(problem, result.Error?.Problem);
        Assert.Equal(problem is null ? $"{{{NameOf(changed)}_counter=1}}" : before, _replica.Value(Key));
    }

    [Fact]
    public void Bytes_that_are_cut_short_or_too_long_are_refused()
    {
        Increment(0);
        var bytes = Read().Bytes.ToArray();
        var copies = (SeenShares.BytesMax / bytes.Length) + 1;

        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Null(SeenShares.TryRead(bytes.AsSpan(0, length))));
        Assert.Null(SeenShares.TryRead([.. Enumerable.Repeat(bytes, copies).SelectMany(copy => copy)]));
    }

    [Fact]
    public void Damaged_bytes_are_refused_or_give_a_delta_that_peers_accept()
    {
        Increment(0);
        Increment(1);
        var peer = TestReplicas.New(1);

        Property.ForAll(
            Hostile.Mutations([Read().Bytes.ToArray()]),
            bytes =>
            {
                var delete = Operation.Delete.Instance.After(SeenShares.TryRead(bytes));
                var result = _replica.Stage(DataType.Map, Key, delete, TestReplicas.Now with { Observed = _replica.Clock });
                _replica.Abort();

                Assert.True(peer.Stage(new Record(RecordKind.Delta, result.Delta!.Bytes), out var error), error.ToString());
                peer.Abort();
            },
            times: 2_000);
    }

    private static string NameOf(int field) => $"f{field:000}";

    private void Increment(int field) =>
        _replica.Write(DataType.Map, Key, Operation.UpdateField(DataType.Counter, NameOf(field), new Operation.Increment(1)));

    private SeenShares Read() => SeenShares.Of(_replica.Read(Key))!;
}
