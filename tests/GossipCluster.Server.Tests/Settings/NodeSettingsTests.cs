using System.Collections;
using GossipCluster.Actors.Configuration;
using GossipCluster.Commands.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Tests.Settings;

public sealed class NodeSettingsTests : IDisposable
{
    private static readonly Hashtable Known = new() { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(), ["GOSSIPCLUSTER__HTTP_PLAIN"] = "on" };

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact(DisplayName = "reference.conf has the defaults of the node options")]
    public void The_reference_has_the_defaults()
    {
        List<string> errors = [];
        var read = HoconOptions.Read<NodeOptions>(GossipHocon.Reference, errors);

        Assert.Empty(errors);
        Assert.Equal(new NodeOptions { Seeds = read.Seeds }, read);
        Assert.Empty(read.Seeds);
        Assert.All(HoconOptions.PropertiesOf(typeof(NodeOptions)), property =>
            Assert.True(GossipHocon.Reference.HasPath($"gossip-cluster.{HoconOptions.KeyOf(property)}"), HoconOptions.KeyOf(property)));
    }

    [Fact(DisplayName = "reference.conf has the defaults of the HTTP options")]
    public void The_reference_has_the_defaults_of_http()
    {
        var read = Load(["--name", "n1"]).Http;

        Assert.Equal(new HttpOptions { TokenKeys = read.TokenKeys, CorsOrigins = read.CorsOrigins }, read);
        Assert.Empty(read.CorsOrigins);
        Assert.All(HoconOptions.PropertiesOf(typeof(HttpOptions)), property =>
            Assert.True(GossipHocon.Reference.HasPath($"gossip-cluster.http-server.{HoconOptions.KeyOf(property)}"), HoconOptions.KeyOf(property)));
    }

    [Theory]
    [InlineData("https://127.0.0.1:8098", "needs --http-certificate and --http-key")]
    [InlineData("ftp://127.0.0.1:8098", "is not a valid address")]
    [InlineData("127.0.0.1:8098", "is not a valid address")]
    [InlineData("http://*:8098", "is not a valid address")]
    [InlineData("http://", "is not a valid address")]
    [InlineData("http://a b:8098", "is not a valid address")]
    [InlineData("http://127.0.0.1:99999", "is not a valid address")]
    [InlineData("http://127.0.0.1:8098/path", "is not a valid address")]
    [InlineData("http://127.0.0.1:8098/#here", "is not a valid address")]
    [InlineData("http://ann:secret@127.0.0.1:8098", "is not a valid address")]
    [InlineData("http://127.0.0.1:4053", "They need different ports")]
    public void An_invalid_HTTP_address_is_refused_with_one_sentence(string http, string why) =>
        Assert.Contains(why, Assert.Single(ErrorsOf(["--name", "n1", "--http", http])), StringComparison.Ordinal);

    [Fact]
    public void The_same_IPv6_address_for_HTTP_and_remote_is_refused_with_one_sentence() =>
        Assert.Contains("They need different ports", Assert.Single(ErrorsOf(["--name", "n1", "--http", "http://[::1]:18198", "--remote", "[::1]:18198"])), StringComparison.Ordinal);

    [Theory]
    [InlineData("http://127.0.0.1:0")]
    [InlineData("http://0.0.0.0:8098")]
    [InlineData("http://[::1]:8098/")]
    [InlineData("http://n1.example")]
    public void A_valid_HTTP_address_is_accepted(string http) => Assert.Equal(http, Load(["--name", "n1", "--http", http]).Options.Http);

    [Fact]
    public void An_unknown_or_out_of_range_setting_in_any_section_is_refused_at_start()
    {
        var environment = new Hashtable
        {
            ["GOSSIPCLUSTER__LINKS__SILENCE_MAX"] = "1ms",
            ["GOSSIPCLUSTER__SHARDS__NO_SUCH_THING"] = "1",
            ["GOSSIPCLUSTER__STORAGE__EVENT_BYTES_MAX"] = "many",
            ["GOSSIPCLUSTER__HTTP_SERVER__BODY_BYTES_MAX"] = "5",
        };

        Assert.Equal(4, ErrorsOf(["--name", "n1"], environment).Count);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("off", null)]
    [InlineData("5s", 5)]
    [InlineData("15m", 900)]
    [InlineData("30d", 2_592_000)]
    public void Dead_nodes_are_removed_only_if_a_time_is_set(string? text, int? seconds)
    {
        var environment = text is null ? [] : new Hashtable { ["GOSSIPCLUSTER__REMOVE_DEAD_AFTER"] = text };

        Assert.Equal(seconds, (int?)Load(["--name", "n1"], environment).RemoveDeadAfter?.TotalSeconds);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("600")]
    [InlineData("0s")]
    [InlineData("31d")]
    [InlineData("soon")]
    public void A_time_for_removals_that_is_too_short_or_no_time_is_refused(string text)
    {
        var errors = ErrorsOf(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__REMOVE_DEAD_AFTER"] = text });

        Assert.Contains("it must be off, or a duration of 5 s to 30 days", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public void Mutants_need_the_environment_variable_that_tests_set()
    {
        var environment = new Hashtable { ["GOSSIPCLUSTER__TESTING__MUTANT"] = "drop-acknowledged" };
        Assert.Contains("GOSSIPCLUSTER_TESTING=1", Assert.Single(ErrorsOf(["--name", "n1"], environment)), StringComparison.Ordinal);

        environment["GOSSIPCLUSTER_TESTING"] = "1";
        Assert.Equal(Actors.Testing.Mutant.DropAcknowledged, Load(["--name", "n1"], environment).Testing.Mutant);
        Assert.Equal(Actors.Testing.Mutant.None, Load(["--name", "n1"]).Testing.Mutant);

        environment["GOSSIPCLUSTER__TESTING__MUTANT"] = "lie";
        Assert.Contains("one of none, drop-acknowledged, resurrect", Assert.Single(ErrorsOf(["--name", "n1"], environment)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_damage_endpoint_needs_the_environment_variable_that_tests_set()
    {
        var environment = new Hashtable { ["GOSSIPCLUSTER__TESTING__DAMAGE__ENABLED"] = "on" };
        Assert.Contains("GOSSIPCLUSTER_TESTING=1", Assert.Single(ErrorsOf(["--name", "n1"], environment)), StringComparison.Ordinal);

        environment["GOSSIPCLUSTER_TESTING"] = "1";
        Assert.True(Load(["--name", "n1"], environment).Damage.Enabled);
        Assert.False(Load(["--name", "n1"]).Damage.Enabled);
    }

    [Fact]
    public void The_size_limit_of_the_log_needs_SQLite_and_the_environment_variable_that_tests_set()
    {
        var environment = new Hashtable { ["GOSSIPCLUSTER__TESTING__LOG_PAGES_MAX"] = "100" };
        Assert.Contains("GOSSIPCLUSTER_TESTING=1", Assert.Single(ErrorsOf(["--name", "n1"], environment)), StringComparison.Ordinal);

        environment["GOSSIPCLUSTER_TESTING"] = "1";
        Assert.Equal(100, Load(["--name", "n1"], environment).Testing.LogPagesMax);
        Assert.Equal(0, Load(["--name", "n1"]).Testing.LogPagesMax);
        var postgres = new Hashtable(environment) { ["GOSSIPCLUSTER__STORAGE_CONNECTION_STRING"] = "Host=x" };
        Assert.Contains("SQLite", Assert.Single(ErrorsOf(["--name", "n1", "--storage-provider", "postgresql"], postgres)), StringComparison.Ordinal);

        environment["GOSSIPCLUSTER__TESTING__LOG_PAGES_MAX"] = "-1";
        Assert.Contains("0 to 1000000", Assert.Single(ErrorsOf(["--name", "n1"], environment)), StringComparison.Ordinal);
    }

    [Fact]
    public void Frames_must_fit_into_the_messages_of_the_transport() =>
        Assert.Contains("maximum-frame-size", Assert.Single(ErrorsOf(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__LINKS__FRAME_BYTES_MAX"] = "2MiB" })), StringComparison.Ordinal);

    [Fact]
    public void HTTP_settings_from_the_environment_are_applied()
    {
        var settings = Load(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__HTTP_SERVER__BODY_BYTES_MAX"] = "4096" });

        Assert.Equal(4096, settings.Http.BodyBytesMax);
    }

    [Fact(DisplayName = "Link faults are for tests only: a node refuses them without the variable that tests set, and has no fault adapter by default")]
    public void Link_faults_are_for_tests()
    {
        var asked = new Hashtable { ["GOSSIPCLUSTER__TESTING__LINK_FAULTS"] = "on" };
        Assert.Contains("for tests of GossipCluster itself", Assert.Single(ErrorsOf(["--name", "n1"], asked)), StringComparison.Ordinal);

        asked["GOSSIPCLUSTER_TESTING"] = "1";
        Assert.Equal(["trttl"], NodeHost.AkkaConfig(Load(["--name", "n1"], asked)).GetStringList("akka.remote.dot-netty.tcp.applied-adapters"));
        Assert.Empty(NodeHost.AkkaConfig(Load(["--name", "n1"])).GetStringList("akka.remote.dot-netty.tcp.applied-adapters"));
    }

    [Fact]
    public void The_usual_command_line_is_parsed()
    {
        var settings = Load(["--name", "n1", "--http", "http://127.0.0.1:8099", "--remote", "127.0.0.1:4054", "--seeds", "127.0.0.1:4053,127.0.0.1:4054", "--data", "/tmp/x"]);

        Assert.Equal(("n1", "http://127.0.0.1:8099", "127.0.0.1:4054", "/tmp/x"), (settings.Options.Name, settings.Options.Http, settings.Options.Remote, settings.Options.Data));
        Assert.Equal(["127.0.0.1:4053", "127.0.0.1:4054"], settings.Options.Seeds);
    }

    [Fact(DisplayName = "Later sources win: reference, akka, profile, file, environment, command line")]
    public void Later_sources_win()
    {
        File.WriteAllText(_file, """
            gossip-cluster { weight = 1, zone = file, cluster-name = file, profile = wan, membership.join-timeout = 7s }
            akka.remote.retry-gate-closed-for = 9s
            """);
        var environment = new Hashtable { ["GOSSIPCLUSTER__ZONE"] = "environment", ["GOSSIPCLUSTER__CLUSTER_NAME"] = "environment", ["gossipcluster__metadata__exchange_fanout"] = "3" };

        var settings = Load(["--name", "n1", "--config", _file, "--cluster-name", "line"], environment);

        Assert.Equal((1, "environment", "line"), (settings.Options.Weight, settings.Options.Zone, settings.Options.ClusterName));
        Assert.Equal(3, settings.Config.GetInt("gossip-cluster.metadata.exchange-fanout"));
        Assert.Equal(TimeSpan.FromSeconds(7), settings.Config.GetTimeSpan("gossip-cluster.membership.join-timeout"));
        Assert.Equal(TimeSpan.FromSeconds(60), settings.Config.GetTimeSpan("gossip-cluster.membership.split-after"));
        Assert.Equal(TimeSpan.FromSeconds(9), settings.Config.GetTimeSpan("akka.remote.retry-gate-closed-for"));
        Assert.Equal(TimeSpan.FromSeconds(15), settings.Config.GetTimeSpan("akka.cluster.failure-detector.acceptable-heartbeat-pause"));
    }

    [Fact]
    public void All_errors_are_reported_at_once_with_one_sentence_each()
    {
        var errors = ErrorsOf(
            ["--name", "a b", "--http", "x", "--remote", "0.0.0.0:1", "--seeds", "a", "--profile", "moon", "--cluster-name", "a_b",
             "--zone", "two words", "--weight", "0", "--partitions", "many", "--storage-provider", "tape"]);

        Assert.Equal(10, errors.Count);
        Assert.All(errors, error => Assert.True(error.EndsWith('.') && !error.Contains('\n'), error));
    }

    [Theory]
    [InlineData("--name is required", "--zone", "z")]
    [InlineData("GOSSIPCLUSTER__STORAGE_CONNECTION_STRING is required", "--name", "n", "--storage-provider", "postgresql")]
    [InlineData("--data must be a directory on this machine", "--name", "n", "--data", "s3://bucket/n1")]
    [InlineData("--config '/nowhere' cannot be read", "--name", "n", "--config", "/nowhere")]
    [InlineData("--log-format must be line or json, not 'xml'", "--name", "n", "--log-format", "xml")]
    [InlineData("--remote-bind 'x y' is not a valid address", "--name", "n", "--remote-bind", "x y")]
    [InlineData("gossip-cluster.parent is -1, it must be 0", "--name", "n", "--parent", "-1")]
    public void The_error_names_the_setting(string beginning, params string[] args) =>
        Assert.Contains(ErrorsOf(args), error => error.StartsWith(beginning, StringComparison.Ordinal));

    [Fact]
    public void Special_characters_in_values_are_kept()
    {
        const string nasty = "a\"b\\c}{#$ü \t=";

        Assert.Equal(nasty, Load(["--name", "n1", "--data", nasty]).Options.Data);
    }

    [Theory]
    [InlineData("--remote", "10.0.0.1:4053")]
    [InlineData("--remote-bind", "0.0.0.0")]
    [InlineData("--remote", "db1.example:4053")]
    [InlineData("--http", "http://0.0.0.0:8098")]
    [InlineData("--http", "http://db1.example:8098")]
    public void A_node_that_other_machines_can_reach_needs_a_secret(params string[] args)
    {
        var plain = new Hashtable { ["GOSSIPCLUSTER__HTTP_PLAIN"] = "on" };
        Assert.Contains("Create one with 'gossip secret'", Assert.Single(ErrorsOf(["--name", "n1", .. args], plain)), StringComparison.Ordinal);

        plain["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create();
        var settings = Load(["--name", "n1", .. args], plain);
        Assert.True(settings.NeedsTokens);
        Assert.False(settings.Secret.IsPublic);
        Assert.True(Load(["--name", "n1", .. args], new Hashtable { ["GOSSIPCLUSTER__OPEN"] = "on" }).Secret.IsPublic);
    }

    [Fact]
    public void HTTP_for_other_machines_must_be_encrypted()
    {
        string[] args = ["--name", "n1", "--http", "http://0.0.0.0:8098"];
        var environment = new Hashtable { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() };
        Assert.Contains("are not encrypted", Assert.Single(ErrorsOf(args, environment)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_can_be_in_a_file()
    {
        var secret = ClusterSecret.Create();
        File.WriteAllText(_file, secret + "\n");

        Assert.Equal(secret, Load(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__CLUSTER_SECRET_FILE"] = _file }).Options.ClusterSecret);

        // If the variable holds the secret itself, the message does not show it.
        var misplaced = Assert.Single(ErrorsOf(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__CLUSTER_SECRET_FILE"] = secret }));
        Assert.StartsWith("GOSSIPCLUSTER__CLUSTER_SECRET_FILE must name a file", misplaced, StringComparison.Ordinal);
        Assert.DoesNotContain(secret, misplaced, StringComparison.Ordinal);
        File.WriteAllText(_file, string.Empty);
        Assert.Contains("is empty", Assert.Single(ErrorsOf(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__CLUSTER_SECRET_FILE"] = _file })), StringComparison.Ordinal);
        Assert.Contains("is not a secret", Assert.Single(ErrorsOf(["--name", "n1"], new Hashtable { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = "correct horse battery staple" })), StringComparison.Ordinal);
    }

    [Fact]
    public void Akka_settings_follow_from_the_options()
    {
        var akka = NodeHost.AkkaConfig(Load(["--name", "n1", "--remote", "db1.example:4053", "--remote-bind", "0.0.0.0"])).GetConfig("akka");

        Assert.Equal(("0.0.0.0", 4053), (akka.GetString("remote.dot-netty.tcp.hostname"), akka.GetInt("remote.dot-netty.tcp.port")));
        Assert.Equal(("db1.example", 4053), (akka.GetString("remote.dot-netty.tcp.public-hostname"), akka.GetInt("remote.dot-netty.tcp.public-port")));
        Assert.Equal(["node:n1"], akka.GetStringList("cluster.roles"));
        Assert.StartsWith("GossipCluster.Node.Network.NodeTransport,", akka.GetString("remote.dot-netty.tcp.transport-class"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("localhost:1", "localhost", 1)]
    [InlineData("[::1]:65535", "[::1]", 65535)]
    public void Addresses_are_parsed(string text, string host, int port)
    {
        Assert.True(HostPort.TryParse(text, out var address));
        Assert.Equal((host, port), (address.Host, address.Port));
        Assert.Equal(text, address.ToString());
    }

    [Fact]
    public void An_IPv6_address_is_normalized()
    {
        Assert.True(HostPort.TryParse("[0:0:0:0:0:0:0:1]:9481", out var address));
        Assert.Equal("[::1]:9481", address.ToString());
    }

    [Theory]
    [InlineData("")]
    [InlineData(":1")]
    [InlineData("a")]
    [InlineData("a:")]
    [InlineData("a:65536")]
    [InlineData("a:-1")]
    [InlineData("a b:1")]
    [InlineData("::1:1:")]
    [InlineData("::1:1")]
    public void An_invalid_address_is_refused(string text) => Assert.False(HostPort.TryParse(text, out _));

    private static NodeSettings Load(string[] args, IDictionary? environment = null)
    {
        List<string> errors = [];
        var settings = NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(args), environment ?? Known, errors);
        Assert.Empty(errors);
        return settings!;
    }

    private static List<string> ErrorsOf(string[] args, IDictionary? environment = null)
    {
        List<string> errors = [];
        Assert.Null(NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(args), environment ?? Known, errors));
        return errors;
    }
}
