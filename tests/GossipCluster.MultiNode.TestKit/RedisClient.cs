using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A connection in the protocol of Redis that shows exactly what was sent. Each character stands for one byte.</summary>
/// <remarks>Replies look like <c>+OK</c>, <c>-ERR no</c>, <c>:1</c>, <c>text</c>, <c>$-1</c> and <c>*[a b]</c>.</remarks>
/// <param name="stream">The connection. The client disposes it.</param>
public sealed class RedisClient(Stream stream) : IDisposable
{
    /// <summary>Stands for the reply if the server has closed the connection.</summary>
    public const string Closed = "(closed)";

    private readonly StreamReader _reader = new(stream, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);

    /// <summary>How long to wait for a reply.</summary>
    public TimeSpan Patience { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>Connects to a port on loopback.</summary>
    public static async Task<RedisClient> ConnectAsync(int port) => new(await OpenAsync(port));

    /// <summary>Opens a connection to a port on loopback.</summary>
    public static async Task<Stream> OpenAsync(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException refused)
        {
            socket.Dispose();
            throw new IOException(refused.Message, refused);
        }
    }

    /// <summary>Sends commands as one pipeline, and returns their replies. Both are separated by semicolons: <c>SET k 1; INCR k</c>.</summary>
    public async Task<string> RunAsync(string commands)
    {
        var all = commands.Split("; ");
        await SendAsync(string.Concat(all.Select(command => command.Split(' ')).Select(words => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}")));
        for (var i = 0; i < all.Length; i++) all[i] = await ReadAsync();
        return string.Join("; ", all);
    }

    /// <summary>Sends one command, whose words may contain spaces, and returns its reply.</summary>
    public async Task<string> CallAsync(params string[] words)
    {
        await SendAsync($"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}");
        return await ReadAsync();
    }

    /// <summary>Sends any bytes.</summary>
    public async Task SendAsync(string bytes) => await stream.WriteAsync(Encoding.Latin1.GetBytes(bytes));

    /// <summary>Reads the next reply or message.</summary>
    public async Task<string> ReadAsync()
    {
        try
        {
            return await ReadNextAsync().WaitAsync(Patience);
        }
        catch (IOException)
        {
            return Closed;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reader.Dispose();

    private async Task<string> ReadNextAsync()
    {
        var line = await _reader.ReadLineAsync() ?? throw new EndOfStreamException();
        if (line[0] is not ('$' or '=' or '*' or '%' or '~' or '>') || line[1] == '-') return line;
        var count = int.Parse(line[1..], CultureInfo.InvariantCulture);
        if (line[0] is '$' or '=')
        {
            var text = new char[count + 2];
            if (await _reader.ReadBlockAsync(text) != text.Length) throw new EndOfStreamException();
            return (line[0] == '=' ? "=" : "") + new string(text, 0, count);
        }

        var items = new string[line[0] == '%' ? 2 * count : count];
        for (var i = 0; i < items.Length; i++) items[i] = await ReadNextAsync();
        return $"{line[0]}[{string.Join(' ', items)}]";
    }
}
