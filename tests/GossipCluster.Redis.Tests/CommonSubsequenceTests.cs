using GossipCluster.Core.Slicing;
using GossipCluster.Redis;

namespace GossipCluster.Redis.Tests;

public sealed class CommonSubsequenceTests
{
    [Theory]
    [InlineData(200, 200, 100)]
    [InlineData(40_000, 70, 2)]
    public void A_search_in_slices_finds_as_much_as_the_plain_table(int firstMax, int secondMax, int rounds)
    {
        var random = new Random(1);
        for (var round = 0; round < rounds; round++)
        {
            byte[] alphabet = [.. Enumerable.Range(0, random.Next(1, 257)).Select(value => (byte)value)];
            var first = random.GetItems(alphabet, random.Next(firstMax / 2, firstMax));
            var second = random.GetItems(alphabet, random.Next(secondMax / 2, secondMax));
            var slicer = new Slicer(100);

            var search = CommonSubsequence.Find(first, second, slicer);
            Assert.True(slicer.IsPaused);
            while (slicer.IsPaused) slicer.RunSlice();

            var runs = search.GetResult();
            Assert.Equal(LengthOf(first, second), runs.Sum(run => run.Length));
            Assert.All(runs, run => Assert.Equal(first.AsSpan(run.InFirst, run.Length), second.AsSpan(run.InSecond, run.Length)));
        }
    }

    private static int LengthOf(byte[] first, byte[] second)
    {
        var above = new int[second.Length + 1];
        foreach (var one in first)
        {
            var row = new int[above.Length];
            for (var i = 0; i < second.Length; i++) row[i + 1] = one == second[i] ? above[i] + 1 : Math.Max(row[i], above[i + 1]);
            above = row;
        }

        return above[^1];
    }
}
