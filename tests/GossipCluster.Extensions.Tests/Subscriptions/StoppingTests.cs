using System.Collections.Concurrent;
using GossipCluster.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>An application that stops first takes no more work, and cancels its running calls only later.</summary>
public sealed class StoppingTests : ApplicationTest
{
    private const int MailCount = 40;
    private const int Concurrency = 16;

    private DocumentType Documents => Node.Client.Documents;

    [Fact]
    public async Task A_stop_lets_the_running_calls_finish_and_starts_no_others()
    {
        var sent = new ConcurrentQueue<string>();
        var answered = new TaskCompletionSource();
        for (var mail = 0; mail < MailCount; mail++) await Documents.PutAsync("b", $"mail{mail}", new Note("1"), cancel: Cancel);
        await using var first = await Subscriber.StartAsync<Note>(Node.Client, SendAsync, stopTimeout: TimeSpan.FromHours(1));
        await SoonAsync(Concurrency, () => Task.FromResult(sent.Count));

        first.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        answered.SetResult();
        await first.StopAsync();

        Assert.Equal(Concurrency, sent.Count);
        await using var second = await Subscriber.StartAsync<Note>(Node.Client, SendAsync);
        await second.WaitIdleAsync();
        Assert.Equal((MailCount, MailCount), (sent.Count, sent.Distinct(StringComparer.Ordinal).Count()));

        async Task SendAsync(ChangedDocument<Note> changed)
        {
            sent.Enqueue(changed.Key);
            await answered.Task;
            await changed.DeleteAsync(Cancel);
        }
    }

    [Fact]
    public async Task A_call_that_outlasts_the_stop_timeout_is_cancelled_and_repeated_by_the_next_instance()
    {
        var arrived = new TaskCompletionSource();
        var mirror = new Mirror();
        await Documents.PutAsync("b", "k", new Note("1"), cancel: Cancel);
        await using var first = await Subscriber.StartAsync<Note>(Node.Client, HangAsync, stopTimeout: TimeSpan.FromMilliseconds(10));
        await arrived.Task;

        await first.StopAsync();

        await first.Log.WaitForAsync("cancelled its call");
        await using var second = await Subscriber.StartAsync<Note>(Node.Client, mirror.HandleAsync);
        await mirror.WaitForAsync("b/k=1");

        Task HangAsync(ChangedDocument<Note> changed)
        {
            arrived.SetResult();
            return new TaskCompletionSource().Task;
        }
    }

    [Fact]
    public async Task An_open_watch_of_the_applications_client_ends_when_the_application_begins_to_stop()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddGossipClusterClient(
            "store", settings => settings.ConnectionString = "http://127.0.0.1:1", _ => ((GossipClusterClient)Node.Client).Options);
        using var host = builder.Build();
        await host.StartAsync(Cancel);
        await Documents.PutAsync("b", "k", new Note("1"), cancel: Cancel);
        var feed = host.Services.GetRequiredService<IGossipCluster>().WatchAsync(new("documents", "b", Key: null), cancel: Cancel);
        await using var events = feed.GetAsyncEnumerator(Cancel);
        Assert.True(await events.MoveNextAsync());

        await host.StopAsync(Cancel);

        Assert.False(await events.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1), Cancel));
    }
}
