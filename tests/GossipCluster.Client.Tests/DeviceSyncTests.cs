using System.Collections.Concurrent;
using System.Net;

namespace GossipCluster.Client.Tests;

public sealed class DeviceSyncTests
{
    private static readonly DeviceSync Waiting =
        new() { BucketType = "shops", Bucket = "a/b", User = "a&b", Json = "{}", Wait = TimeSpan.FromMinutes(1) };

    private readonly ConcurrentQueue<Uri> _asked = [];

    [Fact]
    public async Task A_wait_is_neither_too_slow_nor_a_reason_to_ping_the_node()
    {
        using var client = ClientOf(cancel => Task.Delay(NodeRotation.SlowAfter * 1.5, cancel));

        using var response = await client.SyncDeviceAsync(Waiting, TestContext.Current.CancellationToken);

        Assert.Equal("/types/shops/buckets/a%2Fb/sync?user=a%26b", Assert.Single(_asked).PathAndQuery);
    }

    [Fact]
    public async Task A_wait_that_loses_its_node_continues_on_another()
    {
        using var client = ClientOf(_ => _asked.Count == 1 ? throw new HttpRequestException("Reset.") : Task.CompletedTask);

        using var response = await client.SyncDeviceAsync(Waiting, TestContext.Current.CancellationToken);

        Assert.Equal([1, 2], _asked.Where(address => address.Query.Length > 0).Select(address => address.Port));
    }

    private GossipClusterClient ClientOf(Func<CancellationToken, Task> hold) => new(new GossipClusterClientOptions
    {
        Nodes = [new Uri("http://127.0.0.1:1"), new Uri("http://127.0.0.1:2")],
        RequestTimeout = TimeSpan.FromMilliseconds(1),
        Handler = () => new Nodes(_asked, hold),
    });

    private sealed class Nodes(ConcurrentQueue<Uri> asked, Func<CancellationToken, Task> hold) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            asked.Enqueue(request.RequestUri!);
            await hold(cancellationToken);
            return new HttpResponseMessage(HttpStatusCode.OK);
        }
    }
}
