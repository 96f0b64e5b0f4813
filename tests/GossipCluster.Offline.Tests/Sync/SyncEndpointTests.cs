using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;

namespace GossipCluster.Offline.Tests.Sync;

public sealed class SyncEndpointTests() : DeviceTest(port => port.UseHttps(Certificate))
{
    private static readonly X509Certificate2 Certificate = CreateCertificate();

    [Slow]
    [Fact]
    public async Task Over_HTTPS_an_upload_that_ends_a_poll_keeps_the_connection()
    {
        var handshakes = 0;
        ((SocketsHttpHandler)Link.InnerHandler!).SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) =>
        {
            Interlocked.Increment(ref handshakes);
            return shown?.GetCertHashString() == Certificate.Thumbprint;
        };
        var shop = await StartSyncedAsync(options: new());

        for (var i = 0; i < 3; i++)
        {
            await UntilAsync(() => Link.Requests.Last().ContainsKey("wait"));
            await CountAsync(shop);
            await UntilAsync(() => shop.Status.WaitingCount == 0);
        }

        Assert.Equal("""{"count":3}""", await StoredAsync("totals"));
        Assert.Equal(1, handshakes);
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var made = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), password: null);
    }
}
