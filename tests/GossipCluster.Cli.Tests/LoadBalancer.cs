using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Forwarder;

namespace GossipCluster.Cli.Tests;

/// <summary>Accepts plain HTTP on loopback, and sends each request to the next node over HTTPS.</summary>
internal sealed class LoadBalancer : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly HttpMessageInvoker _client;
    private readonly Func<int[]> _ports;
    private int _turn;

    /// <param name="ports">The ports of the nodes that run now.</param>
    /// <param name="certificate">The certificate of all nodes.</param>
    public LoadBalancer(Func<int[]> ports, X509Certificate2 certificate)
    {
        _ports = ports;
        _client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            SslOptions = { RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Equals(shown) },
        });
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0));
        builder.Services.AddHttpForwarder();
        _server = builder.Build();
        _server.Run(ForwardAsync);
    }

    /// <summary>Returns its address.</summary>
    public async Task<string> StartAsync()
    {
        await _server.StartAsync(TestContext.Current.CancellationToken);
        return _server.Urls.Single();
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _client.Dispose();
    }

    private async Task ForwardAsync(HttpContext http)
    {
        var ports = _ports();
        var port = ports[Interlocked.Increment(ref _turn) % ports.Length];
        await _server.Services.GetRequiredService<IHttpForwarder>().SendAsync(http, $"https://127.0.0.1:{port}", _client);
    }
}
