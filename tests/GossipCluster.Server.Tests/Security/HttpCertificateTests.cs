using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Node.Security;
using GossipCluster.Node.Tests.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Security;

public sealed class HttpCertificateTests : IDisposable
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-https-").FullName;
    private readonly FakeTimeProvider _clock = new(Start);

    private string CertificateFile => Path.Combine(_folder, "tls.crt");

    private string KeyFile => Path.Combine(_folder, "tls.key");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void New_files_are_used_within_a_minute()
    {
        Issue(Start.AddDays(30));
        var certificate = new HttpCertificate(CertificateFile, KeyFile, _clock, NullLogger.Instance);
        Assert.Equal(Start.AddDays(30), certificate.End);

        Issue(Start.AddDays(90));
        Assert.Equal(Start.AddDays(30), certificate.End);
        _clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(Start.AddDays(90), certificate.End);
        Assert.NotNull(certificate.Options.ServerCertificateContext);
    }

    [Fact]
    public void Files_that_do_not_fit_together_change_nothing()
    {
        Issue(Start.AddDays(30));
        var certificate = new HttpCertificate(CertificateFile, KeyFile, _clock, NullLogger.Instance);
        var key = File.ReadAllText(KeyFile);

        Issue(Start.AddDays(90));
        var next = File.ReadAllText(KeyFile);
        File.WriteAllText(KeyFile, key);
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(Start.AddDays(30), certificate.End);

        File.WriteAllText(KeyFile, next);
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(Start.AddDays(90), certificate.End);
    }

    [Theory]
    [InlineData("encrypted", "--http-key '.*' is encrypted")]
    [InlineData("missing", "--http-key '.*' must be a PEM file .* no such file")]
    [InlineData("other", "--http-key is damaged, or it is not the")]
    [InlineData("public", "--http-key '.*' contains no private key")]
    [InlineData("binary certificate", "--http-certificate '.*' must be a PEM file")]
    public void The_error_names_the_file_that_is_wrong(string fault, string message)
    {
        Issue(Start.AddDays(30));
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        if (fault == "encrypted") File.WriteAllText(KeyFile, other.ExportEncryptedPkcs8PrivateKeyPem("password", encryption));
        if (fault == "missing") File.Delete(KeyFile);
        if (fault == "other") File.WriteAllText(KeyFile, other.ExportPkcs8PrivateKeyPem());
        if (fault == "public") File.WriteAllText(KeyFile, other.ExportSubjectPublicKeyInfoPem());
        if (fault == "binary certificate") File.WriteAllBytes(CertificateFile, [0x30, 0x82, 0x01, 0x00]);
        var options = new GossipCluster.Node.Settings.NodeOptions
        {
            Name = "n1", Http = "https://127.0.0.1:0", Remote = "127.0.0.1:0", Data = _folder, HttpCertificate = CertificateFile,
                HttpKey = KeyFile,
        };

        Assert.Matches(message, Assert.Single(Preflight.ErrorsOf(options)));
    }

    [Fact]
    public void A_forged_certificate_with_the_same_names_and_number_is_refused()
    {
        Issue(Start.AddDays(30));
        var certificate = new HttpCertificate(CertificateFile, KeyFile, _clock, NullLogger.Instance);
        using var own = X509CertificateLoader.LoadCertificateFromFile(CertificateFile);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var forged = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .Create(own.IssuerName, X509SignatureGenerator.CreateForECDsa(key), Start.AddDays(-1), Start.AddDays(30), own.SerialNumberBytes.Span);
        Assert.Equal(own, forged);

        Assert.True(certificate.Accepts(this, own, null, SslPolicyErrors.RemoteCertificateChainErrors));
        Assert.False(certificate.Accepts(this, forged, null, SslPolicyErrors.RemoteCertificateChainErrors));
    }

    [Fact]
    public async Task New_connections_get_the_new_certificate()
    {
        Issue(Start.AddDays(30));
        await using var node = new MemoryNode { Certificate = new HttpCertificate(CertificateFile, KeyFile, _clock, NullLogger.Instance) };
        await node.InitializeAsync();
        Assert.Equal(Start.AddDays(30), await EndOfServedAsync(node));

        Issue(Start.AddDays(90));
        _clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(Start.AddDays(90), await EndOfServedAsync(node));
    }

    /// <summary>Sends a request over a new connection and returns when the certificate of the node expires.</summary>
    [SuppressMessage("Security", "CA5359", Justification = "The test looks at the certificate.")]
    private static async Task<DateTimeOffset> EndOfServedAsync(MemoryNode node)
    {
        var end = default(DateTimeOffset);
        using var handler = new SocketsHttpHandler
        {
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                {
                    end = new DateTimeOffset(((X509Certificate2)certificate!).NotAfter);
                    return true;
                },
            },
        };
        using var client = new HttpClient(handler);
        Assert.Equal("OK", await client.GetStringAsync(new Uri(node.Address, "/ping"), TestContext.Current.CancellationToken));
        return end;
    }

    private void Issue(DateTimeOffset end)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(Start.AddDays(-1), end);
        File.WriteAllText(CertificateFile, certificate.ExportCertificatePem());
        File.WriteAllText(KeyFile, key.ExportPkcs8PrivateKeyPem());
    }
}
