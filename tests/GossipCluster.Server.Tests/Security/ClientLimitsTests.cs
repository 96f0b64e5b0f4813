using System.Net;
using System.Net.Sockets;
using System.Text;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Http;

namespace GossipCluster.Node.Tests.Security;

/// <summary>What one client can take from the others.</summary>
public sealed class ClientLimitsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_client_with_too_many_open_requests_is_refused_and_health_checks_are_not()
    {
        await using var node = new MemoryNode(MemoryNode.Options with { RequestsPerClientMax = 2 });
        await node.InitializeAsync();
        using var http = new HttpClient();
        var open = new List<Socket>();
        await AnswersAsync(HttpStatusCode.TooManyRequests, async () => open.Add(await HoldAsync(node)));
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync(new Uri(node.Address, "/health/live"), Cancel)).StatusCode);

        foreach (var socket in open) socket.Dispose();
        await AnswersAsync(HttpStatusCode.OK, () => Task.CompletedTask);

        Task AnswersAsync(HttpStatusCode status, Func<Task> before) => Eventually.EqualAsync(
            status,
            async cancel =>
            {
                await before();
                return (await http.GetAsync(new Uri(node.Address, "/cluster/members"), cancel)).StatusCode;
            },
            TimeSpan.FromSeconds(30),
            Cancel);
    }

    [Fact]
    public async Task A_client_that_takes_all_connections_does_not_keep_others_out()
    {
        Platform.RequireLinux("a second loopback address");
        await using var node = new MemoryNode(MemoryNode.Options with { ConnectionsMax = 40, ConnectionsPerAddressMax = 40 });
        await node.InitializeAsync();
        var taken = new List<Socket>();
        while (taken.Count < 40)
        {
            // Only an answer shows that the node has counted a connection. Without it, a later one could take its place.
            taken.Add(await ConnectAsync(node, IPAddress.Loopback));
            Assert.StartsWith("HTTP/1.1 200", await AskAsync(taken[^1]), StringComparison.Ordinal);
        }

        Assert.Equal(string.Empty, await AskAsync(node, IPAddress.Loopback));
        Assert.StartsWith("HTTP/1.1 200", await AskAsync(node, IPAddress.Parse("127.0.0.2")), StringComparison.Ordinal);
        foreach (var socket in taken) socket.Dispose();
    }

    /// <summary>Sends a request of which the end is missing, so that it stays open.</summary>
    private static async Task<Socket> HoldAsync(MemoryNode node)
    {
        var socket = await ConnectAsync(node, IPAddress.Loopback);
        await socket.SendAsync(Encoding.ASCII.GetBytes("POST /types/counters/buckets/b/datatypes/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{"), Cancel);
        return socket;
    }

    private static async Task<string> AskAsync(MemoryNode node, IPAddress from)
    {
        try
        {
            using var socket = await ConnectAsync(node, from);
            return await AskAsync(socket);
        }
        catch (SocketException)
        {
            return string.Empty;
        }
    }

    private static async Task<string> AskAsync(Socket socket)
    {
        var answer = new byte[1000];
        await socket.SendAsync("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray(), Cancel);
        return Encoding.ASCII.GetString(answer, 0, await socket.ReceiveAsync(answer, Cancel));
    }

    private static async Task<Socket> ConnectAsync(MemoryNode node, IPAddress from)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(from, 0));
        await socket.ConnectAsync(IPAddress.Loopback, node.Address.Port, Cancel);
        return socket;
    }
}
