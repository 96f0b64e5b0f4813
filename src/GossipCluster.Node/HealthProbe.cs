using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Checks whether the node on this machine is alive. Containers use it as their health check, because the image has neither a shell nor an HTTP client.</summary>
/// <remarks>
/// It runs again and again during the life of a container, so it uses only a socket and loads almost no code. It checks whether the node is alive, not whether it is ready:
/// killing a node that waits for other nodes or reads a large disk would not help.
/// </remarks>
internal static class HealthProbe
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>Returns 0 if the node reports that it is alive. Otherwise it returns 1 and writes the reason to standard error.</summary>
    /// <param name="http">The value of <see cref="NodeCommand.HttpVariable"/>; null or empty for the default address.</param>
    public static async Task<int> RunAsync(string? http)
    {
        if (string.IsNullOrEmpty(http)) http = new NodeOptions().Http;
        if (!Uri.TryCreate(http, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
        {
            await Console.Error.WriteLineAsync(
                $"{NodeCommand.HttpVariable} is not a valid address. Write http://HOST:PORT or https://HOST:PORT.");
            return ExitCode.Failed;
        }

        using var patience = new CancellationTokenSource(Patience);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(HostOf(address), address.Port, patience.Token);
            await using var stream = address.Scheme == Uri.UriSchemeHttps ? await EncryptAsync(client.GetStream(), patience.Token) : client.GetStream();
            await stream.WriteAsync("GET /health/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"u8.ToArray(), patience.Token);
            using var reader = new StreamReader(stream);
            var status = await reader.ReadLineAsync(patience.Token);
            if (status?.Split(' ') is [_, "200", ..]) return ExitCode.Clean;
            await Console.Error.WriteLineAsync($"{address} answered: {status ?? "nothing"}");
        }
        catch (Exception error) when (error is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"{address} does not answer: {error.Message}");
        }

        return ExitCode.Failed;
    }

    [SuppressMessage("Security", "CA5359", Justification = "The request contains no secret, and the certificate may not name the loopback address.")]
    private static async Task<Stream> EncryptAsync(Stream plain, CancellationToken cancel)
    {
        var tls = new SslStream(plain, leaveInnerStreamOpen: false, (_, _, _, _) => true);
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "localhost" }, cancel);
        return tls;
    }

    /// <summary>A node that listens on all addresses is reachable on loopback. It does so with a host name too.</summary>
    private static IPAddress HostOf(Uri address) =>
        IPAddress.TryParse(address.DnsSafeHost, out var ip) && !ip.Equals(IPAddress.Any) && !ip.Equals(IPAddress.IPv6Any)
            ? ip
            : IPAddress.Loopback;
}
