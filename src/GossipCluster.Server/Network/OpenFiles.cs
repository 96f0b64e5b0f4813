using System.Net;
using System.Runtime.InteropServices;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace GossipCluster.Node.Network;

/// <summary>Closes new connections near the limit of open files, so that the disk and other nodes still get some.</summary>
/// <remarks>
/// Unix gives each new file the lowest free number. So the number of a socket says that at least so many files are open, and the numbers
/// that connections may not keep stay free. The check is in the loop that accepts, which is faster than any middleware could close.
/// </remarks>
/// <param name="sockets">Kestrel's transport.</param>
/// <param name="keptPart">Connections leave this part of the limit free: 4 for a quarter.</param>
/// <param name="log">Receives at most one warning a minute.</param>
internal sealed partial class OpenFiles(IConnectionListenerFactory sockets, int keptPart, ILogger log) : IConnectionListenerFactory
{
    /// <summary>The part that clients leave free.</summary>
    public const int KeptFromClients = 4;

    /// <summary>The part that other nodes leave free.</summary>
    public const int KeptFromNodes = 16;

    // The parts are those of at most this limit, because the disk and other nodes need no more.
    private const int CountedMax = 8192;

    // Beyond their part, clients get a few more connections for a short time, so that health checks and operators are answered.
    private const int GuestsMax = 16;
    private static readonly TimeSpan GuestTime = TimeSpan.FromSeconds(2);

    private static long _clientsRefused;

    private readonly RareWarning _warning = new();

    /// <summary>How many files the process may have open when it accepts a client.</summary>
    public static long ClientsMax => NumberMax(ReadLimit(), KeptFromClients);

    /// <summary>How many connections of clients the process has closed for lack of files.</summary>
    public static long ClientsRefused => Volatile.Read(ref _clientsRefused);

    /// <summary>Replaces the transport of a server. Call it after Kestrel was added.</summary>
    public static void Guard(IServiceCollection services, int keptPart) =>
        services.AddSingleton<IConnectionListenerFactory>(provider => new OpenFiles(
            ActivatorUtilities.CreateInstance<SocketTransportFactory>(provider),
            keptPart,
            provider.GetRequiredService<ILoggerFactory>().CreateLogger("gossip/http")));

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(this, await sockets.BindAsync(endpoint, cancellationToken));

    /// <summary>An operator can change the limit while the process runs. Windows has none.</summary>
    private static long ReadLimit() =>
        (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && GetLimit(OperatingSystem.IsLinux() ? 7 : 8, out var limit) == 0
            ? long.CreateSaturating(limit.Soft)
            : long.MaxValue;

    private static long NumberMax(long limit, int keptPart) => limit - (Math.Min(limit, CountedMax) / keptPart);

    private static async Task CloseSoonAsync(ConnectionContext connection)
    {
        await Task.Delay(GuestTime, CancellationToken.None);
        connection.Abort(new ConnectionAbortedException("There are too many open files."));
    }

    private bool Admits(ConnectionContext connection)
    {
        var (number, limit) = ((long?)connection.Features.Get<IConnectionSocketFeature>()?.Socket.Handle ?? 0, ReadLimit());
        var excess = number - NumberMax(limit, keptPart);
        if (excess < 0) return true;
        if (_warning.IsDue()) SayRefused(log, number, limit);
        if (keptPart == KeptFromClients) Interlocked.Increment(ref _clientsRefused);
        if (keptPart != KeptFromClients || excess >= GuestsMax) return false;
        _ = CloseSoonAsync(connection);
        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "The node closes new connections: it has {Open} open files, and the limit is {Limit}. It keeps the rest for its disk and other "
        + "nodes. Raise the limit (ulimit -n, or LimitNOFILE in systemd), or open fewer connections")]
    private static partial void SayRefused(ILogger log, long open, long limit);

    [DllImport("libc", EntryPoint = "getrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetLimit(int resource, out ResourceLimit limit);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct ResourceLimit(nuint Soft, nuint Hard);

    private sealed class Listener(OpenFiles files, IConnectionListener inner) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await inner.AcceptAsync(cancellationToken) is { } connection)
            {
                if (files.Admits(connection)) return connection;
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
