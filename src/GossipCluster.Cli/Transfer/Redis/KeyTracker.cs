using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Collects the names of the keys that change or expire on one server, in any database, with CLIENT TRACKING BCAST.</summary>
/// <remarks>
/// It has a connection of its own. StackExchange.Redis gets these names only by a subscription, which needs a further permission, and it
/// would connect again without saying that names were lost.
/// </remarks>
internal sealed class KeyTracker : IAsyncDisposable
{
    private const long NamesBytesMax = 128 << 20;
    private const int NameOverheadBytes = 64;

    // So that the names do not gather in the server, and it does not close an idle connection.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(1);

    private readonly Stream _stream;
    private readonly StreamReader _replies;
    private readonly Predicate<byte[]> _isWanted;
    private readonly SemaphoreSlim _turn = new(1);
    private readonly PeriodicTimer _timer = new(PollInterval);
    private readonly HashSet<byte[]> _names = new(RedisName.ByContent);
    private Task _polling = Task.CompletedTask;
    private long _namesBytes;

    private KeyTracker(Stream stream, Predicate<byte[]> isWanted)
    {
        _stream = stream;
        _replies = new StreamReader(stream, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        _isWanted = isWanted;
    }

    /// <summary>Why names may be missing, as the end of a sentence about the server; null if none is.</summary>
    public string? Trouble { get; private set; }

    /// <summary>Returns null if the server does not name its keys to this user.</summary>
    /// <param name="options">The user, the password and TLS.</param>
    /// <param name="server">The address.</param>
    /// <param name="isWanted">Selects the names to keep.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<KeyTracker?> StartAsync(
        ConfigurationOptions options, EndPoint server, Predicate<byte[]> isWanted, CancellationToken cancel)
    {
        KeyTracker? tracker = null;
        try
        {
            tracker = new KeyTracker(await OpenAsync(options, server, cancel), isWanted);
            var user = string.IsNullOrEmpty(options.User) ? "default" : options.User;
            var hasLogin = !string.IsNullOrEmpty(options.User) || !string.IsNullOrEmpty(options.Password);
            await tracker.RunAsync(hasLogin ? ["HELLO", "3", "AUTH", user, options.Password ?? string.Empty] : ["HELLO", "3"], cancel);
            await tracker.RunAsync(["CLIENT", "TRACKING", "ON", "BCAST"], cancel);
            tracker._polling = tracker.PollAsync();
            return tracker;
        }
        catch (Exception failed)
        {
            if (tracker is not null) await tracker.DisposeAsync();
            if (IsOfConnection(failed) && !cancel.IsCancellationRequested) return null;
            throw;
        }
    }

    /// <summary>The names since the last call. Unless there is <see cref="Trouble"/>, they include all writes before this call.</summary>
    public async Task<byte[][]> TakeAsync(CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            // The server sends names after the replies of the same turn of its event loop. So only a second reply follows them all.
            await PingAsync(cancel);
            await PingAsync(cancel);
            cancel.ThrowIfCancellationRequested();

            byte[][] names = [.. _names];
            _names.Clear();
            _namesBytes = 0;
            return names;
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _stream.DisposeAsync();
        await _polling;
        _replies.Dispose();
        _turn.Dispose();
    }

    private static bool IsOfConnection(Exception failed) => failed
        is IOException or SocketException or AuthenticationException or FormatException or OperationCanceledException
        or ObjectDisposedException;

    private static async Task<Stream> OpenAsync(ConfigurationOptions options, EndPoint server, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ReplyTimeout);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, deadline.Token);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (!options.Ssl) return stream;

            var host = options.SslHost ?? (server is DnsEndPoint named ? named.Host : $"{((IPEndPoint)server).Address}");
            var tls = options.SslClientAuthenticationOptions?.Invoke(host) ?? new SslClientAuthenticationOptions { TargetHost = host };
            var secure = new SslStream(stream);
            await secure.AuthenticateAsClientAsync(tls, deadline.Token);
            return secure;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task PollAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            await _turn.WaitAsync();
            await PingAsync(CancellationToken.None);
            _turn.Release();
        }
    }

    private async Task PingAsync(CancellationToken cancel)
    {
        try
        {
            if (Trouble is null) await RunAsync(["PING"], cancel);
        }
        catch (Exception failed) when (IsOfConnection(failed))
        {
            Trouble ??= "was disconnected, and may have been written to meanwhile";
        }
    }

    /// <summary>Sends a command, and notes the names that arrive before its reply.</summary>
    private async Task RunAsync(string[] words, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(ReplyTimeout);
        var command = $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n"))}";
        await _stream.WriteAsync(Encoding.UTF8.GetBytes(command), deadline.Token);
        while (await ReadAsync(deadline.Token) is { Kind: '>' } push)
        {
            if (push.Items is [{ Text: "invalidate" }, var names]) Note(names);
        }
    }

    private void Note(Reply names)
    {
        if (names.Kind != '*') Trouble ??= "has run FLUSHALL or FLUSHDB";
        foreach (var name in names.Items.Select(item => Encoding.Latin1.GetBytes(item.Text)))
        {
            if (Trouble is null && _isWanted(name) && _names.Add(name)) _namesBytes += NameOverheadBytes + name.Length;
            if (_namesBytes > NamesBytesMax) Trouble ??= "has changed too many keys to check them all";
        }
    }

    /// <summary>Reads one value of RESP3. An error is thrown.</summary>
    private async Task<Reply> ReadAsync(CancellationToken cancel)
    {
        var line = await _replies.ReadLineAsync(cancel);
        if (line is null or "" or ['-', ..]) throw new IOException(line);
        var kind = line[0];
        if (kind is not ('$' or '*' or '>' or '%')) return new Reply(kind, line[1..], []);

        var count = int.Parse(line.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture);
        if (kind == '$')
        {
            var text = new char[count + "\r\n".Length];
            if (await _replies.ReadBlockAsync(text, cancel) < text.Length) throw new EndOfStreamException();
            return new Reply(kind, new string(text, 0, count), []);
        }

        List<Reply> items = [];
        while (items.Count < (kind == '%' ? 2 * count : count)) items.Add(await ReadAsync(cancel));
        return new Reply(kind, string.Empty, items);
    }

    private sealed record Reply(char Kind, string Text, List<Reply> Items);
}
