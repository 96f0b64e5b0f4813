using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Embedding;

public sealed class LeaseTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);
    private readonly InMemoryNode _node;

    public LeaseTests() => _node = new InMemoryNode(_clock);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private LeaseType Leases => _node.Client.Leases;

    [Fact]
    public async Task A_lease_passes_on_when_it_ends_or_is_released()
    {
        var first = (await AcquireAsync(Leases))!;
        _clock.Advance(Minute / 2);
        await Leases.RenewAsync(first, Minute, Cancel);
        await Leases.RenewAsync(first, Minute / 60, Cancel);
        _clock.Advance(Minute / 2);
        Assert.Null(await AcquireAsync(Leases));
        _clock.Advance(Minute / 2);

        var second = (await AcquireAsync(Leases))!;

        Assert.Null(await Leases.RenewAsync(first, Minute, Cancel));
        Assert.False(await Leases.ReleaseAsync(first, Cancel));
        Assert.True(await Leases.ReleaseAsync(second, Cancel));
        Assert.Null(await Leases.RenewAsync(second, Minute, Cancel));
        Assert.Equal((1, 2, 3), (first.Fence, second.Fence, (await AcquireAsync(Leases))!.Fence));
    }

    [Theory]
    [InlineData(0, 60)]
    [InlineData(0, -60)]
    [InlineData(60, 0)]
    [InlineData(-60, 0)]
    public async Task A_lease_ends_by_the_time_of_the_cluster(int holderAhead, int rivalAhead)
    {
        await AcquireAsync(LeasesAhead(holderAhead));

        _clock.Advance(Minute - TimeSpan.FromMilliseconds(1));
        Assert.Null(await AcquireAsync(LeasesAhead(rivalAhead)));
        Assert.NotNull(await LeasesAhead(rivalAhead).ReadAsync("b", "k", Cancel));

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.NotNull(await AcquireAsync(LeasesAhead(rivalAhead)));
    }

    [Theory]
    [InlineData(60)]
    [InlineData(-60)]
    public async Task Work_with_a_wrong_clock_gets_the_duration_of_its_lease(int ahead)
    {
        var wrong = new FakeTimeProvider(_clock.GetUtcNow().AddMinutes(ahead));
        List<bool> hasEnded = [];

        await Assert.ThrowsAsync<OperationCanceledException>(
            () => new LeaseType(_node.Client, "registers", wrong).TryRunAsync("b", "k", "ann", Minute, Work, Cancel));

        Assert.Equal([false, true], hasEnded);

        Task Work(Lease lease, CancellationToken ended)
        {
            _node.FailsWith = Failure.Unavailable;
            for (var half = 0; half < 2; half++)
            {
                wrong.Advance(Minute / 2);
                hasEnded.Add(ended.IsCancellationRequested);
            }

            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData(60)]
    [InlineData(-60)]
    public async Task An_older_client_with_the_same_wrong_clock_shares_a_lease(int ahead)
    {
        var registers = _node.Client.Registers;
        var until = _clock.GetUtcNow().AddMinutes(ahead) + Minute;
        await registers.AssignAsync("b", "old", JsonSerializer.Serialize(new { fence = 1, owner = "bob", until }), cancel: Cancel);

        await AcquireAsync(LeasesAhead(ahead));

        var stored = JsonElement.Parse((await registers.ReadAsync("b", "k", cancel: Cancel)).Value!);
        Assert.True(stored.GetProperty("until").GetDateTimeOffset() >= until);
        Assert.Null(await LeasesAhead(ahead).TryAcquireAsync("b", "old", "ann", Minute, Cancel));
    }

    [Fact]
    public async Task The_fencing_number_does_not_expire_with_the_keys_of_its_type()
    {
        await _node.Client.CreateTypeAsync("brief", "register", Minute, Cancel);
        var leases = new LeaseType(_node.Client, "brief");
        await AcquireAsync(leases);

        _clock.Advance(2 * Minute);

        Assert.Equal(2, (await AcquireAsync(leases))!.Fence);
    }

    [Fact]
    public async Task Work_keeps_its_lease_and_releases_it()
    {
        Assert.True(await Leases.TryRunAsync("b", "k", "ann", Minute, WorkAsync, Cancel));
        Assert.Null(await Leases.ReadAsync("b", "k", Cancel));

        async Task WorkAsync(Lease lease, CancellationToken ended)
        {
            for (var step = 0; step < 6; step++)
            {
                _clock.Advance(Minute / 4);
                await Eventually.TrueAsync(
                    async token => (await Leases.ReadAsync("b", "k", token))?.Until == _clock.GetUtcNow() + Minute ? null : "not renewed",
                    Minute, ended);
            }

            Assert.False(await Leases.TryRunAsync("b", "k", "bob", Minute, (_, _) => throw new InvalidOperationException(), ended));
        }
    }

    [Fact]
    public Task Work_is_cancelled_when_its_lease_ends_in_an_outage() => Assert.ThrowsAsync<OperationCanceledException>(() =>
        Leases.TryRunAsync("b", "k", "ann", Minute, (_, ended) =>
        {
            _node.FailsWith = Failure.Unavailable;
            _clock.Advance(Minute / 2);
            Assert.False(ended.IsCancellationRequested);
            _clock.Advance(Minute / 2);
            ended.ThrowIfCancellationRequested();
            return Task.CompletedTask;
        }, Cancel));

    [Fact]
    public async Task Work_that_outlasts_its_lease_is_no_success()
    {
        var lost = await Assert.ThrowsAsync<OperationCanceledException>(() => Leases.TryRunAsync("b", "k", "ann", Minute, (_, _) =>
        {
            _node.FailsWith = Failure.Unavailable;
            _clock.Advance(Minute);
            return Task.CompletedTask;
        }, Cancel));

        Assert.StartsWith("The lease b/k ended before the work", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Work_that_ends_in_time_is_not_cancelled()
    {
        var isLost = false;

        await Leases.TryRunAsync("b", "k", "ann", Minute, (_, ended) => Task.FromResult(ended.Register(() => isLost = true)), Cancel);

        Assert.False(isLost);
    }

    [Fact]
    public async Task Compare_and_set_does_not_take_different_bytes_for_the_same_text()
    {
        var registers = _node.Client.Registers;
        await registers.AssignBytesAsync("b", "k", new byte[] { 0xFF }, cancel: Cancel);
        var seen = (await registers.ReadAsync("b", "k", cancel: Cancel)).Value;
        await registers.AssignBytesAsync("b", "k", new byte[] { 0xFE }, cancel: Cancel);

        Assert.False(await registers.CompareAndSetAsync("b", "k", seen, "new", Cancel));
        await Assert.ThrowsAsync<ArgumentNullException>(() => registers.CompareAndSetAsync("b", "k", seen, null!, Cancel));
    }

    [Theory]
    [InlineData("text")]
    [InlineData("""{"fence":1}""")]
    public async Task A_register_with_other_content_is_left_alone(string text)
    {
        await _node.Client.Registers.AssignAsync("b", "k", text, cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => AcquireAsync(Leases));

        Assert.Equal("b/k does not hold a lease. Use another key.", refused.Message);
    }

    [Theory]
    [InlineData("registers")]
    [InlineData("caches")]
    public async Task An_expired_key_is_absent_and_a_retry_does_not_create_it_again(string type)
    {
        var registers = new RegisterType(_node.Client, type);
        var once = new WriteOptions { IfAbsent = true, TimeToLive = Minute, IdempotencyKey = Guid.CreateVersion7(_clock.GetUtcNow()) };
        await registers.AssignAsync("b", "k", "a", once, Cancel);
        _clock.Advance(2 * Minute);

        Assert.False(await registers.CompareAndSetAsync("b", "k", "a", "b", Cancel));
        await registers.AssignAsync("b", "k", "a", once, Cancel);

        Assert.True(await registers.CompareAndSetAsync("b", "k", null, "b", Cancel));
        Assert.Equal("b", (await registers.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    public void Dispose() => _node.Dispose();

    private LeaseType LeasesAhead(int minutes) =>
        new(_node.Client, "registers", new FakeTimeProvider(_clock.GetUtcNow().AddMinutes(minutes)));

    private static Task<Lease?> AcquireAsync(LeaseType leases) => leases.TryAcquireAsync("b", "k", "ann", Minute, Cancel);
}
