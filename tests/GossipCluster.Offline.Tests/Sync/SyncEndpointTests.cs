using System.Net;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Offline.Tests.Sync;

public sealed class SyncEndpointTests : NetworkTest
{
    [Slow]
    [Fact]
    public async Task Over_HTTPS_an_upload_that_ends_a_poll_keeps_the_connection()
    {
        var handshakes = 0;
        ((SocketsHttpHandler)Link.InnerHandler!).SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) =>
        {
            Interlocked.Increment(ref handshakes);
            return shown?.GetCertHashString() == Certificate.Thumbprint;
        };
        var shop = await StartSyncedAsync(options: new());

        for (var i = 0; i < 3; i++)
        {
            await UntilAsync(() => Link.Requests.Last().ContainsKey("wait"));
            await CountAsync(shop);
            await UntilAsync(() => shop.Status.WaitingCount == 0);
        }

        Assert.Equal("""{"count":3}""", await StoredAsync("totals"));
        Assert.Equal(1, handshakes);
    }

    /// <summary>The clock stops within a minute after the restart of the router.</summary>
    [Slow]
    [Theory]
    [InlineData(0, 30)]
    [InlineData(27, 30)]
    [InlineData(54, 0)]
    [InlineData(55, 0)]
    public async Task An_upload_leaves_a_silenced_connection_within_a_minute(int secondsUntilWrite, int secondsAfter)
    {
        await using var router = StartRouter();
        var clock = new FakeTimeProvider();
        var shop = await StartAsync(options: new() { Clock = clock, RetryDelayMax = TimeSpan.FromMilliseconds(1) });
        await UntilAsync(() => Link.Requests.Any(request => request.ContainsKey("wait")));

        router.Restart();
        clock.Advance(TimeSpan.FromSeconds(secondsUntilWrite));
        await CountAsync(shop);
        await UntilAsync(() => Link.Requests.Any(request => request.ContainsKey("changes")));
        clock.Advance(TimeSpan.FromSeconds(secondsAfter));

        await UntilAsync(() => shop.Status.WaitingCount == 0);
        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
    }

    [Fact]
    public async Task Any_exception_of_a_handler_halves_the_upload_and_stops_no_download()
    {
        var shop = await StartSyncedAsync();
        for (var i = 0; i < 8; i++) await CountAsync(shop);
        await StoreAsync("other", "{}");
        Link.Proxy = request => request["changes"]?.AsArray().Count > 5 ? throw new InvalidOperationException("Too slow.") : null;

        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.SyncAsync(Cancel));
        Assert.Contains("other", shop.Keys());
        await shop.SyncAsync(Cancel);

        Assert.Equal("""{"count":8}""", await StoredAsync("totals"));
    }

    [Slow]
    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public async Task The_client_of_an_Aspire_application_sends_each_change_once_over_128_kbit(int changes)
    {
        if (changes > 1) LongTests.Require();
        await using var router = StartRouter();
        await using var services = AspireServices();
        using var http = services.GetRequiredService<IHttpClientFactory>().CreateClient("office");
        await using var copy = await OfflineCopy.OpenAsync(PathOf(), http, new() { SyncsInBackground = false }, Cancel);
        var shop = copy.Bucket("shop");
        for (var i = 0u; i < changes; i++) await shop.PutAsync($"order-{i}", new Order { Note = new string('x', 2_800) }, Cancel);
        router.UplinkBitsPerSecond = 128_000;

        await shop.SyncAsync(Cancel);

        Assert.True(shop.Status is { WaitingCount: 0, FailedCount: 0 });
        Assert.InRange(router.UploadedBytes, changes * 2_800, 10_000 + (changes * 3_500));
    }

    [Theory]
    [InlineData(301, true, true)]
    [InlineData(302, false, true)]
    [InlineData(308, true, false)]
    public async Task A_redirect_that_loses_the_request_is_named_with_its_target(int status, bool isFollowed, bool fails)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var old = builder.Build();
        old.Run(context =>
        {
            context.Response.StatusCode = status;
            context.Response.Headers.Location = $"{Url}/sync{context.Request.QueryString}";
            return Task.CompletedTask;
        });
        await old.StartAsync(Cancel);
        Http.BaseAddress = new Uri(old.Urls.Single());
        ((SocketsHttpHandler)Link.InnerHandler!).AllowAutoRedirect = isFollowed;

        var failed = await Record.ExceptionAsync(() => StartSyncedAsync());

        if (fails) Assert.Contains($"to {Url}/sync. ", Assert.IsType<GossipClusterException>(failed).Message, StringComparison.Ordinal);
        else Assert.Null(failed);
    }
}
