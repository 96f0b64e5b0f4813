using GossipCluster.Node.Http.Cluster;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Http.Cluster;

public sealed class ExportPaceTests
{
    private readonly FakeTimeProvider _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(4, true, 12)]
    [InlineData(4, false, 4)]
    [InlineData(15_000, true, 50)]
    public async Task A_pause_depends_on_the_work_and_on_clients(int workMs, bool hasClients, int pauseMs)
    {
        var pause = new ExportPace(_clock).PauseAsync(TimeSpan.FromMilliseconds(workMs), hasClients, Cancel);

        _clock.Advance(TimeSpan.FromMilliseconds(pauseMs - 1));
        Assert.False(pause.IsCompleted);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        await pause;
    }

    [Fact]
    public void Short_parts_add_up_to_a_pause()
    {
        var (pace, work) = (new ExportPace(_clock), TimeSpan.FromMilliseconds(0.25));

        var hasPaused = Enumerable.Range(0, 3).Select(_ => !pace.PauseAsync(work, hasClients: true, Cancel).IsCompleted);

        Assert.Equal([false, false, true], hasPaused.ToArray());
    }
}
