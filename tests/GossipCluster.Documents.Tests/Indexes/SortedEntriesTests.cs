using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Tests.Indexes;

public sealed class SortedEntriesTests
{
    [Slow]
    [Theory]
    [InlineData(0, 12)]
    [InlineData(125, 8)]
    [InlineData(0, 300)]
    [InlineData(1000, SortedEntries.EntryBytesMax - 1000)]
    [InlineData(0, SortedEntries.EntryBytesMax)]
    public void It_behaves_like_a_sorted_list_while_it_grows_and_shrinks(int sharedBytes, int restBytesMax)
    {
        var random = new Random(restBytesMax);
        var entries = new SortedEntries();
        List<byte[]> model = [];
        for (var step = 0; step < 4000 || model.Count > 0; step++)
        {
            var adds = random.Next(5) < (step < 4000 ? 4 : 1);
            var entry = Any(isPresent: random.Next(5) < (adds ? 1 : 4));
            var place = model.BinarySearch(entry, IndexPosition.Ascending);
            if (adds) entries.Add(entry);
            else entries.Remove(entry);
            if (adds && place < 0) model.Insert(~place, entry);
            if (!adds && place >= 0) model.RemoveAt(place);

            var bound = Any(isPresent: random.Next(2) == 0);
            var found = model.BinarySearch(bound, IndexPosition.Ascending);
            var next = found < 0 ? ~found : found;
            Assert.Equal(model.ElementAtOrDefault(next).AsSpan(), entries.From(bound).AsSpan());
            Assert.Equal(model.ElementAtOrDefault(next - 1).AsSpan(), entries.Below(bound).AsSpan());
            Assert.Equal(model.Count, entries.Count);
        }

        Assert.Equal(0, entries.Bytes);

        byte[] Any(bool isPresent) => isPresent && model.Count > 0
            ? model[random.Next(model.Count)]
            : [.. new byte[sharedBytes], .. random.GetItems<byte>([0, 1, 2, 255], random.Next(1, restBytesMax + 1))];
    }

    [Fact]
    public void Memory_shrinks_with_the_entries()
    {
        var entries = new SortedEntries();
        var all = Enumerable.Range(0, 20_000).Select(number => System.Text.Encoding.ASCII.GetBytes($"{number:D6} of a key")).ToList();
        foreach (var entry in all) entries.Add(entry);

        foreach (var entry in all.Where((_, place) => place % 100 != 0)) entries.Remove(entry);

        Assert.InRange(entries.Bytes / entries.Count, 1, 30);
    }
}
