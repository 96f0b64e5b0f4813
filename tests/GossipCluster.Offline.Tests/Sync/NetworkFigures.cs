using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Offline.Tests.Sync;

/// <summary>Prints how long uploads take on bad networks, with the real clock and the default options.</summary>
public sealed class NetworkFigures : NetworkTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    [Fact(Explicit = true)]
    public async Task A_router_silences_the_connection()
    {
        await using var router = StartRouter();
        var shop = await StartAsync(options: new());
        await UntilAsync(() => Link.Requests.Any(request => request.ContainsKey("wait")));

        router.Restart();
        await CountAsync(shop);

        await PrintUploadAsync(shop, router);
        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
    }

    [Fact(Explicit = true)]
    public async Task An_Aspire_application_uploads_300_kB_over_128_kbit()
    {
        await using var router = StartRouter();
        await using var services = AspireServices();
        using var http = services.GetRequiredService<IHttpClientFactory>().CreateClient("office");
        await using var copy = await OfflineCopy.OpenAsync(PathOf(), http, new(), Cancel);
        var shop = copy.Bucket("shop");

        router.UplinkBitsPerSecond = 128_000;
        for (var i = 0u; i < 100; i++) await shop.PutAsync($"order-{i}", new Order { Note = new string('x', 3_000) }, Cancel);

        await PrintUploadAsync(shop, router);
        Assert.Equal(0, shop.Status.FailedCount);
    }

    private static async Task PrintUploadAsync(OfflineBucket shop, Router router)
    {
        var watch = Stopwatch.StartNew();
        await Eventually.EqualAsync(0, _ => Task.FromResult(shop.Status.WaitingCount), Patience, Cancel);
        var figures = FormattableString.Invariant($"Uploaded after {watch.Elapsed.TotalSeconds:N0} s and {router.UploadedBytes:N0} bytes.");
        TestContext.Current.TestOutputHelper!.WriteLine(figures);
    }
}
