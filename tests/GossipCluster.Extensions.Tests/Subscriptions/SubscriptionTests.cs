using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Extensions.Tests.Subscriptions;

public sealed class SubscriptionTests : ApplicationTest
{
    private readonly Mirror _mirror = new();

    private DocumentType Documents => Node.Client.Documents;

    [Fact]
    public async Task Another_instance_takes_over_and_gets_only_what_has_changed()
    {
        await PutAsync("same", "changed", "deleted");
        await using var first = await SubscribeAsync();
        await first.WaitIdleAsync();
        await using var second = await SubscribeAsync();
        await second.WaitForAsync("Healthy: This instance waits to take over.");

        await first.StopAsync();
        await Documents.PutAsync("b", "changed", new Note("2"), cancel: Cancel);
        await Documents.DeleteAsync("b", "deleted", cancel: Cancel);

        await _mirror.WaitForAsync("b/same=1", "b/changed=2");
        await second.WaitIdleAsync();
        Assert.Equal([1, 1, 1, 2, 2], _mirror.Calls.Select(call => call.Fence));
    }

    [Theory]
    [InlineData("documents")]
    [InlineData("atomic")]
    public async Task A_subscription_of_a_type_gets_new_buckets_and_those_that_have_vanished(string type)
    {
        await Node.Client.CreateAtomicTypeAsync("atomic", "document", Cancel);
        var documents = new DocumentType(Node.Client, type);
        await documents.PutAsync("1:ä", "bc", new Note("old"), cancel: Cancel);
        await using (await Subscriber.StartAsync<Note>(Node.Client, _mirror.HandleAsync, type, bucket: null))
        {
            await _mirror.WaitForAsync("1:ä/bc=old");
            await documents.PutAsync("1:äb", "c", new Note("new"), cancel: Cancel);
            await _mirror.WaitForAsync("1:ä/bc=old", "1:äb/c=new");
        }

        await documents.DeleteAsync("1:ä", "bc", cancel: Cancel);
        await using var next = await Subscriber.StartAsync<Note>(Node.Client, _mirror.HandleAsync, type, bucket: null);

        await _mirror.WaitForAsync("1:äb/c=new");
        await documents.DeleteAsync("1:äb", "c", cancel: Cancel);
        await _mirror.WaitForAsync();
    }

    [Fact]
    public async Task A_document_that_fails_is_reported_and_retried_and_blocks_no_other()
    {
        var isBroken = true;
        await PutAsync("bad\n");
        await Documents.PutAsync("b", "unfit", new { Text = 5 }, cancel: Cancel);
        await using var subscriber = await SubscribeAsync(
            changed => isBroken && changed.Key == "bad\n" ? throw new TaskCanceledException() : _mirror.HandleAsync(changed));
        await subscriber.Log.WaitForAsync(@"failed for b/bad\n in attempt 2");

        await PutAsync("good");
        await _mirror.WaitForAsync("b/good=1");
        await subscriber.WaitForAsync("Degraded: Backlog: 2. The handler fails for 2, which the log names.");
        Assert.Equal("backlog=2 failing=2 backlog.age=0", GaugesOf(subscriber));

        isBroken = false;
        await PutAsync("unfit");
        await _mirror.WaitForAsync("b/good=1", "b/bad\n=1", "b/unfit=1");
        await subscriber.WaitIdleAsync();
        Assert.Equal("backlog=0 failing=0 backlog.age=0", GaugesOf(subscriber));
    }

    [Fact]
    public async Task A_call_that_hangs_blocks_no_other_and_shows_as_an_old_backlog()
    {
        var never = new TaskCompletionSource();
        await PutAsync("slow", "quick");
        await using var subscriber = await SubscribeAsync(changed => changed.Key == "slow" ? never.Task : _mirror.HandleAsync(changed));
        await _mirror.WaitForAsync("b/quick=1");
        await subscriber.WaitForAsync("Healthy: Backlog: 1.");

        Clock.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal("Degraded: Backlog: 1. The longest wait is 3 s.", await subscriber.HealthAsync());
        Assert.Equal("backlog=1 failing=0 backlog.age=3", GaugesOf(subscriber));
    }

    [Fact]
    public async Task Slow_retries_leave_room_for_other_documents()
    {
        var never = new TaskCompletionSource();
        var failed = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        var retries = 0;
        await PutAsync([.. Enumerable.Range(0, 20).Select(number => $"bad{number}")]);
        await using var subscriber = await SubscribeAsync(changed =>
        {
            if (changed.Key == "good") return _mirror.HandleAsync(changed);
            if (failed.TryAdd(changed.Key, true)) throw new TimeoutException();
            Interlocked.Increment(ref retries);
            return never.Task;
        });
        await SoonAsync(true, () => Task.FromResult(retries >= 8));

        await PutAsync("good");

        await _mirror.WaitForAsync("b/good=1");
        Assert.Equal(8, retries);
    }

    [Fact]
    public async Task A_short_outage_after_a_call_does_not_repeat_it()
    {
        await PutAsync("k");
        var refusalsLeft = ((GossipClusterClient)Node.Client).Options.SingleAddressAttempts;
        using var client = ClientThrough(_ => !_mirror.Calls.IsEmpty && Interlocked.Decrement(ref refusalsLeft) >= 0
            ? throw new HttpRequestException(HttpRequestError.ConnectionError)
            : Task.FromResult<HttpResponseMessage?>(null));

        await using var subscriber = await Subscriber.StartAsync<Note>(client, _mirror.HandleAsync);

        await subscriber.WaitIdleAsync();
        Assert.Single(_mirror.Calls);
    }

    [Fact]
    public async Task An_outbox_deletes_only_the_state_that_was_handled_and_keeps_no_record()
    {
        var sent = new ConcurrentQueue<string>();
        await PutAsync("message");

        await using var subscriber = await SubscribeAsync(async changed =>
        {
            if (sent.IsEmpty) await Documents.PutAsync("b", "message", new Note("2"), cancel: Cancel);
            sent.Enqueue($"{changed.Value?.Text} {await changed.DeleteAsync(Cancel)}");
        });

        await SoonAsync(2, () => Task.FromResult(sent.Count));
        await subscriber.WaitIdleAsync();
        Assert.Equal(["1 False", "2 True"], sent);
        Assert.False((await Documents.ReadAsync<Note>("b", "message", cancel: Cancel)).Exists);
        var records = new Records(Node.Client, new SubscriptionId(Subscriber.Name, "documents", "b"));
        await records.LoadAsync(Cancel);
        Assert.Empty(records.Tags);
    }

    [Fact]
    public async Task A_handler_gets_only_its_class()
    {
        var calls = new ConcurrentQueue<string>();
        await Documents.PutAsync<Pet>("b", "pet/tom", new Cat("Tom"), cancel: Cancel);
        await Documents.PutAsync("b", "toy", new Dictionary<string, string> { ["$type"] = "cat" }, cancel: Cancel);
        await Documents.PutAsync<Pet>("b", "pet/rex", new Dog("Rex"), cancel: Cancel);
        await using var subscriber = await Subscriber.StartAsync<Cat>(Node.Client, changed =>
        {
            calls.Enqueue($"{changed.Key}={changed.Value?.Name}");
            return Task.CompletedTask;
        });
        await subscriber.WaitIdleAsync();

        await Documents.DeleteAsync("b", "pet/rex", cancel: Cancel);
        await Documents.PutAsync<Pet>("b", "pet/tom", new Dog("Tom"), cancel: Cancel);

        await SoonAsync("pet/tom=Tom pet/tom=", () => Task.FromResult(string.Join(' ', calls)));
    }

    [Fact]
    public async Task A_handler_of_an_abstract_class_gets_no_document_without_a_discriminator()
    {
        var keys = new ConcurrentQueue<string>();
        await Documents.PutAsync<Pet>("b", "pet/tom", new Cat("Tom"), cancel: Cancel);
        await PutAsync("pet/note");

        await using var subscriber = await Subscriber.StartAsync<Pet>(Node.Client, changed =>
        {
            keys.Enqueue(changed.Key);
            return Task.CompletedTask;
        });

        await subscriber.WaitIdleAsync();
        Assert.Equal(["pet/tom"], keys);
    }

    [Fact]
    public async Task A_subscription_can_be_deleted_once_it_has_stopped_and_then_starts_anew()
    {
        await PutAsync("k");
        await using var first = await SubscribeAsync();
        await first.WaitIdleAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(DeleteAsync);
        await first.StopAsync();

        Assert.True(await DeleteAsync());

        Assert.False(await DeleteAsync());
        Assert.Empty(await Node.Client.BucketsAsync(SubscriptionId.Home, Cancel).ToListAsync(Cancel));
        await using var second = await SubscribeAsync();
        await second.WaitIdleAsync();
        Assert.Equal([1, 3], _mirror.Calls.Select(call => call.Fence));

        Task<bool> DeleteAsync() => Node.Client.DeleteSubscriptionAsync(Subscriber.Name, "documents", "b", Cancel);
    }

    [Fact]
    public async Task An_unknown_type_is_reported_until_it_exists()
    {
        await using var subscriber = await Subscriber.StartAsync<Note>(Node.Client, _mirror.HandleAsync, "later");
        await subscriber.WaitForAsync("Degraded: The subscription is interrupted: 404: Unknown bucket type: later");

        await Node.Client.CreateTypeAsync("later", "document", cancel: Cancel);

        await subscriber.WaitIdleAsync();
    }

    [Theory]
    [InlineData("taken", 1, "already has a subscription")]
    [InlineData("a:b", 1, "A-Z a-z 0-9")]
    [InlineData("free", 0, "ConcurrencyMax must be")]
    public void A_bad_registration_names_its_cause(string name, int concurrency, string cause)
    {
        var services = new ServiceCollection().AddGossipClusterSubscription<Note, Subscriber.Handler<Note>>("taken", "t");

        var options = new SubscriptionOptions { ConcurrencyMax = concurrency };
        var refused = Assert.Throws<ArgumentException>(
            () => services.AddGossipClusterSubscription<Note, Subscriber.Handler<Note>>(name, "t", "b", options));

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
    }

    private Task<Subscriber> SubscribeAsync(Func<ChangedDocument<Note>, Task>? handle = null) =>
        Subscriber.StartAsync(Node.Client, handle ?? _mirror.HandleAsync);

    private async Task PutAsync(params string[] keys)
    {
        foreach (var key in keys) await Documents.PutAsync("b", key, new Note("1"), cancel: Cancel);
    }

    private static string GaugesOf(Subscriber subscriber)
    {
        List<string> figures = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == subscriber.Services.GetService<IMeterFactory>()) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((gauge, value, _, _) => figures.Add($"{gauge.Name}={value}"));
        listener.Start();
        listener.RecordObservableInstruments();
        return string.Join(' ', figures).Replace("gossipcluster.subscription.", string.Empty, StringComparison.Ordinal);
    }

    [KeyPrefix("pet/")]
    [JsonDerivedType(typeof(Cat), "cat")]
    [JsonDerivedType(typeof(Dog), "dog")]
    internal abstract record Pet;

    internal sealed record Cat(string Name) : Pet;

    internal sealed record Dog(string Name) : Pet;
}
