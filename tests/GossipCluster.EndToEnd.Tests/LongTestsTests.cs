using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class LongTestsTests
{
    [Fact]
    public void Each_fifth_has_about_a_fifth_of_the_tests()
    {
        var counts = Enumerable.Range(0, 1000).CountBy(number => LongTests.FifthOf($"test {number}")).ToDictionary();

        Assert.Equal([1, 2, 3, 4, 5], counts.Keys.Order());
        Assert.All(counts.Values, count => Assert.InRange(count, 160, 240));
    }

    [Fact]
    public void A_name_has_the_same_fifth_in_every_process() =>
        Assert.Equal([1, 2, 4, 4, 5, 1, 3, 2], "abcdefgh".Select(name => LongTests.FifthOf(name.ToString())));

    [Theory]
    [InlineData("0")]
    [InlineData("6")]
    [InlineData("all")]
    public void A_fifth_that_does_not_exist_is_an_error(string text) => Assert.Throws<FormatException>(() => LongTests.ParseFifth(text));

    [Slow]
    [Fact]
    public void A_slow_test_runs_only_on_request() => Assert.True(LongTests.AreRequested);

    [Fact]
    public void A_test_may_start_processes_only_on_request() => Assert.Equal(LongTests.AreRequested, MayStartProcesses());

    [Quick]
    [Fact]
    public void A_quick_test_may_always_start_processes() => Assert.True(MayStartProcesses());

    private static bool MayStartProcesses()
    {
        try
        {
            LongTests.RequireUnlessQuick();
            return true;
        }
        catch (Xunit.Sdk.SkipException)
        {
            return false;
        }
    }
}
