using System.Buffers;
using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace GossipCluster.Node.Http.Server;

/// <summary>Supports HTTP/2 without TLS ("prior knowledge") on the same port as HTTP/1.1.</summary>
/// <remarks>
/// Kestrel uses HTTP/2 only if TLS has negotiated it, and always HTTP/1.1 without TLS (dotnet/aspnetcore#56984). An HTTP/2 client first sends a fixed preface, with which no
/// HTTP/1.1 request starts. If the preface is there, this class tells Kestrel that <c>h2</c> was negotiated. The scheme of a request then comes from the request itself
/// (<c>AllowAlternateSchemes</c>).
/// </remarks>
internal sealed class Http2Preface : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    private static readonly byte[] Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray();

    public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();

    public X509Certificate2? ClientCertificate { get; set; }

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult<X509Certificate2?>(null);

    /// <summary>Runs for each connection.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="next">The rest of the pipeline.</param>
    /// <param name="patience">How long to wait for the first bytes. HTTP/1.1 clients may connect long before their first request; HTTP/2 clients send the preface at once.</param>
    public static async Task RunAsync(ConnectionContext connection, ConnectionDelegate next, TimeSpan patience)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(connection.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>().ConnectionClosedRequested);
        deadline.CancelAfter(patience);
        try
        {
            if (await IsNextAsync(connection.Transport.Input, deadline.Token))
            {
                var negotiated = new Http2Preface();
                connection.Features.Set<ITlsConnectionFeature>(negotiated);
                connection.Features.Set<ITlsApplicationProtocolFeature>(negotiated);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            // The connection is idle, closing or broken. Kestrel handles these cases.
        }

        await next(connection);
    }

    /// <summary>Checks the first bytes without consuming them.</summary>
    private static async Task<bool> IsNextAsync(PipeReader input, CancellationToken cancel)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancel);
            var begin = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, Preface.Length)).ToArray();
            var mayBe = Preface.AsSpan().StartsWith(begin);
            var isDecided = !mayBe || begin.Length == Preface.Length || read.IsCompleted;
            input.AdvanceTo(read.Buffer.Start, isDecided ? read.Buffer.Start : read.Buffer.End);
            if (isDecided) return mayBe && begin.Length == Preface.Length;
        }
    }
}
