using System.Net.Sockets;
using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>A client that sends many requests and does not read the responses.</summary>
public sealed class SlowReaderSpec : ClusterTest
{
    // The responses do not fit into the buffers of both ends.
    private const int Requests = 2_000;

    [Fact]
    public async Task A_client_that_does_not_read_its_responses_does_not_block_a_clean_stop()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, new ClusterPlan());
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 8192 };
        await socket.ConnectAsync(cluster[0].Url.Host, cluster[0].Url.Port, Cancel);
        var sending = socket.SendAsync(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("GET /openapi/v1.json HTTP/1.1\r\nHost: localhost\r\n\r\n", Requests))), Cancel);
        Assert.NotEqual(0, await socket.ReceiveAsync(new byte[1], Cancel));

        await cluster[0].StopAsync();

        Assert.Contains(cluster[0].LogTail(20), line => line.Contains("Handed off in", StringComparison.Ordinal));
        await ((Task)sending.AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }
}
