using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer.Redis;

/// <summary>Passes commands on to a server one by one. A test can change the reply, or act at the moment of a command.</summary>
internal sealed class RedisRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public RedisRelay(int port, Intercept intercept)
    {
        _listener.Start();
        _ = AcceptAsync(port, intercept);
    }

    /// <summary>Returns the reply in the protocol of Redis. An <see cref="IOException"/> closes the connection.</summary>
    /// <param name="command">The words of the command, with spaces in between.</param>
    /// <param name="forward">Sends the command to the server, and returns its reply.</param>
    public delegate Task<string> Intercept(string command, Func<Task<string>> forward);

    public string Address => _listener.LocalEndpoint.ToString()!;

    public void Dispose() => _listener.Dispose();

    private static async Task ServeAsync(TcpClient client, int port, Intercept intercept)
    {
        using (client)
        {
            try
            {
                await using var server = await RedisClient.OpenAsync(port);
                using var commands = new StreamReader(client.GetStream(), Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
                using var replies = new StreamReader(server, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
                while (true)
                {
                    var frame = await ReadAsync(commands);
                    var words = frame.Split("\r\n").Where((_, line) => line > 0 && line % 2 == 0);
                    var reply = await intercept(string.Join(' ', words), async () =>
                    {
                        await server.WriteAsync(Encoding.Latin1.GetBytes(frame));
                        return await ReadAsync(replies);
                    });
                    await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(reply));
                }
            }
            catch (IOException)
            {
                // One side has closed its connection.
            }
        }
    }

    private static async Task<string> ReadAsync(StreamReader reader)
    {
        var line = await reader.ReadLineAsync() ?? throw new EndOfStreamException();
        var frame = new StringBuilder(line).Append("\r\n");
        var count = line[0] is '$' or '*' or '%' or '>' ? int.Parse(line[1..], CultureInfo.InvariantCulture) : -1;

        // A push of RESP3 travels with the reply that follows it.
        var parts = line[0] switch { '*' => count, '%' => 2 * count, '>' => count + 1, _ => 0 };
        for (var i = 0; i < parts; i++) frame.Append(await ReadAsync(reader));
        if (line[0] != '$' || count < 0) return frame.ToString();
        var text = new char[count + 2];
        return await reader.ReadBlockAsync(text) == text.Length ? frame.Append(text).ToString() : throw new EndOfStreamException();
    }

    private async Task AcceptAsync(int port, Intercept intercept)
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync();
                client.NoDelay = true;
                _ = ServeAsync(client, port, intercept);
            }
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The test has ended.
        }
    }
}
