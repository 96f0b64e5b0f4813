using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Palettes;

[Collection(OperatedClusterTests.Name)]
public sealed class DocumentCommandTests(OperatedCluster cluster)
{
    [Fact]
    public async Task A_document_is_changed_and_shown_as_JSON_without_control_characters()
    {
        await RunAsync("""put documents b k {"a/b":[1.50],"old":1,"text":"\u009b\u202e"}""");
        await RunAsync("""patch documents b k {"old":null,"paid":true}""");
        await RunAsync("""edit documents b k {"append":{"/a~1b":["x"]}}""");
        await RunAsync("""edit documents b k {"expect":{"/paid":false}}""", ExitCode.ConditionFailed);

        Assert.Matches("""\n  "paid": true,\s+"text": "\\u009[bB]\\u202[eE]"\s+}$""", await RunAsync("get documents b k"));
        Assert.Equal("1.50", await RunAsync("get documents b k /a~1b/0"));
        await RunAsync("get documents b k /a~1b/2", ExitCode.NotFound);
        Assert.Contains(
            """k = {"a/b":[1.50,"x"],"paid":true,"text":"\u009b\u202e"}""",
            await RunAsync("watch documents b k --snapshot --count 1"),
            StringComparison.Ordinal);

        await RunAsync("delete documents b k");
        await RunAsync("""edit documents b k {"set":{"/a":1}}""", ExitCode.NotFound);
    }

    [Fact]
    public async Task A_query_reads_as_many_pages_as_it_needs()
    {
        LongTests.Require();
        await RunAsync("types create numbers document indexes=/n");
        var puts = Enumerable.Range(0, 1100)
            .Select(n => $$"""{"type":"numbers","bucket":"b","key":"{{n}}","op":{"put":{"n":{{n}} } } }""");
        var batch = $$"""{"operations":[{{string.Join(',', puts)}}]}""";
        await cluster.Nodes[0].Client.JsonAsync(HttpMethod.Post, "/batch?timeout=0", batch, TestContext.Current.CancellationToken);

        Assert.Equal(string.Join('\n', Enumerable.Range(5, 1095)), await RunAsync("query numbers b /n --from 5 --limit 0 --keys-only"));
        Assert.Equal("""9 = {"n":9}""", await RunAsync("query numbers b /n --below 10 --descending --limit 1"));
        Assert.Contains("indexes=/n", await RunAsync("types list"), StringComparison.Ordinal);

        await RunAsync("types set numbers indexes=none");
        await RunAsync("query numbers b /n", ExitCode.Failed);
    }

    [Fact]
    public async Task A_query_shows_the_command_for_its_missing_index_and_then_finds_counts_and_adds()
    {
        const string open = """query tickets b --where {"/state":"open"}""";
        await RunAsync("types create tickets document indexes=(/owner,desc(/hours)),lower(/owner)");
        await RunAsync("""put tickets b t1 {"state":"open","hours":0.10}""");
        await RunAsync("""put tickets b t2 {"state":"open","hours":0.2}""");
        await RunAsync("""put tickets b t3 {"state":"done","hours":4}""");

        Assert.Equal("t1", await RunAsync($"{open} --order desc(/hours) --skip 1 --keys-only"));
        Assert.Equal("\"done\" = 1\n\"open\" = 2", await RunAsync("query tickets b --group /state"));
        var refusal = await RunAsync($"{open} --order desc(/hours) --budget 2", ExitCode.Failed);
        Assert.Contains("gossip types set tickets 'add_indexes=(/state,/hours)'", refusal, StringComparison.Ordinal);
        await RunAsync("types set tickets add_indexes=(/state,/hours) add_indexes=/hours remove_indexes=(/owner,desc(/hours))");

        Assert.Equal("t2\nt1", await RunAsync($"{open} --order desc(/hours) --keys-only"));
        Assert.Equal("t3", await RunAsync("query tickets b (/state,/hours) --eq done --keys-only"));
        Assert.Equal("2", await RunAsync($"{open} --count"));
        Assert.Equal("1", await RunAsync("query tickets b /hours --from 1 --count"));
        Assert.Equal("count = 2\nsum = 0.30", await RunAsync($"{open} --count --sum /hours"));
        Assert.Equal("3", await RunAsync($$"""{{open}} --scope {"$key":"t1"} --sum /cost --defaults {"/cost":3}"""));
        Assert.StartsWith(
            """{"sum":0.30,"stats":{"index":"(/state,/hours)","entries":""",
            await RunAsync($"{open} --sum /hours --stats --output json"),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("query documents b", "Give an INDEX")]
    [InlineData("query documents b --eq 1", "--eq needs an INDEX")]
    [InlineData("query documents b /n --count --limit 1", "cover all matches")]
    [InlineData("put documents b k {a:1}", "not valid JSON")]
    [InlineData("""put documents b k {"a":1,"a":2}""", "not valid JSON")]
    [InlineData("""put documents b k {"a":"\ud800"}""", "not valid JSON")]
    [InlineData("patch documents b k []", "must be an object")]
    [InlineData("inc documents b k", "Commands for documents: put, patch, edit")]
    [InlineData("types set documents indexes=", "single quotes")]
    public async Task A_wrong_command_is_explained(string line, string says) =>
        Assert.Contains(says, await RunAsync(line, ExitCode.Usage), StringComparison.Ordinal);

    private async Task<string> RunAsync(string line, int code = ExitCode.Done) => (await cluster.RunAsync(code, line.Split(' '))).Trim();
}
