using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node.Tests.Telemetry;

public sealed class LastingErrorsTests
{
    [Fact]
    public void Failures_count_for_one_interval()
    {
        var errors = new LastingErrors(() => 2);
        errors.Add();
        errors.Add();

        errors.EndInterval();
        Assert.Equal(2, errors.Count);

        errors.EndInterval();
        Assert.Equal(0, errors.Count);
    }

    [Fact]
    public void Failures_of_a_cut_end_with_it_and_do_not_return_with_a_later_failure()
    {
        var reached = 0;
        var errors = new LastingErrors(() => reached);
        errors.Add();
        errors.EndInterval();
        errors.Add();

        reached = 2;
        Assert.Equal(0, errors.Count);

        errors.Add();
        Assert.Equal(0, errors.Count);

        errors.EndInterval();
        Assert.Equal(1, errors.Count);
    }
}
