using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Commands.Security;
using GossipCluster.Node.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Tests.Security;

public sealed class LinkIdentityTests
{
    private static readonly (string One, string Other) Secrets = (ClusterSecret.Create(), ClusterSecret.Create());

    [Fact]
    public void Nodes_accept_each_other_if_they_share_a_secret()
    {
        var (old, replaced, other) = (Of(Secrets.One), Of($"{Secrets.Other},{Secrets.One}"), Of(Secrets.Other));

        Assert.True(old.Knows(old.CreateCertificate()));
        Assert.True(old.Knows(replaced.CreateCertificate()));
        Assert.True(replaced.Knows(old.CreateCertificate()));
        Assert.True(replaced.Knows(other.CreateCertificate()));
        Assert.False(old.Knows(other.CreateCertificate()));
    }

    [Fact]
    public void A_proof_that_was_copied_to_another_key_is_worth_nothing()
    {
        var node = Of(Secrets.One);
        var proof = node.CreateCertificate().Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=gossip-cluster", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(proof);

        Assert.False(node.Knows(request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue)));
    }

    [Fact]
    public void A_certificate_without_a_proof_is_refused()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        Assert.False(Of(Secrets.One).Knows(new CertificateRequest("CN=n1", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue)));
    }

    private static LinkIdentity Of(string secret) => new(ClusterSecret.TryParse(secret)!, NullLogger.Instance);
}
