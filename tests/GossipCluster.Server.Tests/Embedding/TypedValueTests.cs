using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using Microsoft.Extensions.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>Objects, typed watches, and the types that their first write creates, on a fresh node.</summary>
public sealed partial class TypedValueTests : IDisposable
{
    private static readonly Customer Ann = new("Änn <3", 41);

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);
    private readonly InMemoryNode _node;

    public TypedValueTests() => _node = new InMemoryNode(_clock);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IGossipCluster Store => _node.Client;

    [Fact]
    public async Task Reflection_and_the_source_generator_read_each_others_objects()
    {
        var written = await Store.Registers.AssignAsync("b", "reflected", Ann, new() { ReturnBody = true }, Cancel);
        await Store.Registers.AssignAsync("b", "generated", Ann, Json.Default.Customer, cancel: Cancel);

        Assert.Equal(Ann, written.Value);
        Assert.Equal(Ann, (await Store.Registers.ReadAsync("b", "reflected", Json.Default.Customer, cancel: Cancel)).Value);
        Assert.Equal(Ann, (await Store.Registers.ReadAsync<Customer>("b", "generated", new() { R = Quorum.All }, Cancel)).Value);
        Assert.Equal("""{"Name":"Änn <3","Age":41}""", (await Store.Registers.ReadAsync("b", "reflected", cancel: Cancel)).Value);
        Assert.True(await Store.Registers.ReadAsync<Customer>("b", "none", cancel: Cancel) is { Exists: false, Value: null });
    }

    [Fact]
    public async Task A_string_is_stored_as_it_is_by_every_overload()
    {
        await Store.Registers.AssignAsync("b", "plain", "Ann", new() { ReturnBody = true }, Cancel);
        await Store.Registers.AssignAsync("b", "converted", new StringValues("Ann")!, cancel: Cancel);
        await Store.Registers.AssignAsync<string>("b", "generic", "Ann", cancel: Cancel);
        await Store.Maps.UpdateAsync("b", "k", Operation.Map().Register("name", new StringValues("Ann")!), cancel: Cancel);

        foreach (var key in (string[])["plain", "converted", "generic"])
        {
            Assert.Equal("Ann", (await Store.Registers.ReadAsync("b", key, new() { R = Quorum.All }, Cancel)).Value);
            Assert.Equal("Ann", (await Store.Registers.ReadAsync<string>("b", key, cancel: Cancel)).Value);
        }

        Assert.Equal("Ann", (await Store.Maps.ReadAsync("b", "k", cancel: Cancel)).Value!.Registers["name"]);
    }

    [Fact]
    public async Task Fields_of_a_map_hold_objects()
    {
        await Store.Maps.AssignAsync("b", "k", "buyer", Ann, new() { ReturnBody = true }, Cancel);
        await Store.Maps.AssignAsync("b", "k", "payer", Ann, Json.Default.Customer, cancel: Cancel);
        await Store.Maps.UpdateAsync("b", "k", Operation.Map().Map("box", Operation.Map().Register("size", (3, 4))), cancel: Cancel);

        Assert.Equal(Ann, (await Store.Maps.ReadAsync("b", "k", "buyer", Json.Default.Customer, cancel: Cancel)).Value);
        Assert.Equal(Ann, (await Store.Maps.ReadAsync<Customer>("b", "k", "payer", cancel: Cancel)).Value);
        Assert.Equal((3, 4), (await Store.Maps.ReadAsync("b", "k", cancel: Cancel)).Value!.Maps["box"].Register<(int, int)>("size"));
        Assert.True(await Store.Maps.ReadAsync<int>("b", "k", "none", cancel: Cancel) is { Exists: false, Value: 0, Context: not null });
    }

    [Fact]
    public async Task A_value_that_is_no_such_object_is_named_in_the_error()
    {
        await Store.Registers.AssignAsync("b", "k", "Ann", cancel: Cancel);

        var error = await Assert.ThrowsAsync<JsonException>(() => Store.Registers.ReadAsync<Customer>("b", "k", cancel: Cancel));

        Assert.StartsWith("The value of b/k is not the JSON of a Customer", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_of_objects_continues_after_a_value_that_it_cannot_read()
    {
        await Store.Registers.AssignAsync("b", "bad", "Ann", cancel: Cancel);
        var watch = Store.Registers.WatchAsync<Customer>("b", key: null, new() { Snapshot = true }, Cancel);
        await using var events = watch.GetAsyncEnumerator(Cancel);
        Assert.True(await NextAsync(events, WatchEventKind.Unreadable) is { Key: "bad", Error: not null });
        Assert.NotNull((await NextAsync(events, WatchEventKind.Position)).Position);

        await Store.Registers.AssignAsync("b", "ann", Ann, cancel: Cancel);
        Assert.Equal(Ann, (await NextAsync(events, WatchEventKind.Changed)).Value);

        await Store.DeleteAsync(new DataKey("registers", "b", "ann"), cancel: Cancel);
        Assert.True(await NextAsync(events, WatchEventKind.Deleted) is { Key: "ann", HasExpired: false });
    }

    [Fact]
    public async Task A_watcher_sees_a_cart_and_its_end()
    {
        await Store.Sets.AddAsync("carts", "ann", "tea", cancel: Cancel);
        await Store.Sets.AddAsync("carts", "ann", "milk", new() { TimeToLive = TimeSpan.FromMinutes(30) }, Cancel);
        await using var events = Store.Sets.WatchAsync("carts", "ann", new() { Snapshot = true }, Cancel).GetAsyncEnumerator(Cancel);
        Assert.Equal(["milk", "tea"], (await NextAsync(events, WatchEventKind.Changed)).Value);

        _clock.Advance(TimeSpan.FromMinutes(30));

        Assert.False((await Store.Sets.ReadAsync("carts", "ann", cancel: Cancel)).Exists);
        Assert.True((await NextAsync(events, WatchEventKind.Deleted)).HasExpired);
    }

    [Fact]
    public async Task A_list_keeps_its_order_on_a_node_with_another_clock()
    {
        _clock.Advance(TimeSpan.FromHours(1));
        string[] numbers = [.. Enumerable.Range(0, 50).Select(number => $"{number}")];

        foreach (var number in numbers) await Store.Lists.AppendAsync("b", "k", number, cancel: Cancel);

        Assert.Equal(numbers, (await Store.Lists.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task The_name_of_an_offered_type_is_free_until_something_is_written()
    {
        Assert.Empty(await Store.BucketsAsync("lists", Cancel).ToListAsync(Cancel));
        Assert.False(await Store.DeleteAsync(new DataKey("lists", "b", "k"), cancel: Cancel));
        await Store.CreateTypeAsync("lists", "set", cancel: Cancel);
        await Store.SortedSets.AddAsync("b", "k", "ann", 1, cancel: Cancel);

        await new SetType(Store, "lists").AddAsync("b", "k", "tea", cancel: Cancel);
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Store.Lists.AppendAsync("b", "k", "milk", cancel: Cancel));

        Assert.StartsWith("Invalid operation on datatype 'set'", refused.Sentence, StringComparison.Ordinal);
        await Assert.ThrowsAsync<GossipClusterException>(() => Store.CreateTypeAsync("sortedsets", "set", cancel: Cancel));
    }

    public void Dispose() => _node.Dispose();

    private static async Task<WatchEvent<T>> NextAsync<T>(IAsyncEnumerator<WatchEvent<T>> events, WatchEventKind kind)
    {
        do Assert.True(await events.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1), Cancel));
        while (events.Current.Kind != kind);
        return events.Current;
    }

    internal sealed record Customer(string Name, int Age);

    [JsonSerializable(typeof(Customer))]
    private sealed partial class Json : JsonSerializerContext;
}
