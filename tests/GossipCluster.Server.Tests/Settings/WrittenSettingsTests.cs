using System.Collections;
using System.Text;
using GossipCluster.Actors.Configuration;
using GossipCluster.Node.Settings;
using Npgsql;

namespace GossipCluster.Node.Tests.Settings;

/// <summary>Settings as people write them: each is either applied or refused with a sentence.</summary>
public sealed class WrittenSettingsTests : IDisposable
{
    private static readonly string[] Pieces =
    [
        "{", "}", "[", "]", "=", ":", ",", ".", "\n", "\r\n", " ", "\"", "\"\"\"", "\\", "#", "//", "${", "${?", "+=",
        "include \"node.conf\"", "${gossip-cluster}", "${?gossip-cluster.seeds}", "gossip-cluster", "akka", "audit", "seeds", "weight",
        "null", "True", "OFF", "0", "1", "-1", "1e999", "NaN", "99999999999999999999", "9EiB", "1,5", "5s", "1.5GiB", "infinite",
        "00:00:05", "[]", "{}", "[::1]", "[::1%x]", ":80", "http://", "postgres://", "@", "/", "?", "%", "Host=", ";", "Port=", "ü",
        "\u201c", "\u001b", "\0", "\ud83d\ude00", "*", "_", "__", "_FILE",
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-settings-").FullName;
    private readonly Hashtable _environment = [];

    private string ConfigFile => Path.Combine(_folder, "node.conf");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("gossip-cluster { http_server { body-bytes-max = 1MiB } }",
        "line 1). Did you mean gossip-cluster.http-server.body-bytes-max?")]
    [InlineData("Gossip-Cluster.weight = 5", "Did you mean gossip-cluster.weight?")]
    [InlineData("http-server { body-bytes-max = 1MiB }", "Did you mean gossip-cluster.http-server.body-bytes-max?")]
    [InlineData("gossip-cluster.storage.hint-bytes-max = 1GiB", "Did you mean gossip-cluster.repair.hint-bytes-max?")]
    [InlineData("gossip-cluster.wieght = 5", "Did you mean gossip-cluster.weight?")]
    [InlineData("gossip-cluster.audit = off", "Did you mean gossip-cluster.audit.enabled?")]
    [InlineData("gossip-cluster = on", "is a section")]
    [InlineData("\"gossip-cluster.weight\" = 5", "without quotes")]
    [InlineData("gossip-cluster { profile = lan }\n}\ngossip-cluster.weight = 5", "line 2: this '}' closes nothing")]
    [InlineData("\ngossip-cluster {\n weight = 5", "the '{' in line 2 is not closed")]
    [InlineData("gossip-cluster.remote = 127.0.0.1:4054", "put the value in double quotes")]
    [InlineData("gossip-cluster.data = \"C:\\data\"", "Write a backslash as")]
    [InlineData("gossip-cluster.zone = \u201ca\u201d", "typographic")]
    [InlineData("gossip-cluster.zone =\ngossip-cluster.weight = 5", "'=' is not expected")]
    [InlineData("gossip-cluster.zone = [a]", "must be a text")]
    [InlineData("gossip-cluster.zone = ${NOWHERE}", "neither in the file nor")]
    [InlineData("a = ${b}\nb = ${a}", "circle")]
    [InlineData("include \"missing.conf\"", "'missing.conf' cannot be included: There is no such file.")]
    [InlineData("include \"node.conf\"", "includes itself")]
    [InlineData("gossip-cluster.audit.interval = \"60000,5\"", "must be a duration")]
    [InlineData("gossip-cluster.audit.interval = \"24:00:00\"", "must be a duration")]
    [InlineData("gossip-cluster.repair.hint-bytes-max = 17EiB", "must be a size")]
    [InlineData("gossip-cluster.dissemination.route = 7", "must be one of")]
    [InlineData("akka.loglevel = LOUD", "must be one of OFF, ERROR")]
    [InlineData("akka.actor.provider = nonsense", "'akka.actor.provider' is not a valid type")]
    [InlineData("akka.cluster.log-info = maybe", "maybe")]
    [InlineData("akka.cluster = off", "must be a section")]
    [InlineData("akka.cluster.gossip-interval = often", "must be a value such as 3s")]
    public void A_mistake_in_a_file_is_named(string file, string message) =>
        Assert.Contains(message, ErrorOf(file), StringComparison.Ordinal);

    [Theory]
    [InlineData("GOSSIPCLUSTER__CLUSTER__SECRET", "GOSSIPCLUSTER__CLUSTER_SECRET")]
    [InlineData("GOSSIPCLUSTER__HTTPSERVER__BODY_BYTES_MAX", "GOSSIPCLUSTER__HTTP_SERVER__BODY_BYTES_MAX")]
    [InlineData("GOSSIPCLUSTER__AUDIT", "GOSSIPCLUSTER__AUDIT__ENABLED")]
    [InlineData("GOSSIPCLUSTER_CLUSTER_SECRET", "GOSSIPCLUSTER__CLUSTER_SECRET")]
    [InlineData("GOSSIP_CLUSTER__CLUSTER_SECRET_FILE", "GOSSIPCLUSTER__CLUSTER_SECRET_FILE")]
    public void A_mistyped_variable_is_named_without_its_value(string name, string meant)
    {
        _environment[name] = "hunter2";

        var error = ErrorOf(string.Empty);

        Assert.EndsWith($"Did you mean {meant}?", error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("True", true)]
    [InlineData("1", true)]
    [InlineData("yes\r", true)]
    [InlineData("OFF", false)]
    [InlineData("0", false)]
    public void A_switch_has_the_spellings_of_HOCON_and_of_dotnet(string text, bool isOn)
    {
        _environment["GOSSIPCLUSTER__OPEN"] = text;
        Assert.Equal(isOn, Load(string.Empty).Options.Open);
    }

    [Theory]
    [InlineData("90s")]
    [InlineData("1.5 minutes")]
    [InlineData("90000")]
    [InlineData("\"00:01:30\"")]
    public void A_duration_has_the_spellings_of_HOCON_and_of_dotnet(string text) =>
        Assert.Equal(TimeSpan.FromSeconds(90), Load($"gossip-cluster.http-server.timeout-max = {text}").Http.TimeoutMax);

    [Theory]
    [InlineData("include \"more/other.conf\"")]
    [InlineData("gossip-cluster.weight = 1\ninclude required(file(\"more/other\"))")]
    [InlineData("gossip-cluster { weight = 1\n weight = ${?WEIGHT}, seeds = [] }")]
    [InlineData("gossip-cluster.weight = 50 # half\ngossip-cluster.weight = ${?NOWHERE} // stays")]
    [InlineData("gossip-cluster.weight = ${mine.weight}\nmine { weight = 50 }")]
    [InlineData("usual { weight = 1, zone = a }\ngossip-cluster = ${usual} { weight = 50 }")]
    [InlineData("gossip-cluster.weight = 5\ngossip-cluster.weight = ${gossip-cluster.weight}0")]
    [InlineData("{ \"gossip-cluster\": { \"weight\": 50, \"open\": false, \"zone\": null } }")]
    [InlineData("gossip-cluster\n{\n\tweight: \"\"\"50\"\"\",\n}\nakka.actor.default-dispatcher.id = mine\nmine.throughput = 1")]
    public void The_syntax_of_HOCON_is_accepted(string file)
    {
        Directory.CreateDirectory(Path.Combine(_folder, "more"));
        File.WriteAllText(Path.Combine(_folder, "more", "other.conf"), "gossip-cluster.weight = 50");
        _environment["WEIGHT"] = "50";

        Assert.Equal(50, Load(file).Options.Weight);
    }

    [Fact]
    public void Lists_sizes_and_settings_of_Akka_are_applied()
    {
        var settings = Load("""
            gossip-cluster { seeds = ["a:1"
              "b:2",], seeds += "c:3", http-server.body-bytes-max = 1.5MiB, zone = "null" }
            akka { loglevel = debug, cluster.log-info = True }
            """);

        Assert.Equal(["a:1", "b:2", "c:3"], settings.Options.Seeds);
        Assert.Equal((3 << 19, "null"), (settings.Http.BodyBytesMax, settings.Options.Zone));
        Assert.Equal(("DEBUG", true), (settings.Config.GetString("akka.loglevel"), settings.Config.GetBoolean("akka.cluster.log-info")));
    }

    [Fact]
    public void The_files_of_the_product_mean_the_same_as_for_Akka()
    {
        var folder = Path.Combine(AppContext.BaseDirectory, "hocon");
        var file = File.ReadAllText(Path.Combine(folder, "reference.conf")) + File.ReadAllText(Path.Combine(folder, "akka.conf"));

        Assert.Equal(Load(string.Empty).Config.Root.ToString(), Load(file).Config.Root.ToString());
    }

    [Theory]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    [InlineData("utf-16BE", "\r")]
    public void A_file_may_have_a_byte_order_mark_and_any_line_ends(string encoding, string lineEnd)
    {
        File.WriteAllText(ConfigFile, $"# für n1{lineEnd}gossip-cluster.data =\u00a0dätä{lineEnd}", Encoding.GetEncoding(encoding));
        Assert.Equal("dätä", Load(file: null).Options.Data);
    }

    [Fact]
    public void A_file_in_an_old_code_page_may_have_letters_in_comments_but_not_in_values()
    {
        File.WriteAllText(ConfigFile, "# für n1\ngossip-cluster.weight = 50", Encoding.Latin1);
        Assert.Equal(50, Load(file: null).Options.Weight);

        File.WriteAllText(ConfigFile, "gossip-cluster.data = dätä", Encoding.Latin1);
        Assert.Contains("UTF-8", ErrorOf(file: null), StringComparison.Ordinal);
    }

    [Fact]
    public void A_large_file_is_refused() =>
        Assert.Contains("larger than 1 MiB", ErrorOf(new string(' ', 2 << 20)), StringComparison.Ordinal);

    [Theory]
    [InlineData("postgres://ann:p%40ss%3B@db:5433/n1?sslmode=verify-full",
        "Host=db:5433;Username=ann;Password='p@ss;';Database=n1;SSL Mode=VerifyFull")]
    [InlineData("postgresql://a,b/n1?target_session_attrs=read-write&connect_timeout=3",
        "Host=a,b;Database=n1;Target Session Attributes=read-write;Timeout=3")]
    [InlineData("postgresql:///n1?host=/run/postgresql&channel_binding=require",
        "Database=n1;Host=/run/postgresql;Channel Binding=Require")]
    [InlineData("postgres://db?sslmode=require&sslrootcert=/ca.crt", "Host=db;SSL Mode=VerifyCA;Root Certificate=/ca.crt")]
    [InlineData("postgres://db?ssl=true&sslrootcert=/ca.crt", "Host=db;SSL Mode=VerifyCA;Root Certificate=/ca.crt")]
    [InlineData("Host=db;SSL Mode=Require;Root Certificate=/ca.crt", "Host=db;SSL Mode=VerifyCA;Root Certificate=/ca.crt")]
    [InlineData("postgres://db?sslrootcert=system", "Host=db;SSL Mode=VerifyFull")]
    [InlineData("postgres://db?require_auth=scram-sha-256", "Host=db;Require Auth=ScramSHA256")]
    [InlineData("postgres://db?require_auth=md5", "Host=db;Require Auth=MD5")]
    [InlineData("postgres://db?require_auth=password", "Host=db;Require Auth=Password")]
    [InlineData("postgres://db?require_auth=none", "Host=db;Require Auth=None")]
    [InlineData("Server=db;User Id=ann", "Host=db;Username=ann")]
    public void The_address_of_PostgreSQL_may_be_a_URL(string text, string meaning)
    {
        _environment["GOSSIPCLUSTER__STORAGE_CONNECTION_STRING"] = text;

        var read = Load("gossip-cluster.storage-provider = postgresql").Storage.ConnectionString;

        Assert.Equal(new NpgsqlConnectionStringBuilder(meaning).ToString(), new NpgsqlConnectionStringBuilder(read).ToString());
    }

    [Theory]
    [InlineData("postgres://ann:hunter2@db/n1?colour=red", "'colour'")]
    [InlineData("postgres://ann:hunter2@db/n1?trust_server_certificate=true", "'trust_server_certificate'")]
    [InlineData("postgres://ann:hunter2@db/n1?sslcrl=/revoked.crl", "'sslcrl'")]
    [InlineData("postgres://ann:hunter2@db/n1?sslmode=3", "one of disable")]
    [InlineData("postgres://ann:hunter2@db/n1?sslrootcert=system&sslmode=require", "needs sslmode=verify-full")]
    [InlineData("postgres://db/n1?password=a&hunter2", "without '='")]
    [InlineData("postgres://ann:a/hunter2@db/n1", "%2F")]
    [InlineData("host=db password=hunter2", "names no host")]
    [InlineData("Host=db;Password=a;hunter2=b", "keyword")]
    [InlineData("Host=db;Port=hunter2", "keyword")]
    public void A_wrong_address_of_PostgreSQL_is_refused_without_its_password(string text, string message)
    {
        _environment["GOSSIPCLUSTER__STORAGE_CONNECTION_STRING"] = text;

        var error = ErrorOf("gossip-cluster.storage-provider = postgresql");

        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }

    [Slow]
    [Fact]
    public void No_generated_input_ends_in_an_exception()
    {
        var random = new Random(33);
        string[] names =
        [
            .. from record in NodeSettings.Areas.Append(typeof(NodeOptions))
               from property in HoconOptions.PropertiesOf(record)
               select $"{HoconOptions.SectionOf(record)}.{HoconOptions.KeyOf(property)}",
        ];
        string[] flags =
            ["--name", "--http", "--redis", "--remote", "--remote-bind", "--seeds", "--zone", "--profile", "--storage-provider"];
        for (var round = 0; round < 300; round++)
        {
            _environment.Clear();
            _environment["GOSSIPCLUSTER__NAME"] = "n1";
            _environment["GOSSIPCLUSTER__STORAGE_PROVIDER"] = "postgresql";
            _environment["GOSSIPCLUSTER__STORAGE_CONNECTION_STRING"] = round % 4 == 0 ? Any(["postgres://", "Host="]) + Text(6) : "Host=db";
            var variable = Any(names)["gossip-cluster.".Length..].Replace(".", "__", StringComparison.Ordinal);
            if (round % 4 == 1) _environment[$"GOSSIPCLUSTER__{Any([variable, variable, Text(2)])}"] = Text(2);
            var file = round % 4 == 2 ? Any([Text(12), $"{Any(names)} = {Text(3)}", $"{Any(names)} = {Text(1)}\n{Text(4)}"]) : string.Empty;
            string[] args = round % 4 == 3 ? [Any(flags), $"{Any(["", "http://", "127.0.0.1:"])}{Text(3)}"] : [];
            File.WriteAllText(ConfigFile, file);

            List<string> errors = [];
            var failed = Record.Exception(() => Assert.Equal(Read(args, errors) is null, errors.Count > 0));

            var variables = string.Join(' ', _environment.Keys.Cast<string>().Select(name => $"{name}={_environment[name]}"));
            Assert.True(failed is null, $"Round {round}: {file} {string.Join(' ', args)} {variables}\n{failed}");
        }

        string Any(string[] choices) => choices[random.Next(choices.Length)];
        string Text(int piecesMax) => string.Concat(random.GetItems(Pieces, random.Next(1, piecesMax + 1)));
    }

    private NodeSettings Load(string? file)
    {
        if (file is not null) File.WriteAllText(ConfigFile, file);
        List<string> errors = [];
        var settings = Read(["--name", "n1"], errors);
        Assert.Empty(errors);
        return settings!;
    }

    private string ErrorOf(string? file)
    {
        if (file is not null) File.WriteAllText(ConfigFile, file);
        List<string> errors = [];
        Assert.Null(Read(["--name", "n1"], errors));
        return Assert.Single(errors);
    }

    private NodeSettings? Read(string[] args, List<string> errors)
    {
        var parsed = NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(["--config", ConfigFile, .. args]);
        errors.AddRange(parsed.Errors.Select(error => error.Message));
        return errors.Count > 0 ? null : NodeCommand.Load(parsed, _environment, errors);
    }
}
