using GossipCluster.Actors.Profiling;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Actors.Tests.Profiling;

public sealed class RequestRecorderTests
{
    private static readonly ProfiledRequest Request = new(Key.Of("sets", "b", "k"), Operation: null, Source: null, NodeName.Of("n2"));

    private readonly RequestProfile _profile = new(TimeProvider.System);
    private readonly InputClock _clock = new();
    private readonly RequestRecorder _recorder;

    public RequestRecorderTests() => _recorder = new RequestRecorder(_profile, _clock);

    [Fact]
    public void Of_the_requests_in_one_long_input_only_the_culprit_has_run_and_it_is_not_pushed_out()
    {
        End(Request, atMs: 500);
        for (var i = 1; i <= 2000; i++) End(Request, atMs: 500 + i);

        var kept = _profile.Slow.Read();
        Assert.Equal(SlowLog.PerCauseMax + 1, kept.Count);
        Assert.Equal(500, kept[^1].Times.Run, precision: 1);
        Assert.All(kept.SkipLast(1), victim => Assert.Equal(TimeUse.Queue, victim.Times.Cause));
        Assert.Equal([2428, 2328], kept.Take(2).Select(victim => Math.Round(victim.Times.Total)));
    }

    [Fact]
    public void Quick_requests_those_of_the_node_itself_and_those_that_want_to_wait_are_not_kept()
    {
        var waiting = new RunInBucket([[RedisText.WordOf("XREAD")]], 0, false) { WaitTime = TimeSpan.FromSeconds(1) };

        End(Request, atMs: 99);
        End(Request with { Origin = null }, atMs: 500);
        End(Request with { Operation = waiting }, atMs: 900);

        Assert.Empty(_profile.Slow.Read());
    }

    private void End(ProfiledRequest request, int atMs) =>
        _recorder.End(request, new RequestTimer(_clock), sentAt: TimeSpan.Zero, TimeSpan.FromMilliseconds(atMs));
}
