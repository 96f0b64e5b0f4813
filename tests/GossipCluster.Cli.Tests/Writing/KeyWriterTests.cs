using System.Net;
using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Writing;

public sealed class KeyWriterTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>
{
    private static readonly RetryTimes Quick = RetryTimes.Default with { Pause = TimeSpan.FromMilliseconds(10) };

    private readonly List<string> _notices = [];
    private readonly string _bucket = $"b{Guid.NewGuid():n}";
    private int _requests;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterNode Node => shared.Cluster[0];

    [Fact]
    public async Task A_value_with_more_elements_than_an_operation_is_one_write()
    {
        var key = KeyOf("maps", "map", new { n_counter = 5, s_set = Enumerable.Range(100_000, 300_001).Select(number => $"{number}") });

        await ReplaceAsync(key, (_, forward) => forward());

        Assert.Equal(1, _requests);
        await AssertHasAsync(key);
    }

    [Fact]
    public async Task A_value_that_is_larger_than_a_batch_is_one_write_and_counts_once_although_its_answer_is_lost()
    {
        // JSON needs six bytes for each of these characters.
        var key = KeyOf("lists", "list", Enumerable.Range(1, 6).Select(number => new string((char)number, 1_000_000)));
        await ReplaceAsync(KeyOf("lists", "list", JsonElement.Parse("""["old"]""")), (_, forward) => forward());

        await ReplaceAsync(key, LoseEveryOtherAnswerAsync);

        Assert.Equal(2, _requests);
        Assert.Empty(_notices);
        await AssertHasAsync(key);
    }

    [Fact]
    public async Task The_parts_of_a_value_count_once_although_answers_are_lost()
    {
        var key = ListOf(megabytes: 10);
        var refusal = new HttpRequestException("{}", inner: null, HttpStatusCode.RequestEntityTooLarge);
        await ReplaceAsync(KeyOf("lists", "list", JsonElement.Parse("""["old"]""")), (_, forward) => forward());

        await ReplaceAsync(key, (request, forward) => IsLarge(request) ? throw refusal : LoseEveryOtherAnswerAsync(request, forward));

        Assert.Contains("too large for one write", Assert.Single(_notices), StringComparison.Ordinal);
        Assert.False(KeyWriter.FitsOneWrite(key));
        await AssertHasAsync(key);

        static bool IsLarge(string request) => request.Contains("large=true", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GOSSIPCLUSTER__HTTP_SERVER__BODIES_BYTES_MAX", "34MiB", "http-server.bodies-bytes-max")]
    [InlineData("DOTNET_GCHeapHardLimit", "0x28000000", "too little free memory")]
    public async Task A_node_that_cannot_take_a_value_at_once_gets_parts_and_the_cause_is_named(string variable, string value, string cause)
    {
        LongTests.Require();
        var environment = new Dictionary<string, string>(StringComparer.Ordinal) { [variable] = value };
        await using var cluster = ProcessCluster.Start(1, new ClusterPlan { Environment = environment });
        await cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(3), Cancel);
        using var writer = new KeyWriter(cluster[0].Client, RetryTimes.Default with { Patience = TimeSpan.FromSeconds(15) }, _notices.Add);
        var key = ListOf(megabytes: 37);

        await writer.ReplaceAsync(key, Cancel);

        Assert.Contains(cause, Assert.Single(_notices), StringComparison.Ordinal);
        Assert.Contains("may have a part", writer.OtherKeys, StringComparison.Ordinal);
        Assert.True(JsonElement.DeepEquals(key.Value, (await cluster[0].Client.ReadJsonAsync(key.Name, cancel: Cancel)).Value));
    }

    [Fact]
    public async Task More_than_a_million_elements_are_one_write()
    {
        LongTests.Require();
        var key = KeyOf("lists", "list", Enumerable.Range(0, 1_200_000).Select(number => $"{number}"));

        await ReplaceAsync(key, (_, forward) => forward());

        Assert.Equal(1, _requests);
        var read = await Node.Client.ReadJsonAsync(key.Name, new ReadOptions { Timeout = TimeSpan.FromMinutes(1) }, Cancel);
        Assert.True(JsonElement.DeepEquals(key.Value, read.Value));
    }

    [Fact]
    public async Task The_largest_value_is_one_write_and_a_larger_one_leaves_it()
    {
        LongTests.Require();
        var largest = ListOf(megabytes: 70);

        await ReplaceAsync(largest, (_, forward) => forward());
        Assert.Equal(1, _requests);
        await Assert.ThrowsAsync<CommandException>(() => ReplaceAsync(ListOf(megabytes: 80), (_, forward) => forward()));

        await AssertHasAsync(largest);
    }

    [Theory]
    [InlineData("9223372036854775807")]
    [InlineData("-36893488147419103232")]
    public async Task A_count_at_or_beyond_64_bits_counts_once(string count)
    {
        var key = KeyOf("counters", "counter", JsonElement.Parse(count));

        await ReplaceAsync(key, LoseEveryOtherAnswerAsync);
        await ReplaceAsync(key, LoseEveryOtherAnswerAsync);

        await AssertHasAsync(key);
    }

    [Fact]
    public async Task An_expiry_beyond_ten_years_stays_to_the_millisecond()
    {
        var key = KeyOf("counters", "counter", 1) with { Expires = new DateTimeOffset(2100, 1, 1, 0, 0, 0, 7, TimeSpan.Zero) };

        await ReplaceAsync(key, (_, forward) => forward());

        var read = await Node.Client.JsonAsync(HttpMethod.Get, $"/types/counters/buckets/{_bucket}/datatypes/k?view=full", cancel: Cancel);
        Assert.Equal(key.Expires, read.GetProperty("expires").GetDateTimeOffset());
    }

    [Fact]
    public async Task A_node_that_does_not_know_replacements_is_named_as_the_cause()
    {
        const string Answer = """{"results":[{"status":400,"error":"Each operation must…","title":"bad-batch-operation"}]}""";

        var refused = await Assert.ThrowsAsync<CommandException>(
            () => ReplaceAsync(KeyOf("counters", "counter", 1), (_, _) => Task.FromResult(Answer)));

        Assert.Contains("too old", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_leaves_out_limits_and_large_values_and_returns_what_was_refused()
    {
        var small = KeyOf("maps", "map", new { n_counter = 5, s_register = "\"é\n" });
        var refused = KeyOf("no-such-type", "counter", 1);
        var limit = KeyOf("limits", "limit", 1) with { Initial = 1 };

        var left = await GroupWriter.TryReplaceAsync(Node.Client, [limit, refused, ListOf(megabytes: 1), small], Cancel);

        Assert.Equal("limits lists no-such-type", string.Join(' ', left.Select(key => key.Type)));
        await AssertHasAsync(small);
    }

    [Fact]
    public async Task A_group_whose_answer_is_lost_is_returned_and_counts_once_when_it_is_written_again()
    {
        var key = KeyOf("counters", "counter", 5);
        using var relay = new HttpRelay(Node, async (_, forward) => throw new IOException(await forward()));
        using var client = new GossipClusterClient(Node.Client.Options with { Nodes = [relay.Url] });

        var left = await GroupWriter.TryReplaceAsync(client, [key], Cancel);
        await ReplaceAsync(Assert.Single(left), (_, forward) => forward());

        await AssertHasAsync(key);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_key_has_its_old_value_and_expiry_after_a_later_part_has_failed(bool isRefused)
    {
        var old = KeyOf("counters", "counter", 7) with { Expires = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero) };
        await ReplaceAsync(old, (_, forward) => forward());
        var failure = $$"""{"results":[{"status":{{(isRefused ? "413" : "503")}},"error":"No."}]}""";

        await FailInPartsAsync((request, forward) => IsLaterPart(request) ? Task.FromResult(failure) : forward());

        var present = new PresentKeys(Node.Client, new KeyScope(old.Type, old.Bucket), decides: true, Quick);
        Assert.Empty(await present.CollectAsync([old.Key], (now, _) => KeyChange.Between(old, now), Cancel));
    }

    [Fact]
    public async Task A_file_has_the_old_value_if_the_cluster_is_lost_between_two_parts()
    {
        LongTests.Require();
        var old = KeyOf("counters", "counter", 7);
        await ReplaceAsync(old, (_, forward) => forward());
        var isLost = false;

        await FailInPartsAsync((request, forward) =>
        {
            isLost |= IsLaterPart(request);
            return isLost ? throw new IOException() : forward();
        });

        var file = _notices[^1].Split("gossip import ")[1];
        Assert.Equal(ExitCode.Done, (await GossipCli.RunAsync(Node, ["import", file], Cancel)).ExitCode);
        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
        await AssertHasAsync(old);
    }

    [Theory]
    [InlineData("counters", "counter", "5", "9", false)]
    [InlineData("counters", "counter", "5", "9", true)]
    [InlineData("counters", "counter", "36893488147419103232", "36893488147419103239", false)]
    [InlineData("documents", "document", """{"a":1}""", """{"b":2}""", false)]
    [InlineData("documents", "document", """{"a":1}""", """{"b":2}""", true)]
    public async Task Only_a_missing_key_is_created(string type, string datatype, string first, string second, bool isOlderNode)
    {
        const string Unknown = """{"results":[{"status":400,"error":"Each operation must…","title":"bad-batch-operation"}]}""";
        using var older = new OlderNode(Unknown);
        using var client = new GossipClusterClient(isOlderNode ? Node.Client.Options with { Handler = () => older } : Node.Client.Options);
        using var writer = new KeyWriter(client, Quick, _notices.Add);
        var key = KeyOf(type, datatype, JsonElement.Parse(first));

        Assert.True(await writer.TryCreateAsync(key, Cancel));
        Assert.False(await writer.TryCreateAsync(key with { Value = JsonElement.Parse(second) }, Cancel));

        await AssertHasAsync(key);
    }

    [Fact]
    public async Task A_limit_that_is_created_keeps_the_sale_of_a_client()
    {
        using var writer = new KeyWriter(Node.Client, Quick, _notices.Add);
        await Node.Client.Limits.TakeAsync(_bucket, "k", 1, initial: 10, cancel: Cancel);

        await writer.TryCreateAsync(KeyOf("limits", "limit", 7) with { Initial = 10 }, Cancel);

        await AssertHasAsync(KeyOf("limits", "limit", 6));
    }

    private static bool IsLaterPart(string request) =>
        request.Contains("\"op\"", StringComparison.Ordinal) && !request.Contains("\"replace\"", StringComparison.Ordinal);

    /// <summary>A count beyond 64 bits is the smallest value that needs parts.</summary>
    private async Task FailInPartsAsync(HttpRelay.Intercept intercept)
    {
        using var relay = new HttpRelay(Node, intercept);
        using var client = new GossipClusterClient(Node.Client.Options with { Nodes = [relay.Url] });
        using var writer = new KeyWriter(client, Quick with { Patience = TimeSpan.Zero }, _notices.Add);
        var key = KeyOf("counters", "counter", JsonElement.Parse("36893488147419103232"));
        await Assert.ThrowsAsync<CommandException>(() => writer.ReplaceAsync(key, Cancel));
    }

    private KeyContent KeyOf(string type, string datatype, object value) =>
        new(0, type, _bucket, "k", datatype, JsonSerializer.SerializeToElement(value));

    private KeyContent ListOf(int megabytes) =>
        KeyOf("lists", "list", Enumerable.Range(0, megabytes).Select(number => $"{number}".PadRight(1_000_000)));

    private async Task<string> LoseEveryOtherAnswerAsync(string request, Func<Task<string>> forward)
    {
        var answer = await forward();
        return _requests % 2 == 0 ? answer : throw new IOException();
    }

    private async Task ReplaceAsync(KeyContent key, HttpRelay.Intercept intercept)
    {
        _requests = 0;
        using var relay = new HttpRelay(Node, (request, forward) =>
        {
            _requests++;
            return intercept(request, forward);
        });
        using var client = new GossipClusterClient(Node.Client.Options with { Nodes = [relay.Url] });
        using var writer = new KeyWriter(client, Quick, _notices.Add);
        await writer.ReplaceAsync(key, Cancel);
    }

    private async Task AssertHasAsync(KeyContent key) =>
        Assert.True(JsonElement.DeepEquals(key.Value, (await Node.Client.ReadJsonAsync(key.Name, cancel: Cancel)).Value));

    /// <summary>Gives all batches one answer, and passes other requests on with their headers.</summary>
    private sealed class OlderNode(string answer) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath == "/batch"
                ? Task.FromResult(new HttpResponseMessage { Content = new StringContent(answer) })
                : base.SendAsync(request, cancellationToken);
    }
}
