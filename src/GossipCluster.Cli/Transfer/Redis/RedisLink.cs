using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using GossipCluster.Cli.Writing;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>A pipelined connection to a server with the protocol of Redis. It repeats what failed for a passing reason.</summary>
internal sealed class RedisLink : IAsyncDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(1);

    // The handshake of StackExchange.Redis. Without this list it would also subscribe, and test some servers with a SET.
    private static readonly string[] Handshake = ["AUTH", "HELLO", "PING", "ECHO", "SELECT", "INFO", "CLUSTER", "ASKING", "QUIT"];

    private readonly ConnectionMultiplexer _connection;
    private readonly string _name;
    private readonly RetryTimes _times;
    private int _disconnects;

    private RedisLink(ConnectionMultiplexer connection, string name, RetryTimes times)
    {
        (_connection, _name, _times) = (connection, name, times);
        connection.ConnectionFailed += (_, _) => Interlocked.Increment(ref _disconnects);
    }

    /// <summary>How often a connection was lost. The library connects again by itself.</summary>
    public int Disconnects => Volatile.Read(ref _disconnects);

    /// <summary>One server, or all nodes of a Redis Cluster.</summary>
    public IServer[] Servers => _connection.GetServers();

    /// <param name="options">The address, the password and TLS.</param>
    /// <param name="name">The server, for messages.</param>
    /// <param name="commands">The only commands that the connection may send.</param>
    /// <param name="times">How long it repeats a command.</param>
    /// <param name="adviceOf">What to do about a failure to connect.</param>
    /// <exception cref="CommandException">There is no connection.</exception>
    public static async Task<RedisLink> ConnectAsync(
        ConfigurationOptions options, string name, IEnumerable<string> commands, RetryTimes times, Func<ConnectFailure, string> adviceOf)
    {
        options = options.Clone();
        options.CommandMap = CommandMap.Create([.. Handshake, .. commands], available: true);
        (options.TieBreaker, options.ConfigurationChannel, options.Protocol) = (string.Empty, string.Empty, RedisProtocol.Resp2);
        (options.AllowAdmin, options.IncludeDetailInExceptions, options.AbortOnConnectFail, options.ConnectRetry) = (true, false, true, 1);
        (options.ConnectTimeout, options.AsyncTimeout) = ((int)ConnectTimeout.TotalMilliseconds, (int)ReplyTimeout.TotalMilliseconds);

        // After a failure, the library waits for its whole timeout, and then throws without the cause.
        var cause = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        options.ConnectionAttemptCompleted += (_, attempt) =>
        {
            if (attempt.Exception is { } failed && options.EndPoints[0].Equals(attempt.EndPoint)) cause.TrySetResult(failed);
        };
        var connecting = ConnectionMultiplexer.ConnectAsync(options);
        await Task.WhenAny(connecting, cause.Task);
        if (connecting.IsCompletedSuccessfully) return new RedisLink(await connecting, name, times);
        _ = connecting.ContinueWith(
            late => late.Result.Dispose(), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
        await Task.WhenAny(cause.Task, Task.Delay(TimeSpan.FromSeconds(1)));
        var (failure, reason) = Explain(cause.Task.IsCompleted ? await cause.Task : null, connecting.Exception);
        throw new CommandException($"Cannot connect to {name}: {reason.TrimEnd('.')}. {adviceOf(failure)}");
    }

    /// <summary>The first word of an error, such as <c>WRONGTYPE</c>.</summary>
    public static string CodeOf(RedisServerException error) => error.Message.Split(' ', 2)[0];

    /// <summary>Sends a command once. Commands are pipelined in the order of the calls.</summary>
    public Task<RedisResult> SendAsync(int database, string command, params object[] args) =>
        _connection.GetDatabase(database).ExecuteAsync(command, args);

    /// <summary>Sends a command that may be repeated.</summary>
    public Task<RedisResult> AskAsync(int database, string command, object[] args, CancellationToken cancel) =>
        RepeatAsync(() => SendAsync(database, command, args), cancel);

    /// <summary>Sends commands once, in one piece. A reply is null if its command failed.</summary>
    public async Task<RedisResult?[]> TryAllAsync(int database, IEnumerable<(string Command, object[] Args)> commands)
    {
        var batch = _connection.GetDatabase(database).CreateBatch();
        var sent = commands.Select(call => batch.ExecuteAsync(call.Command, call.Args)).ToArray();
        batch.Execute();

        // After the last reply the others are there too, so this waits only once.
        var replies = new RedisResult?[sent.Length];
        for (var i = sent.Length - 1; i >= 0; i--)
        {
            await ((Task)sent[i]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            replies[i] = sent[i].IsCompletedSuccessfully ? await sent[i] : null;
        }

        return replies;
    }

    /// <summary>The lines of INFO; null if the user may not read them.</summary>
    public async Task<string[]?> InfoAsync(IServer server, CancellationToken cancel, params object[] sections)
    {
        try
        {
            return ((string)(await RepeatAsync(() => server.ExecuteAsync("INFO", sections), cancel))!).Split("\r\n");
        }
        catch (RedisServerException)
        {
            return null;
        }
    }

    /// <summary>The names of the keys on one server, page by page. A name can appear on several pages.</summary>
    public async IAsyncEnumerable<byte[][]> ScanAsync(
        IServer server, int database, string? match, [EnumeratorCancellation] CancellationToken cancel)
    {
        const int pageKeys = 4000;
        var cursor = "0";
        do
        {
            object[] args = match is null ? [cursor, "COUNT", pageKeys] : [cursor, "MATCH", match, "COUNT", pageKeys];
            var page = await RepeatAsync(() => server.ExecuteAsync(database, "SCAN", args), cancel);
            cursor = (string)page[0]!;
            foreach (var names in ((byte[][])page[1]!).Distinct(RedisName.ByContent).Chunk(2 * pageKeys)) yield return names;
        }
        while (cursor != "0");
    }

    /// <summary>Runs steps again from their beginning while the server is away or refuses for a passing reason.</summary>
    /// <exception cref="RedisServerException">The server refuses for another reason.</exception>
    /// <exception cref="CommandException">The trouble does not end.</exception>
    public async Task<T> RepeatAsync<T>(Func<Task<T>> steps, CancellationToken cancel)
    {
        for (long? failedAt = null; ; failedAt ??= Stopwatch.GetTimestamp())
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                return await steps();
            }
            catch (Exception failed) when (PauseAfter(failed) is { } pause)
            {
                if (failedAt is { } first && Stopwatch.GetElapsedTime(first) >= _times.Patience)
                {
                    var trouble = failed is RedisServerException ? $"refuses: {failed.Message.TrimEnd('.')}" : "does not answer";
                    throw new CommandException($"The import has stopped, because {_name} {trouble}. When that is solved, run it again.");
                }

                await Task.Delay(pause, cancel);
            }
        }
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static (ConnectFailure Failure, string Reason) Explain(params Exception?[] causes)
    {
        var all = new List<Exception>();
        foreach (var outer in causes)
        {
            for (var inner = outer; inner is not null; inner = inner.InnerException) all.Add(inner);
        }

        if (all.OfType<AuthenticationException>().FirstOrDefault() is { } tls) return (ConnectFailure.Tls, tls.GetBaseException().Message);
        if (all.OfType<SocketException>().FirstOrDefault() is { SocketErrorCode: not SocketError.ConnectionReset } socket)
            return (ConnectFailure.Address, socket.Message);

        // An error in the handshake has no type of its own.
        var isRefused = all.Exists(one => one is RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure });
        return Says("WRONGPASS") || Says("NOAUTH") || isRefused ? (ConnectFailure.Password, "the password is missing or wrong")
            : Says("NOPERM") ? (ConnectFailure.Password, "the user lacks a permission")
            : Says("LOADING") ? (ConnectFailure.Loading, "it is starting")
            : Says("DENIED") ? (ConnectFailure.Password, "it is in protected mode, and needs a password for other machines")
            : (ConnectFailure.Protocol, "no Redis server answers");

        bool Says(string word) => all.Exists(one => one.Message.Contains(word, StringComparison.Ordinal));
    }

    private TimeSpan? PauseAfter(Exception failed) => failed switch
    {
        RedisServerException error => CodeOf(error) switch
        {
            "UNCERTAIN" => _times.PauseWhenUncertain,
            "TRYAGAIN" or "UNAVAILABLE" or "LOADING" or "OOM" or "BUSY" or "CLUSTERDOWN" or "MASTERDOWN" => _times.Pause,
            _ => null,
        },
        RedisConnectionException or RedisTimeoutException => _times.PauseWhenUncertain,
        _ => null,
    };
}

/// <summary>Why there is no connection.</summary>
internal enum ConnectFailure
{
    Address,
    Tls,
    Password,
    Loading,
    Protocol,
}
