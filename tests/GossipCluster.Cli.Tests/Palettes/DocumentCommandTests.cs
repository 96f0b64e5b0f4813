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

    [Theory]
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
