using System.Net;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Tests.Network;

public sealed class SlowClientConnectionTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_client_reaches_nodes_whose_handshake_takes_longer_than_its_connect_timeout(int nodes)
    {
        LongTests.Require();
        using var certificate = new LinkIdentity(ClusterSecret.TryParse(ClusterSecret.Create())!, NullLogger.Instance).CreateCertificate();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        await using var server = builder.Build();
        server.Run(http => http.Response.WriteAsync("7", http.RequestAborted));
        await server.StartAsync(Cancel);
        await using var relay = ByteRelay.To("127.0.0.1", new Uri(server.Urls.Single()).Port);
        relay.StartDelay = TimeSpan.FromSeconds(2.5);
        using var client = new GossipClusterClient(new GossipClusterClientOptions
        {
            Nodes = [.. Enumerable.Repeat(new Uri($"https://127.0.0.1:{relay.Port}"), nodes)],
            CertificateCheck = (_, shown, _, _) => certificate.Equals(shown),
            RequestTimeout = TimeSpan.FromMinutes(1),
        });

        Assert.Equal(7, (await client.JsonAsync(HttpMethod.Get, "/any", cancel: Cancel)).GetInt32());
    }
}
