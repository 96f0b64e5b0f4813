using CsCheck;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Tests.Data.Items;

public sealed class KeyTableTests
{
    private static readonly ItemTree Tree = new ItemTreeEditor().Apply(ItemTree.Empty, [ItemEdit.Add(new byte[] { 1 }, 0, 1, new byte[] { 1 })]);

    [Fact]
    public void A_table_behaves_like_a_dictionary() => Property.ForAll(Gen.Select(Gen.Int[0, 9_000], Gen.Int[0, 100_000]), (count, seed) =>
    {
        var random = new Random(seed);
        var (table, model) = (new KeyTable(), new Dictionary<Key, ItemTree>());
        for (var i = 0; i < count; i++) ChangeAtRandom(table, model, random);

        Assert.Equal(model.Count, table.Count);
        Assert.Equal(model.Sum(entry => KeyTable.BytesOf(entry.Key, entry.Value)), table.UnpackedBytes);
        Assert.Equal(model.Sum(entry => table.PackedBytesOf(entry.Key) ?? KeyTable.BytesOf(entry.Key, entry.Value)), table.Bytes);
        AssertSame(model, table);
        Assert.All(Enumerable.Range(0, 5_000).Select(Named), key => Assert.True(model.GetValueOrDefault(key).IsSameAs(table[key])));
        Assert.All(Enumerable.Range(0, 50), number => Assert.Equal(Named(number), table.Intern(Named(number).Flat)));
    }, times: 20);

    [Fact]
    public void A_few_hundred_busy_keys_stay_unpacked_beside_quiet_ones()
    {
        var table = new KeyTable();
        for (var number = 0; number < 2_000; number++) table.Put(Named(number), Tree);
        table.PackAll();
        var busy = Enumerable.Range(0, 300).Select(Named).ToList();

        foreach (var key in busy) table.Put(key, Tree);

        Assert.All(busy, key => Assert.Null(table.PackedBytesOf(key)));
        Assert.NotNull(table.PackedBytesOf(Named(1_000)));
    }

    [Fact]
    public void Frozen_keys_stay_as_they_were_while_the_table_changes_and_packs() => Property.ForAll(Gen.Int[0, 1_000_000], seed =>
    {
        var random = new Random(seed);
        var (table, model) = (new KeyTable(), new Dictionary<Key, ItemTree>());
        for (var i = 0; i < 3_000; i++) ChangeAtRandom(table, model, random);

        var frozen = table.Freeze();
        var before = model.ToDictionary();
        for (var i = 0; i < 3_000; i++) ChangeAtRandom(table, model, random);

        Assert.Equal(before.Count, frozen.Sum(part => part.Count));
        AssertSame(before, frozen.SelectMany(part => part.Entries(cold: null)));
        AssertSame(model, table);
    }, times: 10);

    [Fact]
    public void Keys_expire_in_order_and_by_type_whether_they_are_packed_or_not() => Property.ForAll(Gen.Int[0, 1_000_000], seed =>
    {
        var random = new Random(seed);
        var (table, ends) = (new KeyTable(), new Dictionary<Key, long>());
        for (var i = 0; i < 8_000; i++)
        {
            var key = Key.Of(random.Next(3) == 0 ? "caches" : "sessions", "b", $"k{random.Next(2_000)}");
            if (random.Next(5) == 0)
            {
                table.Put(key, ItemTree.Empty);
                table.Expiring.Remove(key);
                ends.Remove(key);
                continue;
            }

            var time = random.Next(1, 3_000);
            ends[key] = Math.Min(time, ends.GetValueOrDefault(key, Lifespan.Never));
            if (random.Next(3) == 0 && !table[key].IsEmpty) table.LookAgainAt(key, time);
            else WriteExpiring(table, key, time);
            if (random.Next(200) == 0) Assert.Equal(ends.Values.Min(), table.Expiring.First()?.Time);
        }

        Assert.All(ends, entry => Assert.Equal(entry.Value, table.EndOf(entry.Key)));
        Assert.Equal(ends.Where(entry => entry.Key.Type == "caches").Min(entry => entry.Value), table.Expiring.First(["caches"])?.Time);
        for (var now = 0; now <= 3_000; now += 100)
        {
            while (table.Expiring.TryTake(now, out var due)) ends.Remove(due);
            Assert.DoesNotContain(ends.Values, end => end <= now);
            Assert.All(ends, entry => Assert.InRange(table.EndOf(entry.Key), now + 1, entry.Value));
        }

        Assert.Null(table.Expiring.First());
    }, times: 10);

    [Slow]
    [Fact]
    public void Quiet_keys_of_one_kind_take_less_than_their_own_bytes_and_leave_the_queue_of_expiring_keys()
    {
        var table = new KeyTable();
        var tree = LeafOf([.. Enumerable.Range(0, 60).Select(i => (byte)i)]);
        for (var i = 0; i < 50_000; i++)
        {
            table.Expiring.Add(Named(i), 1_000 + i);
            table.Put(Named(i), tree);
        }

        Assert.InRange(table.Bytes / table.Count, 1, tree.ByteCount);
        Assert.InRange(table.Expiring.Count, 0, table.Count / 3);
    }

    [Slow]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Loaded_keys_are_packed_in_whichever_order_they_come(bool isByTable)
    {
        var source = new KeyTable();
        for (var i = 0; i < 50_000; i++) source.Put(Named(i), Tree);
        var table = new KeyTable();

        foreach (var key in isByTable ? KeysOf(source) : Enumerable.Range(0, 50_000).Select(Named)) table.Load(key, Tree);
        table.EndLoad();

        AssertSame(source.ToDictionary(entry => entry.Key, entry => entry.Value), table);
        Assert.Equal(source.UnpackedBytes, table.UnpackedBytes);
        Assert.InRange(KeysOf(table).Count(key => table.PackedBytesOf(key) is null), 0, table.Count / 8);
    }

    [Fact]
    public void A_few_busy_keys_stay_loose_and_share_their_bytes()
    {
        var table = new KeyTable();
        for (var i = 0; i < 20_000; i++) table.Put(Named(i), Tree);
        table.PackAll();
        Key[] busy = [.. Enumerable.Range(0, 100).Select(Named)];

        for (var i = 0; i < 50_000; i++) table.Put(busy[i % busy.Length], Tree);

        Assert.All(busy, key => Assert.True(table.Intern(key.Flat.ToArray()).Flat.Overlaps(key.Flat)));
    }

    [Fact]
    public void A_walk_visits_every_lasting_key_once_while_the_table_grows() => Property.ForAll(Gen.Int[0, 1_000_000], seed =>
    {
        var random = new Random(seed);
        var table = new KeyTable();
        for (var i = 0; i < 3_000; i++) table.Put(Named(i), Tree);
        var seen = new List<Key>();
        var added = 3_000;
        for (ulong position = 0; position != KeyTable.WalkEnd;)
        {
            var step = table.Walk(position, out var range, out position);
            Assert.InRange(step.Count, 0, KeyTable.BucketKeysMax);
            Assert.All(step, entry => Assert.True(range.Contains(entry.Key)));
            seen.AddRange(step.Select(entry => entry.Key));
            for (var more = random.Next(1_500); more > 0; more--) table.Put(Named(added++), Tree);
        }

        Assert.Equal(seen.Count, seen.Distinct().Count());
        Assert.Empty(Enumerable.Range(0, 3_000).Select(Named).Except(seen));
    }, times: 10);

    [Slow]
    [Theory]
    [InlineData(100)]
    [InlineData(30_000)]
    public void The_keys_of_a_leaf_are_those_with_its_hash_bits(int count)
    {
        var table = new KeyTable();
        for (var i = 0; i < count; i++) table.Put(Named(i), Tree);

        foreach (var depth in (int[])[0, 1, 4, 10, 12])
        {
            foreach (var bits in (uint[])[0, 1, (1u << depth) - 1])
            {
                if (bits >= 1u << depth) continue;
                var range = new HashRange(bits, depth);
                var expected = KeysOf(table).Where(key => (key.Hash & ((1UL << depth) - 1)) == bits);
                Assert.Equal(expected.ToHashSet(), [.. table.Of(range).Select(entry => entry.Key)]);
            }
        }
    }

    /// <summary>Most leaves resemble one of a few others, as those of real keys do. Some are too large for a page.</summary>
    private static void ChangeAtRandom(KeyTable table, Dictionary<Key, ItemTree> model, Random random)
    {
        var key = Named(random.Next(5_000));
        var length = random.Next(10) == 0 ? random.Next(1_000) : random.GetItems([3, 40, 41, 300], 1)[0];
        var payload = Enumerable.Range(0, length).Select(i => random.Next(8) == 0 ? (byte)random.Next() : (byte)(i * length));
        var tree = random.Next(4) == 0 ? ItemTree.Empty : LeafOf([.. payload]);
        table.Put(key, tree);
        if (tree.IsEmpty) model.Remove(key);
        else model[key] = tree;
        if (random.Next(2_000) == 0) table.PackAll();
    }

    private static void WriteExpiring(KeyTable table, Key key, long time)
    {
        table.Expiring.Add(key, time);
        table.Put(key, Tree);
    }

    private static void AssertSame(Dictionary<Key, ItemTree> expected, IEnumerable<KeyEntry> entries)
    {
        var actual = entries.ToDictionary(entry => entry.Key, entry => entry.Value);
        Assert.Equal(expected.Count, actual.Count);
        Assert.All(expected, entry => Assert.True(((byte[])entry.Value.Root!).SequenceEqual((byte[])actual[entry.Key].Root!)));
    }

    private static ItemTree LeafOf(byte[] payload) =>
        new ItemTreeEditor().Apply(ItemTree.Empty, [ItemEdit.Add(new byte[] { 1 }, 0, 1, payload)]);

    private static IEnumerable<Key> KeysOf(KeyTable table) => table.Select(entry => entry.Key);

    private static Key Named(int number) => Key.Of("sets", "b", $"k{number}");
}
