using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace GossipCluster.Offline.Tests.Sync;

public sealed class Http2OnlyTests() : NetworkTest(HttpProtocols.Http2)
{
    [Slow]
    [Fact]
    public async Task A_large_change_reaches_a_server_that_takes_only_HTTP_2()
    {
        var shop = await StartSyncedAsync();
        await shop.PutAsync("report", new Order { Note = new string('x', 600_000) }, Cancel);

        await shop.SyncAsync(Cancel);

        Assert.NotNull(await StoredAsync("report"));
    }
}
