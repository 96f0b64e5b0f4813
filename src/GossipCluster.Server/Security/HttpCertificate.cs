using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GossipCluster.Node.Security;

/// <summary>The certificate for HTTPS, from PEM files that are read again while the node runs.</summary>
/// <remarks>
/// Certbot, cert-manager and mounted Kubernetes secrets replace the files in different ways, and file events miss some of them. So the node compares the content once a minute. If
/// new files cannot be used, for example because only one of the two has been replaced yet, the node keeps the old certificate.
/// </remarks>
internal sealed partial class HttpCertificate
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    private readonly string _certificateFile;
    private readonly string _keyFile;
    private readonly TimeProvider _clock;
    private readonly ILogger _log;
    private readonly Lock _lock = new();
    private long _checkedAt;
    private PemFiles _content;
    private Loaded _current;

    /// <summary>Loads the certificate.</summary>
    /// <param name="certificateFile">The certificate, followed by those of intermediate authorities.</param>
    /// <param name="keyFile">Its private key.</param>
    /// <param name="clock">For the time of the next check.</param>
    /// <param name="log">Receives a warning if new files cannot be used.</param>
    /// <exception cref="CryptographicException">The files cannot be read, or do not contain a certificate and its key.</exception>
    public HttpCertificate(string certificateFile, string keyFile, TimeProvider clock, ILogger log)
    {
        (_certificateFile, _keyFile, _clock, _log, _checkedAt) = (certificateFile, keyFile, clock, log, clock.GetTimestamp());
        _content = Read();
        _current = Load(_content);
    }

    /// <summary>When the current certificate expires.</summary>
    public DateTimeOffset End => new(Current.Certificate.NotAfter);

    /// <summary>The settings for a new connection.</summary>
    public SslServerAuthenticationOptions Options => new()
    {
        ServerCertificateContext = Current.Context,
        ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11],
    };

    /// <summary>Whether this node accepts the certificate of another one, or its own: any that the machine trusts, and this one, which all nodes may share.</summary>
    public bool Accepts(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        errors == SslPolicyErrors.None || (certificate is X509Certificate2 shown && shown.RawDataMemory.Span.SequenceEqual(Current.Certificate.RawDataMemory.Span));

    private Loaded Current
    {
        get
        {
            if (_clock.GetElapsedTime(Interlocked.Read(ref _checkedAt)) < CheckInterval) return Volatile.Read(ref _current);
            lock (_lock)
            {
                if (_clock.GetElapsedTime(_checkedAt) >= CheckInterval) Refresh();
                return _current;
            }
        }
    }

    private void Refresh()
    {
        Interlocked.Exchange(ref _checkedAt, _clock.GetTimestamp());
        try
        {
            var content = Read();
            if (content == _content) return;
            Volatile.Write(ref _current, Load(content));
            _content = content;
            var end = _current.Certificate.NotAfter.ToUniversalTime();
            SayReplaced(_log, end);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            SayKept(_log, _certificateFile, error.Message);
        }
    }

    private PemFiles Read() => PemFiles.Read(_certificateFile, _keyFile);

    private static Loaded Load(PemFiles files)
    {
        // Windows uses a private key only if it comes from a PKCS #12 file.
        using var pem = files.Load();
        var certificate = X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), null);
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(files.Certificates);
        return new Loaded(certificate, SslStreamCertificateContext.Create(certificate, authorities, offline: true));
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "HTTPS uses a new certificate, which expires at {End:u}")]
    private static partial void SayReplaced(ILogger log, DateTime end);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The new certificate in {File} cannot be used: {Reason} HTTPS keeps the old one")]
    private static partial void SayKept(ILogger log, string file, string reason);

    private sealed record Loaded(X509Certificate2 Certificate, SslStreamCertificateContext Context);
}
