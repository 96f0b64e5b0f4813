using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Tests.Slicing;

public sealed class SlicerTests
{
    [Fact]
    public void Nested_work_pauses_at_each_full_slice_and_passes_its_result_up()
    {
        var slicer = new Slicer(10);

        var work = Sum(slicer, depth: 3);

        Assert.Throws<InvalidOperationException>(() => work.GetResult());
        Assert.Equal(100, slicer.Run());
        Assert.Equal(1_000, work.GetResult());
    }

    [Fact]
    public void Work_that_fits_into_its_first_slice_allocates_nothing()
    {
        var slicer = new Slicer(10);
        Sum(Slicer.Unlimited, depth: 3).GetResult();
        var before = GC.GetAllocatedBytesForCurrentThread();

        var sum = Sum(slicer.Reset(firstSliceBytes: 1_001), depth: 3).GetResult();

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal(1_000, sum);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void An_exception_reaches_the_method_that_awaits_the_work(int pauses)
    {
        var slicer = new Slicer(1);

        var work = Catch();

        Assert.Equal(pauses, slicer.Run());
        Assert.Equal("caught", work.GetResult());

        async Sliced<string> Catch()
        {
            try
            {
                await Fail(slicer, pauses);
                return "ended";
            }
            catch (FormatException)
            {
                return "caught";
            }
        }
    }

    [Fact]
    public void An_exception_that_nobody_awaits_is_thrown_by_its_slice()
    {
        var slicer = new Slicer(1);
        Assert.Throws<FormatException>(() => _ = Fail(slicer, pauses: 0));

        _ = Fail(slicer, pauses: 1);

        Assert.Throws<FormatException>(() => slicer.RunSlice());
        Assert.False(slicer.IsPaused);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_024)]
    [InlineData(1_025)]
    [InlineData(7_000)]
    public void A_list_is_sorted_in_slices(int count)
    {
        var (random, slicer) = (new Random(count), new Slicer(1_000));
        List<int> numbers = [.. Enumerable.Range(0, count).Select(_ => random.Next(3_000))];
        int[] expected = [.. numbers.Order()];

        _ = slicer.Sort(numbers, Comparer<int>.Default);

        Assert.InRange(slicer.Run(), count / 1_024, count);
        Assert.Equal(expected, numbers);
    }

    private static async Sliced<int> Sum(Slicer slicer, int depth)
    {
        if (depth == 0) await slicer.Visit(1);
        var sum = depth == 0 ? 1 : 0;
        for (var i = 0; i < 10 && depth > 0; i++) sum += await Sum(slicer, depth - 1);
        return sum;
    }

    private static async Sliced Fail(Slicer slicer, int pauses)
    {
        for (var i = 0; i < pauses; i++) await slicer.EndSlice();
        throw new FormatException();
    }
}
