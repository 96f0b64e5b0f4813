using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>The documents and indexes in a <see cref="Recording"/>. Releases before 0.5 have none.</summary>
internal static class DocumentSample
{
    public const string FileName = "documents.txt";

    private const string Order = """
        {"customer":"Zoë","total":3.50,"placed":"2027-03-02T01:00:00+02:00","paid":"2027-03-02 08:30:00+02",
         "count":1,"tags":["new"],"address":{"zip":"01067","floor":2},"note":null}
        """;

    private const string WithElements = """
        {"set":{"/lines":[{"id":1,"hours":0.5,"notes":["a","b"]},{"id":2},{"id":3}]},
         "replace":{"/price":{"amount":4,"currency":"EUR","note":"old"}}}
        """;

    private static readonly string[] ElementEdits =
    [
        """{"append":{"/lines":[{"id":4},{"id":5}]},"set":{"/lines/~={\"id\":3}/done":true},"increment":{"/total":0.25}}""",
        """{"remove":["/lines/~={\"id\":2}","/lines/~={\"id\":4}","/lines/~={\"id\":1}/notes/~=\"a\"","/tags/~=\"new\""]}""",
        """{"arrange":{"/lines":[{"move":"~={\"id\":5}","after":null},{"insert":{"id":6}}]},"remove":["/price/note"]}""",
        """{"increment":{"/lines/~={\"id\":1}/hours":1.25,"/price/amount":-0.000000000001,"/total":2}}""",
    ];

    private static readonly Dictionary<string, string> Types = new(StringComparer.Ordinal)
    {
        ["orders"] = """{"datatype":"document","indexes":["/customer","/placed","/paid","/count","/tags","/address/zip","$key"]}""",
        ["drafts"] = """{"datatype":"document","ttl":0}""",
    };

    private static readonly string[] Queries =
    [
        "index=/customer&prefix=Zo", "index=/placed&below=2027-03-02", "index=/paid&prefix=2027-03-02%2008", "index=/count&from=4",
        "index=/tags&eq=n2", "index=/address/zip&eq=%2201069%22", "index=$key&descending=true",
    ];

    public static async Task CreateTypesAsync(ClusterNode node)
    {
        foreach (var (name, props) in Types) await node.ChangeAsync(HttpMethod.Put, $"/types/{name}", $$"""{"props":{{props}}}""");
    }

    /// <summary>Edits through all nodes, with and without an idempotency key.</summary>
    public static async Task WriteAsync(ProcessCluster cluster, string name)
    {
        foreach (var bucket in Types.Keys.Select(BucketOf))
        {
            await cluster[0].ChangeAsync(HttpMethod.Put, $"{bucket}/documents/{name}", Order);
            await cluster[1].ChangeAsync(HttpMethod.Patch, $"{bucket}/documents/{name}", """{"address":{"zip":"01069","floor":null}}""");
            foreach (var node in cluster)
            {
                var edit = $$$"""{"default":{"/gift":false},"increment":{"/count":1},"append":{"/tags":["{{{node.Name}}}",{"by":1}]}}""";
                Guid? id = node.Name == "n1" ? null : Guid.CreateVersion7();
                await node.ChangeAsync(HttpMethod.Post, $"{bucket}/datatypes/{name}", edit, id);
            }

            await cluster[0].ChangeAsync(HttpMethod.Put, $"{bucket}/documents/{name}-deleted", Order, Guid.CreateVersion7());
            await cluster[2].ChangeAsync(HttpMethod.Delete, $"{bucket}/documents/{name}-deleted", null);
        }

        await cluster[0].GetAsync(PathOfQuery(Queries[0]));
    }

    /// <summary>Adds edited elements, a replaced object and decimal sums to the documents. It needs version 0.6.</summary>
    public static async Task EditElementsAsync(ProcessCluster cluster, string name)
    {
        foreach (var bucket in Types.Keys.Select(BucketOf))
        {
            foreach (var (index, edit) in ElementEdits.Prepend(WithElements).Index())
            {
                Guid? id = index % 2 == 0 ? null : Guid.CreateVersion7();
                await cluster[index % cluster.Count].ChangeAsync(HttpMethod.Post, $"{bucket}/datatypes/{name}", edit, id);
            }
        }
    }

    /// <summary>The last query continues from a cursor of this version.</summary>
    public static async Task SaveDocumentsAsync(this Recording recording, ClusterNode node, string[] names, params IEnumerable<string> more)
    {
        var firstPage = await node.GetAsync(PathOfQuery("index=/placed&limit=1"));
        var secondPage = $"index=/placed&after={JsonNode.Parse(firstPage.Body)!["next"]}";
        var documents = Types.Keys.SelectMany(_ => names, (type, name) => $"{BucketOf(type)}/documents/{name}?r=1");
        List<string> lines = [];
        foreach (var path in documents.Concat(more).Concat(Queries.Append(secondPage).Select(PathOfQuery)))
            lines.Add($"{path} {await AskAsync(node, path)}");

        recording.Save(FileName, lines);
    }

    public static async Task AssertDocumentsAsync(this Recording recording, ClusterNode node)
    {
        foreach (var row in recording.Rows(FileName, 2)) Assert.Equal((row[0], row[1]), (row[0], await AskAsync(node, row[0])));
    }

    /// <summary>Returns a document, or only the results of a query, because the page of a lone node is marked as partial.</summary>
    private static async Task<string> AskAsync(ClusterNode node, string path)
    {
        var reply = await node.GetAsync(path);
        Assert.True(reply.Status == 200, $"{path}: {reply}");
        return JsonNode.Parse(reply.Body)!["results"]?.ToJsonString() ?? reply.Body;
    }

    private static string BucketOf(string type) => $"/types/{type}/buckets/b";

    private static string PathOfQuery(string query) => $"{BucketOf("orders")}/query?{query}&values=false&r=1";
}
