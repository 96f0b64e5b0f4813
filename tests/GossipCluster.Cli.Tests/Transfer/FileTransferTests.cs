using System.Globalization;
using System.Net;
using System.Text.Json;
using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer;

/// <summary>Exports and imports on one node. Each test has its own buckets.</summary>
public sealed class FileTransferTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>, IDisposable
{
    private static readonly ClusterPlan Plan = new() { Extra = ["--partitions", "8"] };

    private readonly Scratch _scratch = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterNode Node => shared.Cluster[0];

    [Fact]
    public async Task An_import_replaces_the_keys_of_the_file_and_keeps_others()
    {
        string[] before = Lines("replace", "5", """["a","b"]""", "true", """{"n_counter":1,"old_flag":true}""", """["x"]""");
        string[] after = Lines("replace", "2", """["b","c"]""", "false", """{"n_counter":7}""", """["y","x"]""");
        const string Other = """{"type":"counters","bucket":"replace","key":"other","datatype":"counter","value":1}""";
        await ImportAsync(Node.Client, [.. before, Other]);

        await ImportAsync(Node.Client, after);
        await ImportAsync(Node.Client, after);

        Assert.Equal(after.Append(Other).Order(StringComparer.Ordinal), await ExportAsync("replace", after));
    }

    [Theory]
    [InlineData("lost", false)]
    [InlineData("stopped", true)]
    public async Task Nothing_counts_twice_whichever_answer_is_lost(string bucket, bool runsAgain)
    {
        var longList = JsonSerializer.Serialize(Enumerable.Range(0, 2100).Select(number => $"{number % 7}"));
        for (var (lost, isHit) = (1, true); isHit; lost++)
        {
            string[] lines = Lines(bucket, $"{lost}", "[]", "true", $$"""{"n_counter":{{lost}}}""", $"[\"{lost}\",{longList[1..]}");
            var batches = 0;
            using var faulty = FaultyClient(() =>
                runsAgain ? Interlocked.Increment(ref batches) >= lost : Interlocked.Increment(ref batches) == lost);

            var failure = await Record.ExceptionAsync(() => ImportAsync(faulty, lines, isPatient: !runsAgain));
            isHit = batches >= lost;
            Assert.Equal(runsAgain && isHit, failure is CommandException);
            if (failure is not null) await ImportAsync(Node.Client, lines);

            Assert.Equal(lines.Order(StringComparer.Ordinal), await ExportAsync(bucket, lines));
        }
    }

    [Fact]
    public async Task One_bad_line_keeps_all_keys_and_types_from_being_written()
    {
        var good = Enumerable.Range(0, 1200).Select(key => $"counters,bad,{key},counter,1");
        var path = _scratch.Save(
            "a.csv", string.Join('\n', ["type,bucket,key,datatype,value", .. good, "new,bad,a,counter,1", "counters,bad,z,,x"]));

        var ended = await GossipCli.RunAsync(Node, ["import", path, "--create-types"], Cancel);

        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        Assert.Contains("line 1203: value is 'x'", ended.Error, StringComparison.Ordinal);
        Assert.Empty(await Node.Client.KeysAsync("counters", "bad", Cancel).ToListAsync(Cancel));
        Assert.Null(await StoredType.FindAsync(Node.Client, "new", bucket: null, Cancel));
    }

    [Fact]
    public async Task A_file_that_changes_after_its_check_writes_nothing_of_the_change()
    {
        var rows = string.Concat(Enumerable.Range(0, 10 * Batches.KeysMax).Select(key => $"k{key},12\n"));
        var path = _scratch.Save("cut.csv", "key,value\nk0,120\n");
        using var relay = new HttpRelay(Node, (request, forward) =>
        {
            if (request.StartsWith("POST /cluster/loads", StringComparison.Ordinal)) _scratch.Save("cut.csv", $"key,value\n{rows}");
            return forward();
        });

        string[] import = ["import", path, "--type", "counters", "--bucket", "cut"];
        using var gossip = new GossipProcess(import, ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));

        Assert.Matches("at least 0 of 1 key is(?s).*has changed during the import", (await gossip.EndAsync(Cancel)).Errors);
        Assert.Empty(await Node.Client.KeysAsync("counters", "cut", Cancel).ToListAsync(Cancel));
    }

    [Fact]
    public async Task A_limit_keeps_its_initial_stock_so_that_clients_do_not_add_it_again()
    {
        const string Path = "/types/limits/buckets/corrected/datatypes/k";
        await Node.Client.JsonAsync(HttpMethod.Post, $"{Path}?returnbody=true", """{"initial":100,"decrement":100}""", Cancel);

        await RunAsync("import", _scratch.Save("stock.csv", "key,value\nk,5\n"), "--type", "limits", "--bucket", "corrected");

        var after = await Node.Client.JsonAsync(HttpMethod.Post, $"{Path}?returnbody=true", """{"initial":100,"decrement":1}""", Cancel);
        Assert.Equal(4, after.GetProperty("value").GetInt32());
    }

    [Fact]
    public async Task An_address_instead_of_a_file_names_the_right_command_and_hides_the_password()
    {
        var ended = await GossipCli.RunAsync(Node, ["import", "redis://:secret@127.0.0.1:1"], Cancel);

        Assert.Equal(ExitCode.Usage, ended.ExitCode);
        Assert.Equal("gossip: To import from a Redis server, write: gossip import redis URL", ended.Error.Trim());
    }

    [Fact]
    public async Task A_table_becomes_documents_unless_one_row_is_wrong()
    {
        const string Table = "sku;zip;price\r\n007;10115;1.250,50\r\n";
        string[] options = ["--key", "sku", "--bucket", "table", "--text", "zip", "--decimal", "comma"];
        var ended = await GossipCli.RunAsync(Node, ["import", _scratch.Save("bad.csv", $"{Table};1;1"), .. options], Cancel);
        Assert.Contains("line 3: The row has no key", ended.Error, StringComparison.Ordinal);
        Assert.False((await Node.Client.Documents.ReadAsync("table", "007", cancel: Cancel)).Exists);

        await RunAsync(["import", _scratch.Save("table.csv", Table), .. options]);

        var read = await Node.Client.Documents.ReadAsync("table", "007", cancel: Cancel);
        Assert.Equal("""{"price":1250.50,"sku":"007","zip":"10115"}""", read.Value.GetRawText());
    }

    [Fact]
    public async Task A_prefix_goes_through_CSV_into_another_bucket()
    {
        var source = _scratch.Save("in.csv", "key,value,initial\na1,7,10\na2,0,\nb,1,\n");
        Assert.Equal("Would import 3 keys.\n", await RunAsync("import", source, "--type", "limits", "--bucket", "from", "--dry-run"));
        Assert.Equal(string.Empty, await RunAsync("export", "limits", "from"));
        await RunAsync("import", source, "--type", "limits", "--bucket", "from");

        await RunAsync("export", "limits", "from", "--prefix", "a1", "--file", _scratch.PathOf("out.csv"));
        Assert.Equal(
            "{\"keys\":1,\"expired\":0}\n", await RunAsync("import", _scratch.PathOf("out.csv"), "--bucket", "to", "--output", "json"));

        Assert.Equal(
            """{"type":"limits","bucket":"to","key":"a1","datatype":"limit","value":7,"initial":10,"expires":null}""" + "\n",
            await RunAsync("export", "limits", "to"));
    }

    [Fact]
    public async Task Expiry_times_survive_and_the_default_applies_only_if_the_file_does_not_say()
    {
        await Node.Client.CreateTypeAsync("brief", "counter", TimeSpan.FromHours(1), Cancel);
        var (now, tomorrow) = (DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1).ToString("O", CultureInfo.InvariantCulture));
        string[] ends = [$",\"expires\":\"{tomorrow}\"", ",\"expires\":null", string.Empty, ",\"expires\":\"2020-01-01T00:00:00Z\""];
        string[] lines = [.. ends.Select((end, key) => $$"""{"type":"brief","bucket":"b","key":"{{key}}","value":1{{end}}}""")];

        Assert.Equal((3, 1), await ImportAsync(Node.Client, lines));

        var hours = (await ExportAsync("b", lines)).Select(line => FileKey.ExpiryOf(JsonElement.Parse(line).TextOf("expires")))
            .Select(end => end == FileKey.Never ? 0 : Math.Round((end - now).TotalHours));
        Assert.Equal([24, 0, 1], hours);
    }

    [Theory]
    [InlineData("registers", "register", "\"a\"")]
    [InlineData("lists", "list", "[\"a\"]")]
    public async Task A_key_of_a_type_without_ttl_gets_and_loses_its_expiry(string type, string datatype, string value)
    {
        var line = Line(type, "ends", datatype, value);
        var tomorrow = DateTimeOffset.UtcNow.AddDays(1);

        await ImportAsync(Node.Client, [$"{line[..^1]},\"expires\":\"{tomorrow:O}\"}}"]);
        var exported = JsonElement.Parse(Assert.Single(await ExportAsync("ends", [line])));
        await ImportAsync(Node.Client, [line]);

        Assert.Equal(tomorrow.ToUnixTimeMilliseconds(), FileKey.ExpiryOf(exported.TextOf("expires")).ToUnixTimeMilliseconds());
        Assert.Equal([line], await ExportAsync("ends", [line]));
    }

    [Fact]
    public async Task Redis_keys_appear_as_Redis_values_and_come_back()
    {
        using var redis = await RedisClient.ConnectAsync(Node.RedisPort);
        await Eventually.EqualAsync("+OK; +OK", _ => redis.RunAsync("SELECT 1; SET n 40"), redis.Patience, Cancel);
        await redis.RunAsync("INCRBY n 2; HSET h \u00ff \u00fe; RPUSH \u00ff b a; PEXPIREAT n 4102444800000");

        var lines = await ExportAsync("1", ["""{"type":"redis"}"""]);
        await redis.RunAsync("FLUSHDB; SADD n other");
        await ImportAsync(Node.Client, lines);

        Assert.Equal(
            [
                """{"type":"redis","bucket":"1","key":"base64:_w","datatype":"list","value":["b","a"],"expires":null}""",
                """{"type":"redis","bucket":"1","key":"h","datatype":"hash","value":{"base64:_w":{"base64":"/g=="}},"expires":null}""",
                """{"type":"redis","bucket":"1","key":"n","datatype":"string","value":"42","expires":"2100-01-01T00:00:00.000Z"}""",
            ],
            lines);
        Assert.Equal(
            ":43; :4102444800000; \u00fe; *[b a]", await redis.RunAsync("INCR n; PEXPIRETIME n; HGET h \u00ff; LRANGE \u00ff 0 -1"));

        var asCsv = await GossipCli.RunAsync(Node, ["export", "redis", "1", "--file", _scratch.PathOf("a.csv")], Cancel);
        Assert.True(asCsv.ExitCode == ExitCode.Failed && asCsv.Error.Contains("JSON Lines", StringComparison.Ordinal), asCsv.Error);
        Assert.DoesNotContain("Run it again", asCsv.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(_scratch.Names, name => name.StartsWith("a.csv", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"results":[{"status":503,"error":"too few copies"}]}""")]
    [InlineData("""{"results":[{"status":200,"type":"counter","val""")]
    public async Task An_export_that_fails_leaves_nothing_that_looks_whole(string secondAnswer)
    {
        await ImportAsync(Node.Client, [.. Enumerable.Range(0, 501).Select(key => Line("counters", "broken", "counter", "1", $"{key}"))]);
        var (path, batches) = (_scratch.Save("old.jsonl", "old"), 0);
        await using var output = new StringWriter();
        using var faulty = FaultyClient(() => ++batches % 2 == 0, secondAnswer);
        var export = new ExportRun(faulty, new StoredType("counters", "counter", null), "broken", string.Empty, _ => { });

        await Assert.ThrowsAsync<GossipClusterException>(() => export.ToFileAsync(path, Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => export.ToOutputAsync(output, Cancel));

        Assert.Equal("old", await File.ReadAllTextAsync(path, Cancel));
        Assert.Equal(["import.jsonl", "old.jsonl"], _scratch.Names.Order(StringComparer.Ordinal));
        await Scratch.AssertRefusedAsync(_scratch.Save("output.jsonl", output.ToString()), 501, "keys are missing");
    }

    [Theory]
    [InlineData("jsonl", """ "n_val":2,"ttl":3600,"evict":true,"w":"all","pr":1,"priority":1,"retry_window":60,"notfound_ok":false """)]
    [InlineData("csv", """ "atomic":true,"ttl":0,"indexes":["$key"],"basic_quorum":true """)]
    public async Task A_new_type_and_its_buckets_get_all_properties_of_an_export(string format, string props)
    {
        var path = _scratch.PathOf($"all.{format}");
        await PutPropertiesAsync(format, $"\"datatype\":\"counter\",{props}");
        await PutPropertiesAsync($"{format}/buckets/own/props", "\"r\":1");
        await ImportAsync(Node.Client, [Line(format, "own", "counter", "1"), Line(format, "plain", "counter", "2,\"expires\":null")]);

        await RunAsync("export", format, "--file", path);
        await RunAsync("import", path, "--type", $"{format}-copy", "--create-types");
        var preview = await GossipCli.RunAsync(Node, ["import", path, "--type", "counters", "--dry-run"], Cancel);

        foreach (var place in (string[])["props", "buckets/own/props", "buckets/plain/props"])
        {
            var original = await Node.Client.GetAsync($"/types/{format}/{place}", Cancel);
            var copy = await Node.Client.GetAsync($"/types/{format}-copy/{place}", Cancel);
            Assert.Equal(original.GetRawText(), copy.GetRawText());
        }

        Assert.Contains("type 'counters' lacks properties", preview.Error, StringComparison.Ordinal);
        Assert.Contains("bucket 'own' lacks properties that the file names: r=1.", preview.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_existing_type_gets_properties_only_while_it_is_empty_and_keeps_its_own()
    {
        await PutPropertiesAsync("prepared", """ "datatype":"counter","ttl":0,"r":1 """);

        await ImportAsync(Node.Client, [Line("prepared", "b", "counter", """1,"props":{"r":2,"priority":1,"n_val":5}""")]);
        await ImportAsync(Node.Client, [Line("prepared", "b", "counter", """1,"props":{"evict":true}""")]);

        var type = await StoredType.FindAsync(Node.Client, "prepared", bucket: null, Cancel);
        Assert.Equal("priority=1 r=1 ttl=0", type!.ChosenProperties.ToString());
    }

    [Theory]
    [InlineData("plain", "false")]
    [InlineData("atomic", "true")]
    public async Task An_import_declares_and_awaits_indexes_of_all_kinds(string kind, string isAtomic)
    {
        const string Partial = """(/b) where {"/a":{"in":["x","y"]}}""";
        var path = _scratch.PathOf("indexed.jsonl");
        await RunAsync("types", "create", $"old-{kind}", "document", $"atomic={isAtomic}", $"indexes=(/a,desc(/b)),lower(/a),{Partial}");
        await RunAsync("put", $"old-{kind}", "b", "k", """{"a":"x","b":1}""");
        await RunAsync("export", $"old-{kind}", "--file", path);

        var import = await GossipCli.RunAsync(Node, ["import", path, "--type", $"new-{kind}", "--create-types"], Cancel);

        Assert.Equal(ExitCode.Done, import.ExitCode);
        Assert.DoesNotContain("Warning", import.Error, StringComparison.Ordinal);
        foreach (var index in (string[])["(/a,desc(/b))", "lower(/a)", Partial])
            Assert.Equal("k", (await RunAsync("query", $"new-{kind}", "b", index, "--keys-only")).Trim());
    }

    [Theory]
    [InlineData("wrapped", "/_id/$oid")]
    [InlineData("wrapped-pair", "(/_id/$oid,/n)")]
    public async Task Wrappers_of_MongoDB_stay_if_an_index_needs_them(string type, string index)
    {
        const string Document = """{"_id":{"$oid":"65a000000000000000000001"}}""";
        await PutPropertiesAsync(type, $""" "datatype":"document","indexes":["{index}"] """);

        await RunAsync("import", _scratch.Save("a.json", Document), "--type", type, "--bucket", "b", "--generate-keys");

        Assert.Contains(Document, Assert.Single(await ExportAsync("b", [$$"""{"type":"{{type}}"}"""])), StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();

    private static string[] Lines(string bucket, string counter, string set, string flag, string map, string list) =>
    [
        Line("counters", bucket, "counter", counter), Line("sets", bucket, "set", set), Line("flags", bucket, "flag", flag),
        Line("maps", bucket, "map", map), Line("queues", bucket, "list", list),
        Line("limits", bucket, "limit", $"{counter},\"initial\":3,\"expires\":null"),
    ];

    private static string Line(string type, string bucket, string datatype, string value, string key = "k") =>
        $$"""{"type":"{{type}}","bucket":"{{bucket}}","key":"{{key}}","datatype":"{{datatype}}","value":{{value}}}""";

    private Task<JsonElement> PutPropertiesAsync(string place, string members) =>
        Node.Client.JsonAsync(HttpMethod.Put, $"/types/{place}", "{\"props\":{" + members + "}}", Cancel);

    private async Task<string> RunAsync(params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(Node, arguments, Cancel);
        Assert.True(ended.ExitCode == ExitCode.Done, ended.Error);
        return ended.Output;
    }

    private async Task<(long Keys, long Expired)> ImportAsync(GossipClusterClient node, string[] lines, bool isPatient = true)
    {
        using var source = new TextSource(_scratch.Save("import.jsonl", string.Join('\n', lines)), encoding: null);
        var file = new ImportFile(source, (key, stop) => StoredType.FindAsync(node, key.Type, key.Bucket, stop)) { MayCreateTypes = true };
        var times = new RetryTimes(isPatient ? TimeSpan.FromMinutes(2) : TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero);
        return await new ImportRun(node, file, _ => { }) { Times = times }.RunAsync(Cancel);
    }

    /// <summary>Exports a bucket of each type that the lines name, and sorts the result.</summary>
    private async Task<string[]> ExportAsync(string bucket, string[] lines)
    {
        await using var output = new StringWriter { NewLine = "\n" };
        foreach (var name in lines.Select(line => JsonElement.Parse(line).TextOf("type")).Distinct(StringComparer.Ordinal))
        {
            var type = await StoredType.FindAsync(Node.Client, name, bucket, Cancel);
            await new ExportRun(Node.Client, type!, bucket, string.Empty, _ => { }).ToOutputAsync(output, Cancel);
        }

        return [.. output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }

    /// <summary>A client whose batches all reach the node. Some answers are then lost, or replaced.</summary>
    private GossipClusterClient FaultyClient(Func<bool> fails, string? answer = null) =>
        new(Node.Client.Options with { Handler = () => new Faulty(fails, answer) });

    [Slow]
    public sealed class OneNode : IAsyncLifetime
    {
        public ProcessCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Cluster = await ProcessCluster.StartSharedAsync(1, Plan with { Redis = true });

        public ValueTask DisposeAsync() => Cluster?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private sealed class Faulty(Func<bool> fails, string? answer) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // The request ends even if the import gives up, so the next attempt never overtakes it.
            var response = await base.SendAsync(request, CancellationToken.None);
            await response.Content.LoadIntoBufferAsync(CancellationToken.None);
            if (request.RequestUri!.AbsolutePath != "/batch" || !fails()) return response;
            response.Dispose();
            return answer is null ? throw new HttpRequestException(HttpRequestError.ResponseEnded, "The answer was lost.")
                : new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(answer) };
        }
    }
}
