using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.Profiling;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Actors.Tests.Store;

public sealed class StoreSizesTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<TaskCompletionSource<Sizes[]?>> _surveys = [];

    [Fact]
    public async Task Callers_share_a_survey_and_get_the_last_result_while_the_next_one_is_late()
    {
        var sizes = new StoreSizes(MeasureAsync, _clock);
        var cancel = TestContext.Current.CancellationToken;

        var impatient = sizes.ReadAsync(cancel);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Null(await impatient);

        var second = sizes.ReadAsync(cancel);
        _surveys[0].SetResult([new Sizes([], [], KeysVisited: 1_000_000, IsExact: true)]);
        Assert.Equal(TimeSpan.Zero, (await second)!.Age);

        _clock.Advance(TimeSpan.FromSeconds(29));
        Assert.NotNull(await sizes.ReadAsync(cancel));
        Assert.Single(_surveys);

        _clock.Advance(TimeSpan.FromSeconds(1));
        var late = sizes.ReadAsync(cancel);
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(TimeSpan.FromSeconds(32), (await late)!.Age);

        var outdated = sizes.ReadAsync(cancel);
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(await outdated);
        Assert.Equal(2, _surveys.Count);
    }

    private Task<Sizes[]?> MeasureAsync()
    {
        _surveys.Add(new TaskCompletionSource<Sizes[]?>());
        return _surveys[^1].Task;
    }
}
