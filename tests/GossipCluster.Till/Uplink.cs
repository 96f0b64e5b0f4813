using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace GossipCluster.Till;

/// <summary>How a till reaches headquarters: with HTTPS, through a proxy.</summary>
/// <param name="Certificate">The only certificate that the till trusts, in Base64.</param>
public sealed record Uplink(Uri Url, Uri Proxy, string Certificate)
{
    public const string ShopHeader = "Shop";

    public HttpClient ClientOf(string shop)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(X509CertificateLoader.LoadCertificate(Convert.FromBase64String(Certificate)));

        var handler = new SocketsHttpHandler { Proxy = new WebProxy(Proxy), SslOptions = { CertificateChainPolicy = trust } };
        return new HttpClient(handler) { BaseAddress = Url, DefaultRequestHeaders = { { ShopHeader, shop } } };
    }
}
