using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.Node.Tests.Redis;

namespace GossipCluster.Node.Tests.Http.Queries;

/// <summary>Queries without an index, and deletes of many keys, on a real node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ScanTests(RedisNode node) : IHttpNode
{
    private static readonly (string, string) Problems = ("Accept", "application/json, application/problem+json");

    private readonly string _name = $"{Guid.NewGuid():n}";
    private string _type = null!;

    public Uri Address => node.Node.Url;

    private string Bucket => $"{_type}/buckets/{_name}";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pages_page_numbers_and_groups_need_no_index(bool isAtomic)
    {
        await FillAsync(isAtomic);

        Assert.Equal("""200 {"results":[{"key":"b"},{"key":"a"}]}""", await AskAsync("{'order':'desc(/n)','skip':2,'values':false}"));
        Assert.Equal("""200 {"results":[]}""", await AskAsync("{'order':'/n','skip':10000}"));
        Assert.Equal("""200 {"count":2}""", await AskAsync("{'where':{'/s':{'contains':'pe'}},'count':true}"));
        Assert.Equal(
            Json("200 {'count':4,'sum':10,'groups':[{'count':1,'sum':4},")
            + Json("{'value':'done','count':1,'sum':2},{'value':'open','count':2,'sum':4}]}"),
            await AskAsync("{'group':'/s','sum':'/n'}"));

        var next = JsonNode.Parse((await AskAsync("{'order':'/s','limit':3}"))[4..])!["next"];
        Assert.Equal("""200 {"results":[{"key":"c"}]}""", await AskAsync($"{{'order':'/s','values':false,'after':'{next}'}}"));
    }

    [Theory]
    [InlineData("{'order':'/n','skip':10001}", "'skip' must be an integer from 0 to 10000")]
    [InlineData("{'count':true,'skip':1}", "Leave out 'skip'")]
    [InlineData("{'order':'/n','budget':-1}", "'budget' must be")]
    [InlineData("{'group':'/s','budget':0}", "cannot be 0")]
    [InlineData("{'group':'s'}", "'group' is invalid")]
    [InlineData("{'group':'/s,/n'}", "'group' is invalid")]
    [InlineData("{'where':{'/n':1},'budget':0}", "It needs the index /n")]
    [InlineData("{'where':{'/s':{'contains':'x'}},'budget':3}", "Add a test of one member")]
    public async Task A_wrong_parameter_is_named(string query, string cause)
    {
        await FillAsync(isAtomic: false);

        var answer = await AskAsync(query);

        Assert.StartsWith("400", answer, StringComparison.Ordinal);
        Assert.Contains(cause, (string?)JsonNode.Parse(answer[4..])!["detail"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Top_names_a_scan_near_the_budget_of_its_type_until_its_index_is_declared()
    {
        await FillAsync(isAtomic: false, $"scanned-{_name}");

        // With an index of the keys, the scan does not pass over those of other tests.
        await PutAsync($"{_type}/props", "{'props':{'scan_budget':16,'add_indexes':['$key']}}");
        await AskAsync("{'index':'$key'}");

        Assert.StartsWith("200", await AskAsync("{'where':{'/s':'open'},'order':'/n'}"), StringComparison.Ordinal);
        var scan = Assert.Single(await ScansAsync());
        await PutAsync($"{_type}/props", $"{{'props':{{'add_indexes':['{scan["index"]}']}}}}");

        Assert.Equal("where /s order /n: 4 of 16, (/s,/n)", $"{scan["query"]}: {scan["documents"]} of {scan["budget"]}, {scan["index"]}");
        Assert.Empty(await ScansAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deletion_takes_the_matches_or_the_unchanged_documents_or_all_keys(bool isAtomic)
    {
        await FillAsync(isAtomic);
        var tag = JsonNode.Parse((await AskAsync("{'where':{'/n':2},'etags':true}"))[4..])!["results"]![0]!["etag"];

        Assert.Equal("""200 {"deleted":1,"more":true}""", await DeleteAsync("{'where':{'/s':'open'},'limit':1}"));
        Assert.Equal("""200 {"deleted":1}""", await DeleteAsync("{'where':{'/s':'open'}}"));
        Assert.Equal("""200 {"deleted":1}""", await DeleteAsync($"{{'documents':{{'a':'{tag}','b':'{tag}','d':'{tag}'}}}}"));
        Assert.Equal("""200 {"results":[{"key":"d"}]}""", await AskAsync("{'where':{},'values':false}"));
        Assert.Equal("""200 {"deleted":1}""", await DeleteAsync("{'all':true}"));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("{'where':null}")]
    [InlineData("{'where':{'and':[]}}")]
    [InlineData("{'all':false}")]
    [InlineData("{'all':true,'where':{'/n':1}}")]
    [InlineData("{'where':{},'scope':null}")]
    [InlineData("{'where':{},'prefix':'x'}")]
    [InlineData("{'where':{'/n':9},'where':{}}")]
    [InlineData("{'where':{'n':9}}")]
    [InlineData("{'documents':{'a':'*'}}")]
    [InlineData("{'all':true,'limit':0}")]
    public async Task An_unclear_deletion_deletes_nothing(string body)
    {
        await FillAsync(isAtomic: false);

        Assert.StartsWith("400", await DeleteAsync(body), StringComparison.Ordinal);
        Assert.Equal("""200 {"count":4}""", await AskAsync("{'count':true}"));
    }

    [Fact]
    public async Task A_condition_in_the_URL_of_a_deletion_is_refused()
    {
        await FillAsync(isAtomic: false);

        Assert.Equal(400, (await this.PostAsync($"{Bucket}/deletions?prefix=a", """{"all":true}""")).Status);
        Assert.Equal("""200 {"count":4}""", await AskAsync("{'count':true}"));
    }

    private static string Json(string text) => text.Replace('\'', '"');

    private async Task FillAsync(bool isAtomic, string? type = null)
    {
        _type = $"/types/{type ?? (isAtomic ? "scanned-atomic" : "scanned")}";
        await PutAsync(_type, $"{{'props':{{'datatype':'document','atomic':{(isAtomic ? "true" : "false")}}}}}");
        string[] documents = ["{'n':1,'s':'open'}", "{'n':2,'s':'done'}", "{'n':3,'s':'open'}", "{'n':4}"];
        foreach (var (place, json) in documents.Index()) await PutAsync($"{Bucket}/documents/{(char)('a' + place)}", json);
    }

    private async Task PutAsync(string path, string json)
    {
        var reply = await this.SendAsync("PUT", path, Encoding.UTF8.GetBytes(Json(json)), "application/json");
        Assert.True(reply.Status < 300, reply.ToString());
    }

    private async Task<string> AskAsync(string query) => (await this.PostAsync($"{Bucket}/query", Json(query), Problems)).ToString();

    private async Task<string> DeleteAsync(string body) => (await this.PostAsync($"{Bucket}/deletions", Json(body), Problems)).ToString();

    private async Task<List<JsonNode>> ScansAsync()
    {
        var top = JsonNode.Parse((await this.GetAsync("/cluster/top?sizes=false&limit=1000")).Body)!;
        return [.. top["scans"]!.AsArray().OfType<JsonNode>().Where(scan => (string?)scan["bucket"] == _name)];
    }
}
