using System.Net;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Migrations;

[Slow]
public sealed partial class MigrationTests : IDisposable
{
    private readonly InMemoryNode _node = new();
    private string _type = "documents";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Documents => DocumentsOf(_node.Client);

    [Theory]
    [InlineData("documents")]
    [InlineData("atomic")]
    public async Task Interrupted_repeated_and_concurrent_calls_edit_each_document_once(string type)
    {
        _type = type;
        await _node.Client.CreateAtomicTypeAsync("atomic", "document", Cancel);
        for (var key = 0; key < 20; key++) await PutAsync($"{key}", """{"price":2,"x":1}""");
        using var stop = new CancellationTokenSource();
        var options = new MigrationOptions { Progress = new StopAfterFive(stop), ConcurrencyMax = 1 };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Documents.MigrateAsync<Product>("b", product => product.Version, 0, 1, ToCents, options, stop.Token));
        var results = await Task.WhenAll(MigrateAsync(), MigrateAsync(), MigrateAsync());

        Assert.Equal(15, results.Sum(result => result.Migrated));
        Assert.Equal(new MigrationProgress { Total = 20, Skipped = 20 }, await MigrateAsync());
        for (var key = 0; key < 20; key++) Assert.Equal("""{"euros":2,"price":200,"version":1,"x":1}""", await TextAsync($"{key}"));
    }

    [Fact]
    public async Task An_empty_cluster_has_nothing_to_migrate() => Assert.Equal(new MigrationProgress(), await MigrateAsync());

    [Fact]
    public async Task Puts_and_new_documents_are_not_migrated_again_and_the_expiry_stays()
    {
        await Documents.PutAsync("b", "old", new Product(2, Version: 0), new() { TimeToLive = TimeSpan.FromHours(1) }, Cancel);
        await MigrateAsync();
        var read = await Documents.ReadAsync<Product>("b", "old", cancel: Cancel);

        await Documents.PutAsync("b", "old", read.Value, cancel: Cancel);
        await Documents.PutAsync("b", "new", new Product(300, Version: 1), cancel: Cancel);

        Assert.Equal(2, (await MigrateAsync()).Skipped);
        Assert.NotNull(read.TimeToLive);
    }

    [Theory]
    [InlineData("""{"price":3}""", """{"euros":3,"price":300,"version":1}""")]
    [InlineData("""{"Price":3,"Version":0}""", """{"euros":3,"price":300,"version":1}""")]
    [InlineData("""{"price":2,"version":1}""", """{"price":2,"version":1}""")]
    [InlineData(null, null)]
    public async Task A_put_or_delete_between_read_and_write_stays(string? put, string? expected)
    {
        await PutAsync("k", """{"price":2}""");
        using var client = BeforeEachWrite(() => put is null ? Documents.DeleteAsync("b", "k", cancel: Cancel) : PutAsync("k", put));

        await MigrateAsync(client);

        Assert.Equal(expected, await TextAsync("k"));
    }

    [Fact]
    public async Task A_busy_counter_does_not_hold_it_up_but_a_changed_sum_does()
    {
        await PutAsync("k", """{"price":2,"views":0}""");
        var writes = 0;
        using var client = BeforeEachWrite(async () =>
        {
            writes++;
            await Documents.IncrementAsync<Counted>("b", "k", counted => counted.Views, cancel: Cancel);
            if (writes == 4) await Documents.IncrementAsync<Counted>("b", "k", counted => counted.Price, cancel: Cancel);
        });

        await DocumentsOf(client).MigrateAsync<Counted>("b", one => one.Version, 0, 1, one => one.Price *= 100, cancel: Cancel);

        Assert.Equal($$"""{"price":300,"version":1,"views":{{writes}}}""", await TextAsync("k"));
    }

    [Fact]
    public async Task A_write_without_an_answer_is_not_made_again()
    {
        await PutAsync("k", """{"price":2}""");
        using var client = Interception.ClientOf(_node, async (request, send) =>
        {
            var answer = await send();
            return IsWrite(request) ? new HttpResponseMessage(HttpStatusCode.GatewayTimeout) : answer;
        });

        await MigrateAsync(client);

        Assert.Equal("""{"euros":2,"price":200,"version":1}""", await TextAsync("k"));
    }

    [Theory]
    [InlineData("""{"price":"none"}""", "not the JSON of a Product")]
    [InlineData("""{"price":-1}""", "negative")]
    [InlineData("""{"price":1,"version":-1}""", "is for version 0")]
    [InlineData("""{"price":1,"version":"a"}""", "not an integer")]
    [InlineData("""{"customer":"ann","id":1}""", "KeyPrefix")]
    public async Task A_document_that_fails_is_named_and_stops_no_other(string json, string cause)
    {
        await PutAsync("bad", json);
        await PutAsync("good", """{"price":2}""");

        var failed = await Assert.ThrowsAsync<MigrationException>(() => MigrateAsync());

        Assert.Equal(new MigrationProgress { Total = 2, Migrated = 1, Failed = 1 }, failed.Progress);
        Assert.Contains(cause, failed.Failures["bad"].Message, StringComparison.Ordinal);
        Assert.Equal(json, await TextAsync("bad"));
        Assert.Equal(1, (await MigrateAsync(options: new() { KeyPrefix = "g" })).Total);
    }

    [Fact]
    public async Task A_class_that_reads_old_documents_as_migrated_is_refused()
    {
        await PutAsync("k", """{"price":2}""");

        var failed = await Assert.ThrowsAsync<MigrationException>(
            () => Documents.MigrateAsync<Hasty>("b", hasty => hasty.Version, 0, 1, hasty => hasty, cancel: Cancel));

        Assert.Contains("Remove that default", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_incomplete_listing_is_no_success()
    {
        using var client = Interception.ClientOf(
            _node, (_, _) => Task.FromResult(new HttpResponseMessage { Content = new StringContent("""{"keys":["k"]}""") }));

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => MigrateAsync(client));

        Assert.Contains("incomplete", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_subclass_is_left_for_its_own_migration()
    {
        await PutAsync("book", """{"$type":"book","price":2}""");
        await PutAsync("film", """{"$type":"film","price":2}""");

        await Documents.MigrateAsync<Book>("b", book => book.Version, 0, 1, book => book.Price *= 100, cancel: Cancel);

        Assert.Equal("""{"$type":"book","price":200,"version":1}""", await TextAsync("book"));
        Assert.Equal("""{"$type":"film","price":2}""", await TextAsync("film"));
    }

    [Fact]
    public async Task An_edit_that_has_read_the_old_version_runs_again_if_it_must_be_unchanged()
    {
        await PutAsync("k", """{"price":2}""");
        using var client = BeforeEachWrite(() => MigrateAsync());

        await DocumentsOf(client).With(EditMode.IfUnchanged)
            .EditAsync<Counted>("b", "k", one => one.Price += one.Version == 1 ? 500 : 5, cancel: Cancel);

        Assert.Equal(700, (await Documents.ReadAsync<Counted>("b", "k", cancel: Cancel)).Value!.Price);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("c")]
    public async Task New_members_are_stored_in_all_elements_even_if_they_are_random(string? renamed)
    {
        await PutAsync("k", """{"lines":[{"item":"a"},{"item":"a"},{"item":"b"}]}""");

        await Documents.MigrateAsync<Basket>("b", one => one.Version, 0, 1, one => one.Lines[2].Item = renamed ?? "b", cancel: Cancel);

        var lines = JsonNode.Parse((await TextAsync("k"))!)!["lines"]!.AsArray();
        Assert.Equal(3, lines.Select(line => (Guid?)line!["id"]).OfType<Guid>().Distinct().Count());
        Assert.All(lines, line => Assert.Equal("pcs", (string?)line!["unit"]));
    }

    public void Dispose() => _node.Dispose();

    private static Product ToCents(Product product) =>
        product.Price < 0 ? throw new InvalidDataException("negative") : product with { Price = product.Price * 100 };

    private static bool IsWrite(string request) =>
        request.StartsWith("POST", StringComparison.Ordinal) && !request.Contains("/migrations", StringComparison.Ordinal);

    private GossipClusterClient BeforeEachWrite(Func<Task> other) => Interception.ClientOf(_node, async (request, send) =>
    {
        if (IsWrite(request)) await other();
        return await send();
    });

    private DocumentType DocumentsOf(IGossipCluster client) => new DocumentType(client, _type).With(ProductJson.Default);

    private Task<MigrationProgress> MigrateAsync(IGossipCluster? client = null, MigrationOptions? options = null) =>
        DocumentsOf(client ?? _node.Client).MigrateAsync<Product>("b", product => product.Version, 0, 1, ToCents, options, Cancel);

    private async Task PutAsync(string key, string json) => await Documents.PutAsync("b", key, JsonNode.Parse(json), cancel: Cancel);

    private async Task<string?> TextAsync(string key) =>
        await Documents.ReadAsync("b", key, cancel: Cancel) is { Exists: true } read ? read.Value.GetRawText() : null;

    private sealed record Product(int Price, int Version)
    {
        public int Euros => Version == 0 ? Price : Price / 100;
    }

    private sealed record Hasty(int Price, int Version = 1);

    private sealed record Basket(List<BasketLine> Lines, int Version);

    private sealed class BasketLine
    {
        public Guid Id { get; set; } = Guid.NewGuid();

        public string? Item { get; set; }

        public string Unit { get; set; } = "pcs";
    }

    [JsonDerivedType(typeof(Book), "book")]
    [JsonDerivedType(typeof(Film), "film")]
    private abstract class Medium
    {
        public int Price { get; set; }

        public int Version { get; set; }
    }

    private sealed class Book : Medium;

    private sealed class Film : Medium;

    private sealed class Counted
    {
        [Sum]
        public int Price { get; set; }

        public int Views { get; set; }

        public int? Version { get; set; }
    }

    private sealed class StopAfterFive(CancellationTokenSource stop) : IProgress<MigrationProgress>
    {
        public void Report(MigrationProgress value)
        {
            if (value.Migrated == 5) stop.Cancel();
        }
    }

    [JsonSerializable(typeof(Product))]
    [JsonSerializable(typeof(Hasty))]
    [JsonSerializable(typeof(Basket))]
    [JsonSerializable(typeof(Medium))]
    [JsonSerializable(typeof(Counted))]
    [JsonSerializable(typeof(JsonNode))]
    private sealed partial class ProductJson : JsonSerializerContext;
}
