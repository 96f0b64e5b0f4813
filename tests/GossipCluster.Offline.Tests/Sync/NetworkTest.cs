using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Offline.Tests.Sync;

/// <summary>For tests whose application serves HTTPS.</summary>
public abstract class NetworkTest : DeviceTest
{
    protected NetworkTest(HttpProtocols protocols = HttpProtocols.Http1AndHttp2)
        : base(port => port.UseHttps(Certificate).Protocols = protocols) => Trusting((SocketsHttpHandler)Link.InnerHandler!);

    protected static X509Certificate2 Certificate { get; } = CreateCertificate();

    protected static SocketsHttpHandler Trusting(SocketsHttpHandler handler)
    {
        handler.UseProxy = false;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == Certificate.Thumbprint;
        return handler;
    }

    /// <summary>Puts a router between the devices and the application.</summary>
    private protected Router StartRouter()
    {
        var router = new Router(new Uri(Url).Port);
        Http.BaseAddress = new UriBuilder(Url) { Port = router.Port }.Uri;
        return router;
    }

    /// <summary>Has the client "office", with the handlers of an Aspire application.</summary>
    private protected ServiceProvider AspireServices()
    {
        var configuration = new ConfigurationManager { ["services:office:https:0"] = Http.BaseAddress!.ToString() };
        var services = new ServiceCollection().AddSingleton<IConfiguration>(configuration);
        services.AddServiceDiscoveryCore().AddConfigurationServiceEndpointProvider();

        var client = services.AddHttpClient("office", http => http.BaseAddress = new Uri("https+http://office"));
        client.ConfigurePrimaryHttpMessageHandler(() => Trusting(new SocketsHttpHandler()));
        client.AddStandardResilienceHandler();
        client.AddServiceDiscovery();
        return services.BuildServiceProvider();
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var made = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), password: null);
    }
}
