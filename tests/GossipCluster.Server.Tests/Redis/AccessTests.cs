using System.Collections;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Tokens and TLS for Redis clients.</summary>
public sealed class AccessTests : ClusterTest
{
    [Fact]
    public async Task A_token_allows_what_its_permissions_say_until_it_is_revoked()
    {
        TakesLong();
        var environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() };
        var node = (await StartCompleteAsync(1, new ClusterPlan { Redis = true, Environment = environment }))[0];
        var token = (await GossipCli.RunAsync(node, ["token", "create", "shop", "write:redis/0", "read:redis/1"], Cancel)).Output.Trim();
        using var client = await RedisClient.ConnectAsync(node.RedisPort);

        Assert.Equal("-NOAUTH -NOAUTH -NOAUTH -WRONGPASS +OK", await CodesAsync($"GET k; INFO; HELLO 3; AUTH wrong; AUTH default {token}"));
        await Eventually.EqualAsync("+OK", _ => client.RunAsync("SET k 1"), client.Patience, Cancel);
        Assert.Equal("-NOPERM -NOPERM -NOPERM", await CodesAsync("FLUSHALL; PUBLISH c m; SUBSCRIBE c"));
        Assert.Equal("+OK $-1 -NOPERM -NOPERM -NOPERM", await CodesAsync("SELECT 1; GET k; DEL k; SUNIONSTORE k j; PFMERGE k j"));
        Assert.Equal("+OK -NOPERM -NOPERM -NOPERM", await CodesAsync("SELECT 2; GET k; KEYS *; DBSIZE"));
        Assert.Equal("-NOPERM +OK -NOPERM -EXECABORT -NOPERM", await CodesAsync("BLPOP k j 0; MULTI; PUBLISH c m; EXEC; WATCH k"));
        Assert.Equal("-NOPERM -NOPERM", await CodesAsync("CLIENT KILL TYPE normal; CLIENT UNBLOCK 1"));
        Assert.Equal("+RESET -NOAUTH +OK", await CodesAsync($"RESET; GET k; AUTH {token}"));

        await GossipCli.RunAsync(node, ["token", "revoke", token.Split('_')[1]], Cancel);
        Assert.Equal(RedisClient.Closed, await client.ReadAsync());

        async Task<string> CodesAsync(string commands) => string.Join(' ', (await client.RunAsync(commands)).Split("; ").Select(reply => reply.Split(' ')[0]));
    }

    [Fact]
    public async Task With_a_certificate_the_port_needs_TLS()
    {
        var folder = Directory.CreateTempSubdirectory("gossip-redis-tls").FullName;
        using var ports = PortRange.Take();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(90));
        var (file, port) = (Path.Combine(folder, "tls.pem"), ports.First + 1);
        await File.WriteAllTextAsync(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}", Cancel);
        string[] args =
        [
            "--name", "n1", "--http", $"https://127.0.0.1:{ports.First}", "--http-certificate", file, "--http-key", file, "--redis", $"127.0.0.1:{port}", "--remote", "127.0.0.1:0", "--data", folder,
        ];
        await using (var node = NodeHost.Build(NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(args), new Hashtable(), [])!, new ExitCode()))
        {
            await node.StartAsync(Cancel);

            await Eventually.EqualAsync("+OK; v", _ => TryAsync(port, certificate), TimeSpan.FromMinutes(2), Cancel);
            Assert.DoesNotContain("+OK", await TryAsync(port, null), StringComparison.Ordinal);
            await node.StopAsync(Cancel);
        }

        Directory.Delete(folder, recursive: true);
    }

    private static async Task<string> TryAsync(int port, X509Certificate2? expected)
    {
        try
        {
            await using var plain = await RedisClient.OpenAsync(port);
            await using var tls = new SslStream(plain, leaveInnerStreamOpen: true, (_, served, _, _) => served!.GetCertHashString() == expected!.GetCertHashString());
            if (expected is not null) await tls.AuthenticateAsClientAsync("localhost");
            using var client = new RedisClient(expected is null ? plain : tls);
            return await client.RunAsync("SET k v; GET k");
        }
        catch (IOException failed)
        {
            return failed.Message;
        }
    }
}
