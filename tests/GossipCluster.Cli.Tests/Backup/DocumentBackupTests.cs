using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Documents come back from backups and exports byte for byte.</summary>
public sealed class DocumentBackupTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Small = new() { Extra = ["--partitions", "4"] };

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-documents-").FullName;

    private string BackupPath => Path.Combine(_folder, "backup");

    private string ExportPath => Path.Combine(_folder, "export.jsonl");

    [Fact]
    public async Task A_restore_and_an_import_bring_back_all_documents_and_the_indexes()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Small))[0];
        await RunAsync(node, "types", "create", "shop", "document", "indexes=/n,$key");
        await EditAsync(node, "odd", """{"put":{"":{},"n":1,"x":[1.50,-0,1e99999999999,null],"z":null,"😀\u0000":"😀\u2028\"<"}}""");
        await EditAsync(node, "odd", """{"increment":{"/n":2},"append":{"/x":[{"b":1,"a":2}]}}""");
        await EditAsync(node, "empty", """{"put":{}}""");
        await EditAsync(node, "deep", $"{{\"put\":{string.Concat(Enumerable.Repeat("{\"a\":", 32))}1{new string('}', 33)}");
        await WriteLargeAsync(node);
        var before = await ReadAllAsync(node, "shop");
        await RunAsync(node, "backup", "create", BackupPath);
        await RunAsync(node, "export", "shop", "--file", ExportPath);
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);

        await RunAsync(node, "backup", "restore", BackupPath);
        var preview = await RunAsync(node, "import", ExportPath, "--type", "documents", "--dry-run");
        await RunAsync(node, "import", ExportPath, "--type", "copy", "--create-types");

        Assert.Equal(5, before.Count);
        Assert.Contains("lacks indexes that the file names: /n, $key", preview.Error, StringComparison.Ordinal);
        foreach (var type in (string[])["shop", "copy"])
        {
            Assert.Equal(before, await ReadAllAsync(node, type));
            Assert.Equal("odd", (await RunAsync(node, "query", type, "b", "/n", "--eq", "3", "--keys-only")).Output.Trim());
        }
    }

    [Fact]
    public async Task Devices_are_told_before_and_after_a_restore_but_not_of_an_import()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Small))[0];
        await node.Client.CreateAtomicTypeAsync("shop", "document", Cancel);
        await EditAsync(node, "k", """{"put":{"n":1}}""");
        Assert.Equal(0, await EpochAfterAsync("backup", "create", BackupPath));
        await EditAsync(node, "k", """{"put":{"n":2}}""");
        await RunAsync(node, "export", "shop", "--file", ExportPath);
        string[] restore = ["backup", "restore-keys", BackupPath, "shop", "b", "k", "--yes"];

        Assert.Contains("devices of this bucket (1) will stop", (await RunAsync(node, restore)).Error, StringComparison.Ordinal);
        Assert.Contains("POST /types/shop/buckets/b/restores", (await RunAsync(node, restore)).Error, StringComparison.Ordinal);
        Assert.Equal(2, await EpochAfterAsync("import", ExportPath));
        await node.Client.DeleteAsync(new DataKey("shop", "b", "k"), cancel: Cancel);
        Assert.Equal(2, await EpochAfterAsync([.. restore, "--only-missing"]));
        await node.Client.DeleteAsync(new DataKey("shop", "b", "k"), cancel: Cancel);
        Assert.Equal(4, await EpochAfterAsync("backup", "restore", BackupPath));

        async Task<int> EpochAfterAsync(params string[] command)
        {
            const string Register = """{"version":1,"device":"till"}""";
            await RunAsync(node, command);
            var reply = await node.Client.JsonAsync(HttpMethod.Post, "/types/shop/buckets/b/sync?user=ann", Register, Cancel);
            return reply.GetProperty("epoch").GetInt32();
        }
    }

    [Fact]
    public async Task A_document_that_differs_only_in_the_text_of_a_number_is_written_back()
    {
        TakesLong();
        const string Old = """{"huge":1e99999999999,"price":1.50}""";
        var node = (await StartCompleteAsync(1, Small))[0];
        await RunAsync(node, "types", "create", "shop", "document", "atomic=true");
        await RunAsync(node, "put", "shop", "b", "k", Old);
        await RunAsync(node, "backup", "create", BackupPath);
        await RunAsync(node, "export", "shop", "--file", ExportPath);
        string[] put = ["backup", "show", BackupPath, "shop", "b", "--put"];

        foreach (var command in (string[][])[["import", ExportPath], ["backup", "restore-keys", BackupPath, "shop", "b", "k", "--yes"]])
        {
            await EditAsync(node, "k", """{"set":{"/price":1.5}}""");
            var kept = await GossipCli.RunAsync(node, put, Cancel);
            Assert.Contains("Not written back: the document of 'k'.", kept.Error, StringComparison.Ordinal);

            await RunAsync(node, command);
            Assert.Equal([Old], await ReadAllAsync(node, "shop"));
        }

        await RunAsync(node, "delete", "shop", "b", "k");
        await RunAsync(node, put);
        Assert.Equal([Old], await ReadAllAsync(node, "shop"));
    }

    [Fact]
    public async Task A_new_document_survives_a_merging_restore_and_an_import_with_a_bad_index()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Small))[0];
        using var writer = new KeyWriter(node.Client, RetryTimes.Default, _ => { });
        await RunAsync(node, "put", "documents", "b", "k", """{"new":1}""");
        await File.WriteAllTextAsync(ExportPath, """{"type":"documents","bucket":"b","key":"k","value":{},"indexes":["n"]}""", Cancel);

        await writer.CreateDocumentAsync(new KeyContent(0, "documents", "b", "k", "document", JsonElement.Parse("""{"old":1}""")), Cancel);
        var import = await GossipCli.RunAsync(node, ["import", ExportPath, "--create-types"], Cancel);

        Assert.Contains("line 1: indexes must be JSON pointers", import.Error, StringComparison.Ordinal);
        Assert.Equal(["""{"new":1}"""], await ReadAllAsync(node, "documents"));
    }

    [Fact]
    public async Task A_restore_writes_duplicates_and_names_them_but_an_import_is_refused()
    {
        TakesLong();
        const string Warning = "'a' in shop/b has the same value as 'b' in unique(/n)";
        string[] indexes = ["unique(/n)", .. Enumerable.Range(1, 31).Select(number => $"(/n,lower(/m{number}))")];
        var node = (await StartCompleteAsync(1, Small))[0];
        await node.Client.CreateAtomicTypeAsync("shop", "document", Cancel);
        await node.Client.AddIndexesAsync("shop", indexes, Cancel);
        await EditAsync(node, "a", """{"put":{"n":1}}""");
        await RunAsync(node, "backup", "create", BackupPath);
        await RunAsync(node, "export", "shop", "--file", ExportPath);
        await EditAsync(node, "a", """{"put":{"n":2}}""");
        await EditAsync(node, "b", """{"put":{"n":1}}""");

        var import = await GossipCli.RunAsync(node, ["import", ExportPath], Cancel);
        await RunAsync(node, "import", ExportPath, "--type", "copy", "--create-types");
        var ofKeys = await RunAsync(node, "backup", "restore-keys", BackupPath, "shop", "b", "a", "--yes");
        await RunAsync(node, "backup", "create", BackupPath);
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);
        var whole = await RunAsync(node, "backup", "restore", BackupPath);

        Assert.NotEqual(ExitCode.Done, import.ExitCode);
        Assert.Contains("the stored 'b' has the same value", import.Error, StringComparison.Ordinal);
        Assert.All([ofKeys, whole], restore => Assert.Contains(Warning, restore.Error, StringComparison.Ordinal));
        Assert.Equal(["""{"n":1}""", """{"n":1}"""], await ReadAllAsync(node, "shop"));
        Assert.Equal(indexes, IndexWait.IndexesIn((await node.Client.GetAsync("/types/copy/props", Cancel)).GetProperty("props")));
    }

    [Theory]
    [InlineData("[]", "must be an object")]
    [InlineData("""{"a":["\ud800"]}""", "valid Unicode")]
    [InlineData("""{"\ud800":1}""", "valid Unicode")]
    [InlineData("""{"a":[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]}""", "32 levels")]
    public void An_import_finds_what_a_node_would_refuse(string json, string cause)
    {
        var refused = Assert.Throws<InvalidDataException>(() => DocumentCheck.Check(JsonElement.Parse(json)));

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_import_counts_the_names_above_each_member()
    {
        var members = JsonSerializer.Serialize(Enumerable.Range(0, 80_000).ToDictionary(number => number));
        var name = new string('n', 1000);

        DocumentCheck.Check(JsonElement.Parse($$"""{"{{name}}":[{{members}}]}"""));
        Assert.Throws<InvalidDataException>(() => DocumentCheck.Check(JsonElement.Parse($$"""{"{{name}}":{{members}}}""")));
    }

    protected override ValueTask CleanUpAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>Edits make more bytes, and more members, than one ordinary operation can have.</summary>
    private static async Task WriteLargeAsync(ClusterNode node)
    {
        await EditAsync(node, "long", """{"put":{}}""");
        for (var part = 0; part < 4; part++)
        {
            var members = Enumerable.Range(part * 26_000, 26_000).ToDictionary(number => number);
            await EditAsync(node, "wide", JsonSerializer.Serialize(new { patch = members }));
            await EditAsync(node, "long", $$"""{"append":{"/log{{part}}":["{{new string('x', 3 << 20)}}"]} }""");
        }
    }

    private static async Task EditAsync(ClusterNode node, string key, string operation)
    {
        using var client = PatientClientOf(node);
        await client.JsonAsync(HttpMethod.Post, $"/types/shop/buckets/b/datatypes/{key}?timeout=0", operation, Cancel);
    }

    private static async Task<List<string>> ReadAllAsync(ClusterNode node, string type)
    {
        using var client = PatientClientOf(node);
        List<string> documents = [];
        await foreach (var key in client.KeysAsync(type, "b", Cancel).Order(StringComparer.Ordinal))
            documents.Add((await client.GetAsync($"/types/{type}/buckets/b/documents/{key}?timeout=0", Cancel)).GetRawText());
        return documents;
    }

    private static GossipClusterClient PatientClientOf(ClusterNode node) => new(node.Client.Options with { RequestTimeout = Patience });

    private static async Task<CliResult> RunAsync(ClusterNode node, params string[] words)
    {
        var result = await GossipCli.RunAsync(node, words, Cancel);
        Assert.True(result.ExitCode == ExitCode.Done, $"gossip {string.Join(' ', words)}: {result.Error}");
        return result;
    }
}
