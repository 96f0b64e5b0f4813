using System.Collections.Concurrent;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Http.Server;

/// <summary>Closes connections that are still busy some time after the node has started to stop.</summary>
/// <remarks>Kestrel waits for every request to finish. A slow client could otherwise use up the time that the node needs to hand off data and close its storage.</remarks>
internal sealed class OpenConnections
{
    private readonly ConcurrentDictionary<string, ConnectionContext> _open = new(StringComparer.Ordinal);
    private readonly HttpOptions _options;

    public OpenConnections(HttpOptions options, IHostApplicationLifetime process)
    {
        _options = options;
        process.ApplicationStopping.Register(() => _ = EndAsync());
    }

    /// <summary>Runs for each connection.</summary>
    public async Task RunAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        _open[connection.ConnectionId] = connection;
        try
        {
            await next(connection);
        }
        finally
        {
            _open.TryRemove(connection.ConnectionId, out _);
        }
    }

    private async Task EndAsync()
    {
        await Task.Delay(_options.StopPatience);
        foreach (var connection in _open.Values) connection.Abort(new ConnectionAbortedException("The node is stopping."));
    }
}
