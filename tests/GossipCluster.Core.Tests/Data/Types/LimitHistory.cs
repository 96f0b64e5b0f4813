using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>A random history in which three replicas add stock to a limit and sell it. Each amount is another power of four.</summary>
internal sealed class LimitHistory
{
    private const int Writes = 20;
    private const long Rights = 1L << (2 * Writes);
    private const long Initial = 4 * Rights;
    private const long EachOnce = 0x5555_5555_5555_5555 & (Rights - 1);

    private static readonly Key Key = Key.Of("t", "b", "k");

    private readonly Replica[] _replicas = [TestReplicas.New(0), TestReplicas.New(1), TestReplicas.New(2)];
    private long _sold;
    private long _soldAgain;
    private long _added;
    private long _time = 1_700_000_000_000;

    public LimitHistory(int seed)
    {
        var random = new Random(seed);
        foreach (var replica in _replicas)
        {
            Beginning.AddRange(Write(replica, new Operation.ChangeRights(limit => limit.Ask(round: 1, Rights, Initial)), id: null));
            Beginning.AddRange(Write(replica, new Operation.ChangeRights(limit => limit.Grant(round: 1, isConfirmed: true)), id: null));
            TestReplicas.SyncAll(_replicas);
        }

        for (var i = 0; i < Writes; i++) TakeStep(random, 1L << (2 * i));
    }

    /// <summary>The deltas that create the limit and give each replica rights.</summary>
    public List<Record> Beginning { get; } = [];

    public List<Record> Changes { get; } = [];

    public long Expected => Initial + _added - _sold;

    /// <summary>Reads the stock, and checks that no amount counts twice in it.</summary>
    public long ValueOf(Replica replica)
    {
        var remaining = Assert.IsType<DataValue.Limit>(replica.Read(Key)).Remaining;

        // In base four, a digit is then 1 for stock that was added and for a sale that has not arrived.
        // A repeated sale has one more: it is in two accounts, and is refunded only once both of its receipts have arrived.
        var digits = remaining - Initial + _sold + _soldAgain;
        Assert.True((digits & ~(EachOnce | (2 * _soldAgain))) == 0, $"{digits:x} has an amount twice");
        return remaining;
    }

    private void TakeStep(Random random, long amount)
    {
        var at = _replicas[random.Next(_replicas.Length)];
        var other = _replicas[random.Next(_replicas.Length)];
        var isSale = random.Next(2) == 0;
        var operation = new Operation.ChangeLimit(isSale ? -amount : amount);
        var id = new WriteId(_time, (ulong)amount);
        Changes.AddRange(Write(at, operation, id));
        var isRepeated = random.Next(3) == 0;
        if (isRepeated) Changes.AddRange(Write(other, operation, id));
        if (isRepeated && isSale && at != other) _soldAgain += amount;
        if (at != other && random.Next(2) == 0) TestReplicas.Sync(at, other);
        if (isSale) _sold += amount;
        else _added += amount;
    }

    private IReadOnlyList<Record> Write(Replica replica, Operation operation, WriteId? id)
    {
        var context = new WriteContext(DateTimeOffset.FromUnixTimeMilliseconds(_time++), Id: id) { Tenure = new Tenure(Ring: 1) };
        Assert.Null(replica.Stage(DataType.Limit, Key, operation, context).Error);
        return replica.CommitAll().Records;
    }
}
