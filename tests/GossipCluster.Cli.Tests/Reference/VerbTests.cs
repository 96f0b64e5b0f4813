using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Reference;

/// <summary>Runs every command on a real cluster, with text and with JSON output. The JSON must match the examples in the reference.</summary>
public sealed partial class VerbTests : ClusterTest
{
    // Members that the output does not always have.
    private static readonly string[] AtTimes =
        ["load", "memory", "oldest_age_seconds", "result", "at", "with", "keys", "differences", "repaired", "bytes", "took_ms", "outcomes",
        "slow_requests"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-backups-");

    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The commands in their order, and a part of their text output. Text and JSON run at the same time. If they conflict, JSON has its own command.</summary>
    private static readonly (string Line, string Says, string? ForPrograms)[] Steps =
    [
        ("cluster show", "Count: 3 nodes", null),
        ("cluster status", "All data is where it belongs.", null),
        ("purge", "Deleted data is in no file of n1, n2, n3.", null),
        ("ring show", "64 partitions", null),
        ("ring plan --join n4", "replicas would move", null),
        ("ring weight n2 100", "n2 has the weight 100", null),
        ("ring home sets", "The cluster has no regions.", null),
        ("types create five counter n_val=3 priority=5", "Active on 3 of 3 nodes", "types create six counter n_val=3 w=all"),
        ("types set five w=all", "Active on 3 of 3 nodes", null),
        ("types retire six", "'six' is retired", null),
        ("types list", "retired", null),
        ("types set five w=2 --bucket 1", "Bucket '1' of 'five' is changed.", null),
        ("types set redis decide=all multi=one-key", "'redis' is changed.", null),
        ("types list", "decide=all multi=one-key", null),
        ("inc counters pages home --by 5", ". Acknowledged by ", null),
        ("get counters pages home", "10", null),
        ("inc maps users alice visits", ". Acknowledged by ", null),
        ("set maps users alice name=Alice address/street=\"Main st 1\"", "Acknowledged by ", null),
        ("get maps users alice", "address_map/street_register  Main st 1", null),
        ("get maps users alice address/street", "Main st 1", null),
        ("add sets carts ann milk tea rice salt", "Acknowledged by ", null),
        ("remove sets carts ann tea", "Acknowledged by ", "remove sets carts ann rice"),
        ("get sets carts ann", "milk\nsalt\n", null),
        ("types create sessions set ttl=1800", "'sessions' is created. Active on 3 of 3 nodes", "types create drafts set ttl=0"),
        ("add sessions b ann milk --ttl 1m", "Acknowledged by ", null),
        ("touch sessions b ann 30m", "The key expires in 30m.", null),
        ("append lists log ann paid sent", "Acknowledged by ", null),
        ("prepend lists log ann ordered", "Acknowledged by ", null),
        ("score sortedsets games chess ann=1.5 bob=2", "Acknowledged by ", null),
        ("types set documents indexes=/customer", "'documents' is changed.", null),
        ("""put documents orders 17 '{"customer":"ann"}'""", "Acknowledged by ", null),
        ("""patch documents orders 17 '{"paid":true}'""", "Acknowledged by ", null),
        ("""edit documents orders 17 '{"increment":{"/views":1}}'""", "Acknowledged by ", null),
        ("query documents orders /customer --eq ann", """17 = {"customer":"ann","paid":true,"views":2}""", null),
        ("set registers names 1 \"Ann Lee\"", "Acknowledged by ", null),
        ("set registers plans ann free --if-absent --regions all", "Acknowledged by ", "set registers plans bob free --if-absent"),
        ("get registers plans ann --decide", "free", "get registers plans bob --regions all"),
        ("lease acquire jobs mail --for 1h --owner ann", "1\n", "lease acquire jobs report --for 1h --owner bob"),
        ("lease renew jobs mail 1", "Held by ann until", "lease renew jobs report 1 --for 2h"),
        ("lease show jobs report", "with fencing number 1.", null),
        ("lease release jobs mail 1", "Released.", "lease release jobs report 1"),
        ("devices list shops north", "till-2", null),
        ("devices forget shops north ann till-2", "The device is forgotten.", "devices forget shops north ann till-1-9f3c07b2e41a"),
        ("enable flags features dark", "Acknowledged by ", null),
        ("disable flags features dark", "Acknowledged by ", null),
        ("get flags features dark", "disabled", null),
        ("keys maps users", "alice", null),
        ("keys sets", "carts", null),
        ("watch sets carts --snapshot --count 1", "ann = {milk, salt}", null),
        ("delete counters pages home", "Deleted.", "delete sets carts ann"),
        ("token create shop write:sets/cart-* read:counters --days 30", "gct_", null),
        ("token list", "write:sets/cart-* read:counters", null),
        ("top", "maps/users/alice", null),
        ("entropy", "oldest", null),
        ("hints show --all", "kept for", null),
        ("hints pause --all", "The delivery of hints is paused on n1, n2, n3.", null),
        ("hints resume --all", "The delivery of hints is resumed on n1, n2, n3.", null),
        ("hints drop", "Hints that are safe to drop were dropped on n1.", null),
        ("hints wait --all --timeout 30s", "All hints were delivered on n1, n2, n3.", null),
        ("sync now", "The synchronization of all replicas has started on n1, n2, n3.", null),
        ("audit --wait", "64 equal", null),
        ("backup create FOLDER/text", "keys", "backup create FOLDER/json"),
        ("backup list FOLDER/text", "builds on", "backup list FOLDER/json"),
        ("backup verify FOLDER/text", "undamaged", "backup verify FOLDER/json"),
        ("backup prune FOLDER/text --keep-days 14", "All backups are kept", "backup prune FOLDER/json --keep-days 14"),
        ("backup restore-keys FOLDER/text maps users alice", "1 unchanged", "backup restore-keys FOLDER/json maps users alice"),
        ("backup show FOLDER/text maps users alice", "Main st 1", "backup show FOLDER/json maps users alice"),
        ("export counters pages --file FOLDER/text.csv", "Exported", "export counters pages --file FOLDER/pages.csv"),
        ("import FOLDER/text.csv --bucket text", "Imported", "import FOLDER/pages.csv --bucket copy"),
        ("actor system", "gossip-cluster", null),
        ("actor hierarchy --depth 2", "/user/gossip", null),
        ("cluster leader", "akka.tcp://", null),
        ("cluster down-unreachable", "", null),
        ("bench --node NODE --duration 1s --warmup 0s --connections 2", "increment", null),
        ("cluster leave n3 --wait", "Done after", null),
        ("cluster join n3 --wait", "Done after", null),
        ("doctor", "3 of 3 nodes answered", null),
    ];

    [Fact]
    public async Task Every_command_works_with_text_and_JSON_and_matches_the_reference()
    {
        TakesLong();
        var cluster = await StartCompleteAsync();
        var page = ReferencePage.Read();
        var (shown, examples) = (ReferencePage.ExamplesIn(page), new Dictionary<string, string>(StringComparer.Ordinal));
        await RegisterDevicesAsync(cluster[0]);
        await WaitCleanAsync(cluster);

        foreach (var (line, says, forPrograms) in Steps)
        {
            var programs = $"{forPrograms ?? line} --output json";
            var answers = await Task.WhenAll(RunAsync(cluster, line), RunAsync(cluster, programs));

            Assert.True(IsWell(answers[0], line) && answers[0].Output.Contains(says, StringComparison.Ordinal), $"gossip {line}: {answers[0]}");
            Assert.True(IsWell(answers[1], line), $"gossip {programs}: {answers[1]}");
            var name = NameOf(line);
            if (!examples.TryAdd(name, ExampleOf(cluster, programs, answers[1].Output)) || ReferencePage.IsWritten) continue;
            Assert.True(shown.TryGetValue(name, out var example), $"docs/reference/cli.md has no example of gossip {name}. Set {ReferencePage.Variable}=1 to write it.");
            var (documented, told) = (MembersOf(example), MembersOf(examples[name]));
            Assert.Equal(InCommon(documented, told), InCommon(told, documented));
        }

        await AssertRefusalsAsync(cluster);
        var token = JsonNode.Parse((await RunAsync(cluster, "token list --output json")).Output)!["tokens"]![0]!["id"]!.GetValue<string>();
        var revoked = await RunAsync(cluster, $"token revoke {token} --output json");
        Assert.True(IsWell(revoked, "token revoke"), revoked.Errors);
        examples["token revoke"] = ExampleOf(cluster, $"token revoke {token} --output json", revoked.Output);
        Assert.StartsWith("gcs_", (await RunAsync(cluster, "secret")).Output, StringComparison.Ordinal);
        examples["secret"] = "    $ gossip secret\n    gcs_...\n";

        // It does not end: see ServeCommandTests.
        examples["serve"] = "    $ gossip serve --config node.conf --name n1\n    ...\n";
        examples["cluster tail"] = await TailExampleAsync(cluster);
        examples["cluster down"] = ExampleOf(cluster, "cluster down n3 --force --output json", (await RunAsync(cluster, "cluster down n3 --force --output json")).Output);

        // It needs an empty cluster: see BackupTests.
        examples["backup restore"] =
            "    $ gossip backup restore /backups/json --output json\n    {\"keys\":7,\"expired\":0,\"devices\":0}\n";

        // It does not end: see BackupJobTests.
        examples["backup schedule"] = "    $ gossip backup schedule /backups/shop --keep-days 14\n    20261220T141500Z: 7 keys\n"
            + "    The next backup is at 2026-12-21 03:00:00Z.\n";

        // They need a pod: see the tests of the chart.
        examples["kubernetes zone"] =
            "    $ gossip kubernetes zone worker-1 topology.kubernetes.io/zone zone.conf\n    The zone is eu-west-1a.\n";
        examples["kubernetes shrink"] = "    $ gossip kubernetes shrink gossip 3\n    No pod has to leave.\n";
        examples["kubernetes grow"] = "    $ gossip kubernetes grow gossip 5\n    All 5 pods are members.\n";
        examples["kubernetes prepare"] = "    $ gossip kubernetes prepare gossip 3 --create-secret\n    The release gossip is prepared.\n";
        examples["kubernetes renew"] = "    $ gossip kubernetes renew gossip gossip-client localhost\n    The certificate is renewed.\n";

        // It needs a Redis: see RedisImportTests.
        examples["import redis"] = ReferencePage.ExamplesIn(page)["import redis"];
        (examples["dev"], examples["dev start"]) = await DevExamplesAsync();
        Assert.Empty(ReferencePage.Commands(GossipCommand.Create()).Select(command => command.Name).Except(examples.Keys, StringComparer.Ordinal));
        if (!ReferencePage.IsWritten) return;
        foreach (var (name, example) in shown.Where(old => examples.TryGetValue(old.Key, out var now) && IsCurrent(old.Value, now))) examples[name] = example;
        ReferencePage.Write(ReferencePage.Render(examples));
    }

    protected override ValueTask CleanUpAsync()
    {
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Whether an example on the page still shows the same command and members. It then stays, because the values of every run differ.</summary>
    private static bool IsCurrent(string shown, string now)
    {
        var (documented, told) = (MembersOf(shown), MembersOf(now));
        return shown.Split('\n')[0] == now.Split('\n')[0] && told.Count > 0 && InCommon(documented, told).SequenceEqual(InCommon(told, documented), StringComparer.Ordinal);
    }

    private static async Task RegisterDevicesAsync(ClusterNode node)
    {
        await node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        foreach (var device in (string[])["till-1-9f3c07b2e41a", "till-2"])
        {
            var request = $$"""{"version":1,"device":"{{device}}"}""";
            await node.Client.JsonAsync(HttpMethod.Post, "/types/shops/buckets/north/sync?user=ann", request, Cancel);
        }
    }

    private async Task AssertRefusalsAsync(ProcessCluster cluster)
    {
        foreach (var (line, code, says) in new[]
        {
            ("get counters pages nobody", ExitCode.NotFound, "There is no key 'nobody' in counters/pages."),
            ("get maps users alice age", ExitCode.NotFound, "'alice' has no field 'age'."),
            ("remove maps users alice age", ExitCode.NotFound, "'alice' has no field 'age'."),
            ("set registers plans ann paid --if-absent", ExitCode.ConditionFailed, "the key exists."),
            ("delete registers plans ann --if-match 1f", ExitCode.ConditionFailed, "the key has changed."),
            ("lease renew jobs mail 1", ExitCode.ConditionFailed, "not held with this fencing number"),
            ("lease show jobs mail", ExitCode.NotFound, "The lease is free."),
            ("inc flags pages home", ExitCode.Usage, "Commands for flags: enable, disable"),
            ("devices list shops", ExitCode.Usage, "Missing: BUCKET"),
            ("inc nothing pages home", ExitCode.Failed, "There is no bucket type 'nothing'."),
            ("types create seven set n_val=many", ExitCode.Failed, "n_val not_integer"),
        })
        {
            var answer = await RunAsync(cluster, line);
            Assert.True(answer.Code == code && answer.Errors.Contains(says, StringComparison.Ordinal), $"gossip {line}: {answer}");
        }
    }

    /// <summary>The doctor also checks Akka.Cluster, which is complete some seconds after the ring.</summary>
    private Task WaitCleanAsync(ProcessCluster cluster) => Eventually.TrueAsync(
        async _ => await RunAsync(cluster, "doctor --output json") is var answer && IsWell(answer, "doctor") ? null : answer.Output, TimeSpan.FromSeconds(60), Cancel);

    /// <summary>Ignores a test machine that is nearly full or slow, and changes that are still on their way after a write.</summary>
    private static bool IsWell((int Code, string Output, string Errors) answer, string line) => line switch
    {
        "entropy" or "top" or "cluster status" => answer.Code is ExitCode.Done or ExitCode.WithFailures,
        "doctor" when answer.Output.StartsWith('{') =>
            JsonNode.Parse(answer.Output)!["findings"]!.AsArray().All(finding => (string?)finding!["id"] is "disk-full" or "node-slow"),
        "doctor" => answer.Code is ExitCode.Done or ExitCode.WithFailures,
        _ => answer.Code == ExitCode.Done,
    };

    private async Task<(int Code, string Output, string Errors)> RunAsync(ProcessCluster cluster, string line)
    {
        var url = cluster[0].Url.AbsoluteUri.TrimEnd('/');
        using var gossip = new GossipProcess(
            [.. Word().Matches(line).Select(word => Unquote(word.Value).Replace("NODE", url, StringComparison.Ordinal)
                .Replace("FOLDER", _folder.FullName, StringComparison.Ordinal))],
            ("GOSSIPCLUSTER_NODE", url));
        return await gossip.EndAsync(Cancel);
    }

    private static string Unquote(string word) =>
        word is ['\'', .. var json, '\''] ? json : word.Replace("\"", string.Empty, StringComparison.Ordinal);

    private async Task<string> TailExampleAsync(ProcessCluster cluster)
    {
        using var gossip = new GossipProcess(["cluster", "tail", "--output", "json"], ("GOSSIPCLUSTER_NODE", cluster[0].Url.AbsoluteUri));
        return ExampleOf(cluster, "cluster tail --output json", (await gossip.EventAsync("member-up", Cancel)).GetRawText());
    }

    private static async Task<(string Dev, string Start)> DevExamplesAsync()
    {
        var folder = Directory.CreateTempSubdirectory("gossip-reference-");
        using var ports = PortLease.Take();
        using var remote = PortLease.Take();
        string[] where = ["--port", $"{ports.Port}", "--remote-port", $"{remote.Port}", "--dashboard-port", "0", "--data", folder.FullName];
        using var gossip = new GossipProcess(["dev", "--nodes", "1", .. where, "--output", "json"]);
        var started = await gossip.EventAsync("starting", Cancel);
        await gossip.EventAsync("ready", Cancel);
        using var start = new GossipProcess(["dev", "start", "--data", folder.FullName]);
        var (_, says, _) = await start.EndAsync(Cancel);
        Platform.Terminate(gossip.Id);
        await gossip.EndAsync(Cancel);
        folder.Delete(recursive: true);
        var dev = $"    $ gossip dev --nodes 1 --output json\n    {started.GetRawText().Replace(folder.FullName, "/home/me/.local/share/gossip-cluster/dev", StringComparison.Ordinal).Replace($"{ports.Port}", "8091", StringComparison.Ordinal)}\n";
        return (dev, $"    $ gossip dev start\n    {says.Trim()}\n");
    }

    private static string NameOf(string line) => ReferencePage.Commands(GossipCommand.Create()).Select(command => command.Name).Single(name => line == name || line.StartsWith(name + " ", StringComparison.Ordinal));

    /// <summary>Shortens lists to their first entry and replaces addresses by those of <c>gossip dev</c>.</summary>
    private static string ExampleOf(ProcessCluster cluster, string line, string output)
    {
        var text = new StringBuilder($"    $ gossip {line.Replace(" --node NODE", string.Empty, StringComparison.Ordinal).Replace("FOLDER", "/backups", StringComparison.Ordinal)}\n");
        foreach (var json in output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Take(2))
        {
            var node = JsonNode.Parse(json)!;
            Shorten(node);
            text.Append("    ").Append(node.ToJsonString(Readable)).Append('\n');
        }

        for (var index = 0; index < cluster.Count; index++)
        {
            text.Replace(cluster[index].Url.Authority, $"127.0.0.1:809{index + 1}").Replace(cluster[index].Remote, $"127.0.0.1:405{index + 3}");
        }

        return text.ToString();
    }

    private static void Shorten(JsonNode? node)
    {
        if (node is JsonArray array)
        {
            while (array.Count > 1) array.RemoveAt(array.Count - 1);
            if (array.Count == 1) Shorten(array[0]);
        }
        else if (node is JsonObject members)
        {
            foreach (var (_, value) in members) Shorten(value);
        }
    }

    /// <summary>Leaves out the members of list entries if the list is empty in the other example.</summary>
    private static IEnumerable<string> InCommon(SortedSet<string> members, SortedSet<string> others) => members.Where(member =>
        member.LastIndexOf("[]", StringComparison.Ordinal) is var end && (end < 0 || others.Any(other => other.StartsWith(member[..(end + 2)], StringComparison.Ordinal))));

    /// <summary>The names of all members that the output always has, at any depth.</summary>
    private static SortedSet<string> MembersOf(string example)
    {
        var members = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var line in example.Split('\n').Where(line => line.StartsWith("    {", StringComparison.Ordinal))) Collect(JsonNode.Parse(line), string.Empty);
        return members;

        void Collect(JsonNode? node, string path)
        {
            if (node is JsonArray { Count: > 0 } array) Collect(array[0], path + "[]");
            if (node is not JsonObject members1) return;
            foreach (var (name, value) in members1.Where(member => !AtTimes.Contains(member.Key, StringComparer.Ordinal)))
            {
                members.Add($"{path}.{name}");
                Collect(value, $"{path}.{name}");
            }
        }
    }

    [GeneratedRegex("(?:\"[^\"]*\"|[^ \"])+", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Word();
}
