using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer.Redis;

/// <summary>The servers to copy from, and access to them.</summary>
[Collection(ImportNodeTests.Name)]
public sealed class RedisSourceTests(ImportNode node) : RedisImportTest(node)
{
    [Fact]
    public async Task A_user_who_may_only_read_is_enough_and_the_source_does_not_change()
    {
        await Source.FillAsync(
            "SET text 1 EX 9999; HSET hash a 1; RPUSH list a; SADD set a; ZADD sorted 1 a; PFADD hll a; SELECT 7; SET text 7; SELECT 0",
            "ACL SETUSER reader on >p@ss/w %R~* +@read +@connection; ACL SETUSER default off");
        var before = await ChangesAsync();

        await ImportAllAsync(7, $"redis://reader:p@ss/w@127.0.0.1:{Source.Port}", "--delete");

        Assert.Equal(before, await ChangesAsync());
        var refused = (await Source.Client.RunAsync("ACL LOG 128")).Split(" object ").Skip(1).Select(entry => entry.Split(' ')[0]);
        Assert.Empty(refused.Except(["info", "cluster|nodes", "cluster|slots"]));

        async Task<string> ChangesAsync() =>
            (await Source.Client.RunAsync("INFO persistence")).Split("\r\n")
                .Single(line => line.StartsWith("rdb_changes", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Keys_that_the_user_may_not_read_are_listed_and_not_deleted()
    {
        await Source.FillAsync("MSET open 1 secret 2; ACL SETUSER some on >pw ~open +@read +@connection");
        await Ours.RunAsync("SET secret 2");

        var output = await ImportAsync($"redis://some:pw@127.0.0.1:{Source.Port}", "--delete");

        Assert.Matches("^Not copied: 'secret' in database 0. The source refuses: NOPERM(?s).*exit 3$", output);
        Assert.Equal("*[1 2]", await Ours.RunAsync("MGET open secret"));
    }

    [Theory]
    [InlineData("")]
    [InlineData(":hunter2@")]
    [InlineData("nobody:hunter2@")]
    public async Task A_missing_or_wrong_password_is_explained_and_not_shown(string user)
    {
        await Source.FillAsync("CONFIG SET requirepass right");

        var output = await ImportAsync($"redis://{user}127.0.0.1:{Source.Port}");

        Assert.Matches("Set GOSSIPCLUSTER_SOURCE_PASSWORD to the password.*\nexit 1$", output);
        Assert.DoesNotContain("hunter2", output, StringComparison.Ordinal);
        await ImportAllAsync(0, $"redis://:right@127.0.0.1:{Source.Port}");
    }

    [Fact]
    public async Task A_closed_port_is_explained() =>
        Assert.Matches("^Cannot connect to the source .*Check the host and the port.\nexit 1$",
            await ImportAsync($"127.0.0.1:{Source.SecondPort}"));

    [Fact]
    public async Task The_cluster_is_refused_as_its_own_source()
    {
        await Ours.RunAsync("RPUSH list a");

        var output = await ImportAsync($"redis://:{Node.Token}@127.0.0.1:{Node.RedisPort}");

        Assert.Matches("is a node of GossipCluster.*\nexit 1$", output);
        Assert.Equal("*[a]", await Ours.RunAsync("LRANGE list 0 -1"));
    }

    [Fact]
    public async Task TLS_needs_a_trusted_authority_and_the_right_name_and_can_send_a_certificate()
    {
        var folder = Directory.CreateTempSubdirectory("gossip-redis-tls-");
        try
        {
            var (authority, own) = WriteCertificates(folder.FullName);
            using var server = await RedisServer.StartAsync(
                "--tls-port", "PORT2", "--tls-cert-file", own, "--tls-key-file", own, "--tls-ca-cert-file", authority);
            await server.FillAsync("SET k 1");
            var (url, trust, identify) = ($"rediss://127.0.0.1:{server.SecondPort}", $"--cacert={authority}", $"--cert={own}");

            Assert.Contains("set --cacert", await ImportAsync(url, identify), StringComparison.Ordinal);
            Assert.Matches("a name in the certificate", await ImportAsync($"rediss://localhost:{server.SecondPort}", trust, identify));
            Assert.Contains("--cert", await ImportAsync(url, trust), StringComparison.Ordinal);
            Assert.Contains("use rediss://", await ImportAsync($"redis://127.0.0.1:{server.SecondPort}"), StringComparison.Ordinal);
            Assert.Matches("^Cannot use --cert.*\nexit 2$", await ImportAsync(url, $"--cert={authority}"));
            await ImportAllAsync(1, url, trust, identify);

            // Without INFO, the import needs a further connection, on which the source names the keys that change.
            await server.FillAsync("ACL SETUSER default -info");
            await ImportAllAsync(1, url, trust, identify, "--delete");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task All_nodes_of_a_Redis_Cluster_are_copied_or_none()
    {
        string[] options = ["--cluster-enabled", "yes", "--cluster-port", "PORT2"];
        using var first = await RedisServer.StartAsync(options);
        using var second = await RedisServer.StartAsync(options);
        await first.FillAsync($"CLUSTER ADDSLOTSRANGE 0 8191; CLUSTER MEET 127.0.0.1 {second.Port} {second.SecondPort}");
        await second.FillAsync("CLUSTER ADDSLOTSRANGE 8192 16383");
        await Eventually.EqualAsync("+OK", _ => first.Client.RunAsync("SET b 1"), TimeSpan.FromMinutes(1), Cancel);
        await Eventually.EqualAsync(":2", _ => second.Client.RunAsync("RPUSH a x y"), TimeSpan.FromMinutes(1), Cancel);
        foreach (var server in new[] { first, second })
        {
            await server.FillAsync(
                "ACL SETUSER blind on >pw %R~* +@read +@connection",
                "ACL SETUSER reader on >pw %R~* +@read +@connection +cluster|nodes +cluster|slots");
        }

        Assert.Matches(@"\+cluster\|nodes.*\nexit 1$", await ImportAsync($"redis://blind:pw@127.0.0.1:{first.Port}"));
        await ImportAllAsync(2, $"redis://reader:pw@127.0.0.1:{first.Port}", "--delete");
        Assert.Equal("1; *[x y]", await Ours.RunAsync("GET b; LRANGE a 0 -1"));

        // The import waits 15 s for a node that is down.
        if (!LongTests.AreOn) return;
        await second.Client.RunAsync("SHUTDOWN NOSAVE");
        Assert.Equal($"Cannot connect to 127.0.0.1:{second.Port}, a node of the source.\nexit 1", await ImportAsync(first.Url, "--delete"));
    }

    [Fact]
    public async Task A_server_without_PEXPIRETIME_and_MEMORY_is_copied_with_the_times_that_are_left()
    {
        using var server = await RedisServer.StartAsync("--rename-command", "PEXPIRETIME", "", "--rename-command", "MEMORY", "");
        await server.FillAsync("SET k 1 EXAT 5000000000; SADD set a");

        await ImportAllAsync(2, server.Url);

        Assert.Matches("^:(49999999|50000000)..; :-1$", await Ours.RunAsync("EXPIRETIME k; TTL set"));
    }

    [Fact]
    public async Task Hashes_with_expiring_fields_and_types_of_modules_are_listed()
    {
        await Source.FillAsync("HSET session token 1; HSET plain a 1; SET doc 1");
        using var newer = new RedisRelay(Source.Port, async (command, forward) => command switch
        {
            "HPTTL session FIELDS 1 token" => "*1\r\n:5000\r\n",
            "HPTTL plain FIELDS 1 a" => "*1\r\n:-1\r\n",
            "TYPE doc" => "+ReJSON-RL\r\n",
            _ => await forward(),
        });

        var output = await ImportAsync(newer.Address);

        Assert.Contains("'session' in database 0. Some of its fields expire.", output, StringComparison.Ordinal);
        Assert.Contains("'doc' in database 0. The cluster does not have the type ReJSON-RL.", output, StringComparison.Ordinal);
        Assert.Equal("*[plain]", await Ours.RunAsync("KEYS *"));
    }

    [Fact]
    public async Task Entries_that_a_worker_has_released_can_be_claimed_at_once()
    {
        await Source.FillAsync("XGROUP CREATE s g 0 MKSTREAM; XADD s 1 a 1; XADD s 2 a 2; XREADGROUP GROUP g ann STREAMS s >");

        // This is how Redis 8.8 lists an entry after XNACK.
        const string Released = "*4\r\n$3\r\n2-0\r\n$0\r\n\r\n:-1\r\n:1\r\n";
        using var newer = new RedisRelay(Source.Port, async (command, forward) => command.StartsWith("XPENDING", StringComparison.Ordinal)
            ? $"*2\r\n*4\r\n$3\r\n1-0\r\n$3\r\nann\r\n:5\r\n:1\r\n{Released}"
            : await forward());

        await ImportAllAsync(1, newer.Address, "--atomic");

        Assert.Equal("+OK; *[0-0 *[2-0] *[]]", await Ours.RunAsync("SELECT 16; XAUTOCLAIM s g bob 5000000 0 JUSTID"));
        Assert.Equal("*[:2 1-0 2-0 *[*[ann 1] *[bob 1]]]", await Ours.RunAsync("XPENDING s g"));
    }

    [Fact]
    public async Task A_stream_is_refused_if_the_source_counts_pending_entries_that_it_does_not_list()
    {
        await Source.FillAsync("XGROUP CREATE s g 0 MKSTREAM; XADD s 1 a 1; XREADGROUP GROUP g ann STREAMS s >");
        using var hiding = new RedisRelay(
            Source.Port, async (command, forward) => command.StartsWith("XPENDING", StringComparison.Ordinal) ? "*0\r\n" : await forward());

        var output = await ImportAsync(hiding.Address, "--atomic");

        Assert.Contains("A consumer group has 1 pending entries, but XPENDING lists 0.", output, StringComparison.Ordinal);
        Assert.Equal("+OK; :0", await Ours.RunAsync("SELECT 16; EXISTS s"));
    }

    [Fact]
    public async Task What_a_scan_returns_twice_arrives_once()
    {
        await Source.FillAsync("RPUSH list a b; SADD set a");
        using var repeating = new RedisRelay(Source.Port, async (command, forward) => command.Split(' ') switch
        {
            ["SCAN", "0", ..] => "*2\r\n$1\r\n1\r\n*3\r\n$4\r\nlist\r\n$4\r\nlist\r\n$3\r\nset\r\n",
            ["SCAN", ..] => "*2\r\n$1\r\n0\r\n*1\r\n$4\r\nlist\r\n",
            ["SSCAN", _, var cursor, ..] => $"*2\r\n$1\r\n{(cursor == "0" ? 1 : 0)}\r\n*1\r\n$1\r\na\r\n",
            _ => await forward(),
        });

        Assert.EndsWith("0 different, 0 not copied.\nexit 0", await ImportAsync(repeating.Address), StringComparison.Ordinal);

        await AssertSameAsync("LRANGE list 0 -1; SMEMBERS set");
    }

    /// <summary>Writes an authority, and a certificate with its key for 127.0.0.1.</summary>
    private static (string Authority, string Own) WriteCertificates(string folder)
    {
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var ownKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (from, to) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var request = new CertificateRequest("CN=authority", authorityKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var authority = request.CreateSelfSigned(from, to);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request = new CertificateRequest("CN=redis", ownKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        using var own = request.Create(authority, from, to, [1]);
        var files = (Authority: Path.Combine(folder, "ca.pem"), Own: Path.Combine(folder, "own.pem"));
        File.WriteAllText(files.Authority, authority.ExportCertificatePem());
        File.WriteAllText(files.Own, $"{own.ExportCertificatePem()}\n{ownKey.ExportPkcs8PrivateKeyPem()}");
        return files;
    }
}
