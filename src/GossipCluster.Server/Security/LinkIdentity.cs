using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Commands.Security;

namespace GossipCluster.Node.Security;

/// <summary>Mutual TLS between nodes, from the cluster secret alone.</summary>
/// <remarks>
/// At each start the node makes a key and a self-signed certificate. The certificate carries a proof: an HMAC of its public key, made with a key from the cluster secret. A node
/// accepts exactly the certificates whose proof is right. TLS itself shows that the other side has the private key, so a copied proof is worth nothing. Authorities, host names
/// and dates do not count: nothing expires, and a wrong clock cuts nobody off.
/// <para>
/// Certificates from a company's authority would have to be renewed, and would let any of its machines join. TLS 1.3 with a pre-shared key
/// would fit, but .NET does not offer that. Anybody who connects sees the proof, and could guess a weak secret offline, so the secret must
/// be random. Akka.Remote also runs in untrusted mode, in which peers reach only a few named actors.
/// </para>
/// </remarks>
internal sealed partial class LinkIdentity(ClusterSecret secret, ILogger log)
{
    private const int ProofBytes = HMACSHA256.HashSizeInBytes;
    private const int RefusedMax = 1_000;
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    private readonly ImmutableArray<byte[]> _keys = secret.KeysFor("gossip links 1");
    private readonly ConcurrentDictionary<string, long> _refused = new(StringComparer.Ordinal);

    private SslStreamCertificateContext? _context;

    /// <summary>Called with HOST:PORT of a node to which this one connected, and which has another secret.</summary>
    public Action<string>? Refused { get; set; }

    /// <summary>For a connection that this node opens.</summary>
    /// <param name="address">HOST:PORT of the other node.</param>
    public SslClientAuthenticationOptions ClientOptions(string address) => new()
    {
        TargetHost = "gossip-cluster",
        ClientCertificateContext = Context,
        CertificateChainPolicy = NoChain,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => Accepts(certificate, address, isOutgoing: true),
    };

    /// <summary>For a connection that another node opens.</summary>
    /// <param name="address">Its IP address.</param>
    public SslServerAuthenticationOptions ServerOptions(string address) => new()
    {
        ServerCertificateContext = Context,
        CertificateChainPolicy = NoChain,
        ClientCertificateRequired = true,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => Accepts(certificate, address, isOutgoing: false),
    };

    // Authorities do not count, so .NET need not look for them.
    private static X509ChainPolicy NoChain => new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };

    private SslStreamCertificateContext Context => LazyInitializer.EnsureInitialized(ref _context, () => SslStreamCertificateContext.Create(CreateCertificate(), additionalCertificates: null, offline: true));

    /// <summary>Creates the certificate of a node, with one proof for each secret.</summary>
    internal X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=gossip-cluster", key, HashAlgorithmName.SHA256);
        var publicKey = key.ExportSubjectPublicKeyInfo();

        // "Subject key identifier" may hold any bytes that identify the key.
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(_keys.SelectMany(secretKey => HMACSHA256.HashData(secretKey, publicKey)).ToArray(), critical: false));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, new DateTimeOffset(9999, 1, 1, 0, 0, 0, TimeSpan.Zero));

        // Windows uses a private key only if it is loaded from PKCS #12.
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
    }

    /// <summary>True if the owner of the certificate's key knows a secret that this node knows.</summary>
    internal bool Knows(X509Certificate2 certificate)
    {
        if (certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is not { } extension) return false;
        var publicKey = certificate.PublicKey.ExportSubjectPublicKeyInfo();
        var proofs = extension.SubjectKeyIdentifierBytes;
        foreach (var key in _keys)
        {
            var expected = HMACSHA256.HashData(key, publicKey);
            for (var at = 0; at + ProofBytes <= proofs.Length; at += ProofBytes)
            {
                if (CryptographicOperations.FixedTimeEquals(expected, proofs.Span.Slice(at, ProofBytes))) return true;
            }
        }

        return false;
    }

    private bool Accepts(X509Certificate? certificate, string address, bool isOutgoing)
    {
        if (certificate is X509Certificate2 known && Knows(known)) return true;
        if (ShouldReport(address)) SayRefused(log, address);
        if (isOutgoing) Refused?.Invoke(address);
        return false;
    }

    /// <summary>One line a minute for each address: whoever is refused tries again at once.</summary>
    private bool ShouldReport(string peer)
    {
        var now = Environment.TickCount64;
        if (_refused.TryGetValue(peer, out var before) && now - before < ReportInterval.TotalMilliseconds) return false;
        if (_refused.Count >= RefusedMax) _refused.Clear();
        _refused[peer] = now;
        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Refused a connection with {Peer}: it does not know the cluster secret. If it is a node of this cluster, set the same GOSSIPCLUSTER__CLUSTER_SECRET on both")]
    private static partial void SayRefused(ILogger log, string peer);
}
