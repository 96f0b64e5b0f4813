using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Data.Items;

/// <summary>What branches keep for readers stays right while the tree is edited.</summary>
public sealed class IdSumTests
{
    private static readonly byte Root = ItemPath.RootOf(DataType.Counter, canExpire: false);

    private readonly ReplicaTable _table = new();
    private readonly List<Item> _items = [];
    private readonly KeyEditor _editor = new KeyEditor().Start(ItemTree.Empty, Slicer.Unlimited);
    private long _lastCounter;

    [Slow]
    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 300)]
    [InlineData(3, 5_000)]
    [InlineData(4, 1_000_000)]
    public void Each_id_in_a_range_counts_once_with_the_amount_of_its_least_dot(int seed, int idCount)
    {
        var random = new Random(seed);
        foreach (var index in (int[])[2, 0, 1]) _table.SlotOf(TestReplicas.Id(index));
        _editor.Add(ItemEdit.Add((byte[])[Root, ItemPath.Value], 0, ++_lastCounter, (byte[])[2]));
        _editor.Add(ItemEdit.Add((byte[])[Root, ItemPath.Removed], 0, ++_lastCounter, new byte[13]));

        for (var round = 0; round < 20; round++)
        {
            Edit(random, idCount, adds: round == 0 ? 8_000 : random.Next(200));
            var tree = _editor.Apply();
            var from = random.Next(idCount);
            var to = random.Next(idCount);

            Assert.Equal(Expected(0, idCount), tree.SumOfIds([Root, ItemPath.Write], [Root, ItemPath.Write + 1], _table));
            Assert.Equal(Expected(from, to), tree.SumOfIds(PathOf(from), PathOf(to), _table));
            var key = Key.Of("t", "b", "k");
            Assert.Equal(StateHash.Of(key, tree, _table), StateHash.Cached(key, tree, _table, Slicer.Unlimited).GetResult());
        }
    }

    private void Edit(Random random, int idCount, int adds)
    {
        for (var drops = random.Next(Math.Min(_items.Count, 200)); drops > 0; drops--)
        {
            var index = random.Next(_items.Count);
            _editor.Add(EditOf(_items[index], isAdd: false));
            _items.RemoveAt(index);
        }

        for (var i = 0; i < adds; i++)
        {
            long? amount = random.Next(10) == 0 ? null : random.NextInt64(long.MinValue, long.MaxValue);
            _items.Add(new Item(random.Next(idCount), random.Next(3), ++_lastCounter, amount));
            _editor.Add(EditOf(_items[^1], isAdd: true));
        }
    }

    private IdSum Expected(int from, int to) => _items
        .Where(item => item.Amount is not null && item.Id >= from && item.Id < to)
        .GroupBy(item => item.Id, (_, same) => same.MinBy(item => new Dot(_table[item.Slot], item.Counter))!)
        .Aggregate(default(IdSum), (sum, item) => sum + IdSum.Of(item.Amount!.Value));

    private static ItemEdit EditOf(Item item, bool isAdd)
    {
        var payload = new WireWriter(10);
        if (item.Amount is { } amount) payload.WriteSigned(amount);
        return new ItemEdit(isAdd, PathOf(item.Id), item.Slot, item.Counter, payload.ToArray());
    }

    private static byte[] PathOf(int id)
    {
        byte[] path = [Root, ItemPath.Write, .. new byte[WriteId.ByteCount]];
        new WriteId(id / 3, (ulong)(id % 3)).CopyTo(path.AsSpan(2));
        return path;
    }

    /// <summary>Without an amount, it is a note that a write was done.</summary>
    private sealed record Item(int Id, int Slot, long Counter, long? Amount);
}
