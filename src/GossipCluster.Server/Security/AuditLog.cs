using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Security;

/// <summary>Logs who changes the cluster, and who is refused. Reads and writes of data are not logged, except for backups.</summary>
internal sealed partial class AuditLog(ILoggerFactory loggers, TimeProvider clock)
{
    private const int AddressesMax = 10_000;
    private const int PathLengthMax = 200;
    private static readonly TimeSpan RefusalInterval = TimeSpan.FromSeconds(1);

    private readonly ILogger _log = loggers.CreateLogger("audit");
    private readonly ConcurrentDictionary<IPAddress, long> _refusals = new();

    /// <summary>Adds a change that was requested, and its outcome.</summary>
    public void Add(HttpContext http, string change, string outcome) =>
        Add(http.Connection.RemoteIpAddress, http.User as Caller, change, outcome);

    /// <inheritdoc cref="Add(HttpContext, string, string)"/>
    public void Add(IPAddress? address, Caller? caller, string change, string outcome)
    {
        var name = NameOf(caller);
        LogChange(name, address, change, outcome);
    }

    /// <summary>Adds a refusal: at most one each second for each address, so that a client cannot fill the log.</summary>
    public void Refused(HttpContext http, string reason) => Refused(http.Connection.RemoteIpAddress, http.User as Caller, http.Request.Method, PathOf(http), reason);

    /// <inheritdoc cref="Refused(HttpContext, string)"/>
    public void Refused(IPAddress? address, Caller? caller, string method, string path, string reason)
    {
        address ??= IPAddress.None;
        var now = clock.GetTimestamp();
        if (_refusals.TryGetValue(address, out var before) && clock.GetElapsedTime(before, now) < RefusalInterval) return;
        if (_refusals.Count >= AddressesMax) _refusals.Clear();
        _refusals[address] = now;
        var name = NameOf(caller);
        LogRefusal(name, address, method, path, reason);
    }

    /// <summary>The path as the client sent it, without parameters.</summary>
    private static string PathOf(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        return target[..Math.Min(PathLengthMax, target.IndexOf('?', StringComparison.Ordinal) is >= 0 and var end ? end : target.Length)];
    }

    private static string NameOf(Caller? caller) => caller is { Name.Length: > 0 } ? $"'{caller.Name}'" : "somebody";

    [LoggerMessage(Level = LogLevel.Information, Message = "{Caller} at {Address} requested {Change}: {Outcome}")]
    private partial void LogChange(string caller, IPAddress? address, string change, string outcome);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Refused {Caller} at {Address}: {Method} {Path}: {Reason}")]
    private partial void LogRefusal(string caller, IPAddress address, string method, string path, string reason);
}
