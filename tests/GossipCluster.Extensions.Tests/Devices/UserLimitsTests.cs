using GossipCluster.Extensions.Devices;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Extensions.Tests.Devices;

public sealed class UserLimitsTests
{
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public void A_user_saves_up_for_ten_seconds_at_most()
    {
        var limits = new UserLimits(new OfflineEndpointOptions { RequestsPerSecond = 2 }, _clock);
        limits.Enter("ann", out _);
        _clock.Advance(TimeSpan.FromHours(1));

        Assert.Equal(20, Enumerable.Range(0, 100).Count(attempt => limits.Enter("ann", out _) is null));
    }

    [Fact]
    public void Open_requests_are_counted_for_each_user()
    {
        var limits = new UserLimits(new OfflineEndpointOptions { OpenRequestsMax = 1 }, _clock);
        limits.Enter("ann", out var first);

        Assert.Equal(DeviceProblem.TooManyOpen, limits.Enter("ann", out _));
        Assert.Null(limits.Enter("bob", out _));
        limits.Leave(first);
        Assert.Null(limits.Enter("ann", out _));
    }

    [Fact]
    public void While_large_requests_have_all_memory_small_ones_go_on()
    {
        var limits = new UserLimits(new OfflineEndpointOptions(), _clock);
        var large = new UserLimits.Place[8];
        for (var i = 0; i < large.Length; i++)
        {
            limits.Enter($"user-{i}", out large[i]);
            Assert.Null(limits.Reserve(large[i], 32 << 20));
        }

        limits.Enter("ann", out var place);

        Assert.Equal(DeviceProblem.TooManyBytes, limits.Reserve(large[0], 1));
        Assert.Null(limits.Reserve(place, 64 << 10));
        Assert.Equal(DeviceProblem.Unavailable, limits.Reserve(place, 1));
        limits.Leave(large[0]);
        Assert.Null(limits.Reserve(place, 1 << 20));
    }

    [Fact]
    public void Only_slow_large_requests_are_disconnected_and_only_when_memory_is_short()
    {
        var limits = new UserLimits(new OfflineEndpointOptions(), _clock);
        List<string> disconnected = [];
        Hold("small", 1);
        Hold("slow", 32 << 20);
        limits.Leave(Hold("gone", 32 << 20));
        _clock.Advance(TimeSpan.FromSeconds(30));
        for (var i = 0; i < 6; i++) Hold($"user-{i}", 32 << 20);
        Assert.Empty(disconnected);

        Hold("last", 32 << 20);

        Assert.Equal(["slow"], disconnected);

        UserLimits.Place Hold(string user, long bytes)
        {
            limits.Enter(user, out var place);
            place.Disconnect = () => disconnected.Add(user);
            limits.Reserve(place, bytes);
            return place;
        }
    }

    [Fact]
    public void Idle_users_are_dropped_but_not_those_with_requests_or_debts()
    {
        var limits = new UserLimits(new OfflineEndpointOptions { OpenRequestsMax = 1, RequestsPerSecond = 1 }, _clock);
        limits.Enter("open", out _);
        limits.Enter("in debt", out var costly);
        limits.Charge(costly, 1 << 30);
        limits.Leave(costly);

        for (var i = 0; i < 5000; i++)
        {
            limits.Enter($"user-{i}", out var place);
            limits.Leave(place);
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.InRange(limits.Count, 2, 1024);
        Assert.NotNull(limits.Enter("open", out _));
        Assert.NotNull(limits.Enter("in debt", out _));
    }
}
