using System.Security.Cryptography.X509Certificates;
using GossipCluster.Cli.Kubernetes;
using GossipCluster.Commands;

namespace GossipCluster.Cli.Tests.Kubernetes;

[Slow]
public sealed class CertificatesTests
{
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly (Secret? Authority, Secret Server) First = OnDay(0).Renew(authority: null, server: null);

    [Fact]
    public void A_new_certificate_meets_the_rules_of_Apple()
    {
        using var certificate = X509Certificate2.CreateFromPem(First.Server["tls.crt"], First.Server["tls.key"]);

        Assert.InRange((certificate.NotAfter - certificate.NotBefore).TotalDays, 365, 825);
        Assert.NotNull(certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages["1.3.6.1.5.5.7.3.1"]);
        Assert.True(certificate.MatchesHostname("gossip-0.gossip.shop.svc", allowCommonName: false));
        Assert.True(Trusts(First.Server, First.Server, day: 0));
    }

    [Fact]
    public void Nothing_changes_in_the_first_year() => Assert.Equal(First, OnDay(364).Renew(First.Authority, First.Server));

    [Theory]
    [InlineData(366)]
    [InlineData(3600)]
    public void Old_clients_trust_a_renewed_certificate_and_its_authority_outlasts_it(int day)
    {
        var (_, renewed) = OnDay(day).Renew(First.Authority, First.Server);

        Assert.True(Trusts(First.Server, renewed, day));
        Assert.True(Trusts(renewed, renewed, day + 700));
    }

    [Theory]
    [InlineData("store.example")]
    [InlineData("192.0.2.1")]
    public void A_new_name_is_added_at_once(string host)
    {
        var (authority, renewed) = OnDay(1, host).Renew(First.Authority, First.Server);

        using var certificate = X509Certificate2.CreateFromPem(renewed["tls.crt"]);
        Assert.True(certificate.MatchesHostname(host));
        Assert.Same(First.Authority, authority);
    }

    [Fact]
    public void What_would_lock_clients_out_is_refused()
    {
        var (other, _) = OnDay(0).Renew(authority: null, server: null);

        AssertRefused("lacks the authority", () => OnDay(400).Renew(authority: null, First.Server));
        AssertRefused("lacks the authority", () => OnDay(400).Renew(other, First.Server));
        AssertRefused("did not create", () => OnDay(0).Renew(authority: null, First.Server with { Annotations = [] }));
        AssertRefused("is damaged", () => OnDay(0).Renew(First.Authority, First.Server.With("tls.crt", "text")));
        AssertRefused("is damaged", () => OnDay(400).Renew(First.Authority!.With("tls.key", other!["tls.key"]), First.Server));
        AssertRefused("not a host name", () => OnDay(0, "a..b").Renew(First.Authority, First.Server));
    }

    private static Certificates OnDay(int day, params string[] hosts) => new("gossip", ["*.gossip.shop.svc", .. hosts], Start.AddDays(day));

    private static void AssertRefused(string cause, Action renew) =>
        Assert.Contains(cause, Assert.Throws<CommandException>(renew).Message, StringComparison.Ordinal);

    private static bool Trusts(Secret ofClient, Secret ofServer, int day)
    {
        using var certificate = X509Certificate2.CreateFromPem(ofServer["tls.crt"]);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = Start.AddDays(day).UtcDateTime;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(ofClient["ca.crt"]);
        return chain.Build(certificate);
    }
}
