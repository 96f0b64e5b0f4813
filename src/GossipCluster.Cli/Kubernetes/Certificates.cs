using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>Creates and renews the certificate of a release, and the authority that signs it.</summary>
internal sealed class Certificates(string release, IReadOnlyList<string> hosts, DateTimeOffset now)
{
    private const string SecretType = "kubernetes.io/tls";
    private const string CertificateFile = "tls.crt";
    private const string KeyFile = "tls.key";
    private const string AuthorityFile = "ca.crt";
    private const string HostsAnnotation = "gossip-cluster/names";
    private const int KeyBits = 2048;

    /// <summary>Apple's systems refuse a server whose certificate is valid for longer, also with a private authority.</summary>
    private static readonly TimeSpan LifetimeMax = TimeSpan.FromDays(825);

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(730);
    private static readonly TimeSpan AuthorityLifetime = TimeSpan.FromDays(3650);
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromDays(1);
    private static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientAuthentication = new("1.3.6.1.5.5.7.3.2");

    public string AuthorityName => $"{release}-authority";

    public string ServerName => $"{release}-tls";

    private string HostList => string.Join(',', hosts);

    /// <summary>Takes the stored Secrets, and returns what they should be. They stay the same until a renewal is due.</summary>
    /// <exception cref="CommandException">A Secret is damaged or foreign, or clients would not trust the new certificate.</exception>
    public (Secret? Authority, Secret Server) Renew(Secret? authority, Secret? server)
    {
        if (server?.Annotations.ContainsKey(HostsAnnotation) == false)
            throw new CommandException($"The chart did not create the Secret {ServerName}. To use it, set tls.existingSecret.");

        try
        {
            if (server is not null && IsCurrent(server)) return (authority, server);
            if (server is not null && !IsTrusted(authority, server))
                throw new CommandException($"The Secret {AuthorityName} lacks the authority that clients trust. Restore it. "
                    + $"Or delete the Secret {ServerName}, upgrade the release, and give all clients the new authority.");

            authority = authority is null ? CreateAuthority() : Extend(authority);
            return (authority, Issue(server ?? new Secret(ServerName, SecretType), authority));
        }
        catch (Exception damaged) when (damaged is CryptographicException or ArgumentException)
        {
            throw new CommandException($"The Secret {AuthorityName} or {ServerName} is damaged: {damaged.Message}");
        }
    }

    private static bool IsTrusted(Secret? authority, Secret server)
    {
        if (authority is null) return false;

        using var stored = X509Certificate2.CreateFromPem(authority[CertificateFile]);
        using var trusted = X509Certificate2.CreateFromPem(server[AuthorityFile]);
        return stored.GetPublicKey().SequenceEqual(trusted.GetPublicKey());
    }

    private static RSA KeyOf(Secret authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority[CertificateFile], authority[KeyFile]);
        return certificate.GetRSAPrivateKey() ?? throw new CryptographicException("The authority needs an RSA key.");
    }

    private static CertificateRequest RequestOf(X500DistinguishedName subject, RSA key, params IEnumerable<X509Extension> extensions)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        foreach (var extension in extensions) request.CertificateExtensions.Add(extension);
        return request;
    }

    private bool IsCurrent(Secret server)
    {
        using var certificate = X509Certificate2.CreateFromPem(server[CertificateFile]);
        return server.Annotations[HostsAnnotation] == HostList
            && certificate.NotAfter - certificate.NotBefore <= LifetimeMax
            && new DateTimeOffset(certificate.NotAfter) - now > Lifetime / 2;
    }

    private Secret CreateAuthority()
    {
        using var key = RSA.Create(KeyBits);
        var request = RequestOf(
            new X500DistinguishedName($"CN={AuthorityName}"),
            key,
            X509BasicConstraintsExtension.CreateForCertificateAuthority(),
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true),
            new X509SubjectKeyIdentifierExtension(new PublicKey(key), critical: false));
        return new Secret(AuthorityName, SecretType)
            .With(CertificateFile, Sign(request, request.SubjectName, key, AuthorityLifetime))
            .With(KeyFile, key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>The authority must outlast what it signs. Its name and key stay, so a client's old copy works until it expires.</summary>
    private Secret Extend(Secret authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority[CertificateFile]);
        if (new DateTimeOffset(certificate.NotAfter) - now > Lifetime) return authority;

        using var key = KeyOf(authority);
        var request = RequestOf(certificate.SubjectName, key, certificate.Extensions);
        return authority.With(CertificateFile, Sign(request, request.SubjectName, key, AuthorityLifetime));
    }

    private Secret Issue(Secret server, Secret authority)
    {
        using var issuer = X509Certificate2.CreateFromPem(authority[CertificateFile]);
        using var issuerKey = KeyOf(authority);
        using var key = RSA.Create(KeyBits);
        var request = RequestOf(
            new X500DistinguishedName($"CN={release}-client"),
            key,
            AlternativeNames(),
            X509BasicConstraintsExtension.CreateForEndEntity(),
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, critical: true),
            new X509EnhancedKeyUsageExtension([ServerAuthentication, ClientAuthentication], critical: false),
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(issuer, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        var issued = server
            .With(CertificateFile, Sign(request, issuer.SubjectName, issuerKey, Lifetime))
            .With(KeyFile, key.ExportPkcs8PrivateKeyPem() + "\n")
            .With(AuthorityFile, authority[CertificateFile]);
        return issued with { Annotations = server.Annotations.SetItem(HostsAnnotation, HostList) };
    }

    private X509Extension AlternativeNames()
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddIpAddress(IPAddress.IPv6Loopback);
        foreach (var host in hosts)
        {
            try
            {
                if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
                else names.AddDnsName(host);
            }
            catch (ArgumentException)
            {
                throw new CommandException($"'{host}' is not a host name. Correct tls.extraNames.", ExitCode.Usage);
            }
        }

        return names.Build();
    }

    private string Sign(CertificateRequest request, X500DistinguishedName issuer, RSA issuerKey, TimeSpan lifetime)
    {
        var signer = X509SignatureGenerator.CreateForRSA(issuerKey, RSASignaturePadding.Pkcs1);
        var serialNumber = RandomNumberGenerator.GetBytes(16);
        using var certificate = request.Create(issuer, signer, now - ClockSkewMax, now + lifetime, serialNumber);
        return certificate.ExportCertificatePem() + "\n";
    }
}
