using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Checks ports and data directory before anything starts, so that problems are reported as messages and not as exceptions of libraries.</summary>
internal static class Preflight
{
    public static IEnumerable<string> ErrorsOf(NodeOptions options)
    {
        _ = HostPort.TryParse(options.Remote, out var remote);
        if (options.RemoteBind.Length == 0 && ListenError(remote) is { } remoteError) yield return $"--remote: this node cannot listen on {remote}: {remoteError}";
        var bind = HostPort.TryParse(options.RemoteBind, out var given) ? given : remote with { Host = options.RemoteBind };
        if (options.RemoteBind.Length > 0 && ListenError(bind) is { } bindError)
            yield return $"--remote-bind: this node cannot listen on {bind}: {bindError}";
        var http = new Uri(options.Http);
        if (ListenError(new HostPort(ServedHost(http), http.Port)) is { } httpError) yield return $"--http: this node cannot listen on {options.Http}: {httpError}";
        if (HostPort.TryParse(options.Redis, out var redis) && ListenError(redis) is { } redisError) yield return $"--redis: this node cannot listen on {redis}: {redisError}";
        if (HostPort.TryParse(options.RedisAtomic, out var atomic) && ListenError(atomic) is { } atomicError)
            yield return $"--redis-atomic: this node cannot listen on {atomic}: {atomicError}";
        if (CertificateError(options) is { } certificateError) yield return certificateError;
        if (DirectoryError(options) is { } dataError) yield return $"--data '{options.Data}' cannot be used: {dataError}";
    }

    /// <summary>Other users of the machine cannot read the data. A directory that exists keeps its mode.</summary>
    public static void CreateDataDirectory(string path)
    {
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    // If the host is a name, HTTP is served on all addresses. This also works before DNS knows the name.
    private static string ServedHost(Uri http) => IPAddress.TryParse(http.DnsSafeHost, out _) || http.IsLoopback ? http.DnsSafeHost : IPAddress.Any.ToString();

    private static string? ListenError(HostPort address)
    {
        try
        {
            var ip = IPAddress.TryParse(address.Host, out var literal) ? literal : Dns.GetHostAddresses(address.Host).FirstOrDefault(IPAddress.Loopback);

            // Bound, but not listening: a client that came now would be disconnected without an answer.
            using var socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(ip, address.Port));
            return null;
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            return error.Message;
        }
    }

    private static string? CertificateError(NodeOptions options)
    {
        if (options.HttpCertificate.Length == 0) return null;
        try
        {
            using var certificate = PemFiles.Read(options.HttpCertificate, options.HttpKey).Load();
            return null;
        }
        catch (CryptographicException error)
        {
            return error.Message;
        }
    }

    private static string? DirectoryError(NodeOptions options)
    {
        var path = options.Data;
        try
        {
            CreateDataDirectory(path);
            var provider = Enum.Parse<StorageProvider>(options.StorageProvider, ignoreCase: true);
            return DataDirectory.Claim(new StorageOptions { Provider = provider, DataDirectory = path, Owner = options.Name });
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            return error.Message;
        }
    }
}
