using System.IO.Pipelines;
using System.Text;
using GossipCluster.Client;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>The test plays a feed whose copy differs from the majority.</summary>
public sealed class LaggingFeedTests : ApplicationTest
{
    private const string Position = "id: p\nevent: position\ndata: {}\n\n";

    private readonly Mirror _mirror = new();
    private readonly Pipe _feed = new();
    private int _watches;
    private int _reads;

    [Fact]
    public async Task A_document_that_a_reset_lacks_is_deleted_only_when_a_majority_lacks_it()
    {
        var written = await Node.Client.Documents.PutAsync("b", "k", new Note("1"), cancel: Cancel);
        using var client = ClientWithFeed();
        await using var subscriber = await Subscriber.StartAsync<Note>(client, _mirror.HandleAsync);
        await SendAsync(Change(written.Context!) + Position);
        await subscriber.WaitIdleAsync();

        await SendAsync("event: reset\ndata: {}\n\n" + Position);
        await SoonAsync(true, () => Task.FromResult(_reads >= 2));
        Assert.False(Assert.Single(_mirror.Calls).IsDeleted);

        await Node.Client.Documents.DeleteAsync("b", "k", cancel: Cancel);
        await _mirror.WaitForAsync();
    }

    [Fact]
    public async Task A_context_that_stays_useless_is_replaced_by_a_new_snapshot()
    {
        await Node.Client.Documents.PutAsync("b", "k", new Note("1"), cancel: Cancel);
        using var client = ClientWithFeed();
        await using var subscriber = await Subscriber.StartAsync<Note>(client, _mirror.HandleAsync);

        await SendAsync(Change(context: "AAAA") + Position);

        await _mirror.WaitForAsync("b/k=1");
        Assert.Equal(2, _watches);
    }

    private static string Change(string context) =>
        "event: change\n" + $$"""data: {"key":"k","type":"document","value":{"text":"1"},"context":"{{context}}"}""" + "\n\n";

    private async Task SendAsync(string events) => await _feed.Writer.WriteAsync(Encoding.UTF8.GetBytes(events), Cancel);

    /// <summary>Only its first watch gets the feed of the test.</summary>
    private GossipClusterClient ClientWithFeed() => ClientThrough(request =>
    {
        var path = request.RequestUri!.AbsolutePath;
        if (path.EndsWith("/k", StringComparison.Ordinal)) Interlocked.Increment(ref _reads);
        var isPlayed = path.EndsWith("/watch", StringComparison.Ordinal) && Interlocked.Increment(ref _watches) == 1;
        return Task.FromResult(isPlayed ? new HttpResponseMessage { Content = new StreamContent(_feed.Reader.AsStream()) } : null);
    });
}
