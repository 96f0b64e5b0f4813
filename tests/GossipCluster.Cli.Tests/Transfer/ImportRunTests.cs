using System.Text.Json;
using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;

namespace GossipCluster.Cli.Tests.Transfer;

/// <summary>Imports of one key into the empty type <c>caches</c> of a scripted node.</summary>
public sealed class ImportRunTests : IDisposable
{
    private const string BuiltIn = """{"datatype":"register","ttl":0,"evict":true}""";
    private const string Changed = """{"datatype":"register","ttl":1800,"evict":false}""";

    private readonly Scratch _scratch = new();

    [Fact]
    public async Task A_machine_that_is_ahead_skips_no_live_key()
    {
        using var node = new Node(BuiltIn, DateTimeOffset.UtcNow.AddDays(-1));

        await ImportAsync(node, $",\"expires\":\"{node.Time.AddHours(1):O}\"");

        Assert.Equal(node.Time.AddHours(1), node.WrittenExpiry);
    }

    [Fact]
    public async Task The_ttl_counts_from_the_time_of_the_cluster()
    {
        using var node = new Node(Changed, DateTimeOffset.UtcNow.AddHours(1));

        await ImportAsync(node, string.Empty);

        Assert.InRange(node.WrittenExpiry, node.Time.AddMinutes(30), node.Time.AddHours(1));
    }

    [Theory]
    [InlineData(Changed, BuiltIn, """{"props":{"evict":false,"ttl":1800}}""")]
    [InlineData(BuiltIn, Changed, null)]
    public async Task Caches_get_the_properties_of_an_export_and_keep_their_own(string source, string target, string? written)
    {
        using var node = new Node(target, DateTimeOffset.UtcNow);

        await ImportAsync(node, $",\"props\":{ExportOf(source).ToJson()}");

        Assert.Equal(written, node.WrittenProperties);
    }

    [Fact]
    public void An_export_of_caches_names_what_a_copy_under_another_name_needs() =>
        Assert.Equal("evict=true ttl=0", ExportOf(BuiltIn).ToString());

    public void Dispose() => _scratch.Dispose();

    private static PropertySet ExportOf(string props)
    {
        var all = PropertySet.OfAnswer(JsonElement.Parse(props));
        return new StoredType("caches", "register", all.Ttl) { Properties = all }.ExportedProperties;
    }

    private async Task ImportAsync(Node handler, string moreMembers)
    {
        var line = $$"""{"type":"caches","bucket":"b","key":"k","value":"v"{{moreMembers}}}""";
        var options = new GossipClusterClientOptions { Nodes = [new Uri("http://127.0.0.1:1")], Handler = () => handler };
        using var node = new GossipClusterClient(options);
        using var source = new TextSource(_scratch.Save("a.jsonl", line), encoding: null);
        var file = new ImportFile(source, (key, stop) => StoredType.FindAsync(node, key.Type, key.Bucket, stop)) { MayCreateTypes = true };
        await new ImportRun(node, file, _ => { }).RunAsync(TestContext.Current.CancellationToken);
    }

    private sealed class Node(string props, DateTimeOffset time) : HttpMessageHandler
    {
        public DateTimeOffset Time => time;

        public DateTimeOffset WrittenExpiry { get; private set; }

        public string? WrittenProperties { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = request.Content is null ? string.Empty : await request.Content.ReadAsStringAsync(cancellationToken);
            if (request.Method == HttpMethod.Put) WrittenProperties = body;

            var answer = request.RequestUri!.AbsolutePath switch
            {
                "/batch" => AnswerBatch(JsonElement.Parse(body).GetProperty("operations")[0]),
                "/types/caches/props" => $$"""{"props":{{props}}}""",
                "/types/caches/buckets" => """{"buckets":[]}""",
                _ => "{}",
            };
            return new HttpResponseMessage { Content = new StringContent(answer), Headers = { Date = time } };
        }

        private string AnswerBatch(JsonElement operation)
        {
            if (operation.TryGetProperty("expires", out var expires)) WrittenExpiry = expires.GetDateTimeOffset();
            return operation.TryGetProperty("read", out _)
                ? """{"results":[{"status":404,"title":"not-found"}]}"""
                : """{"results":[{"status":204}]}""";
        }
    }
}
