using System.Collections.Concurrent;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;
using static System.Net.HttpStatusCode;

namespace GossipCluster.Extensions.Tests.Subscriptions;

public sealed class DeletesTests : ApplicationTest
{
    private const string Type = "atomic";

    private readonly TaskCompletionSource _arrived = new();
    private readonly TaskCompletionSource _released = new();
    private int _requests;

    private DocumentType Documents => new(Node.Client, Type);

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 5)]
    public async Task Waiting_deletes_share_a_request_and_each_gets_its_own_result(bool isOneChanged, int requests)
    {
        var etag = await PutAsync("slow", "a", "b", "c", "d");
        if (isOneChanged) await Documents.PutAsync("slow", "c", new Note("2"), cancel: Cancel);
        using var client = SlowClient();
        var deletes = new Deletes(client, Type);
        List<Task<bool>> results = [deletes.TryAsync(new DocumentId("slow", "a"), etag, Cancel)];
        await _arrived.Task;

        results.AddRange("bcd".Select(key => deletes.TryAsync(new DocumentId("slow", $"{key}"), etag, Cancel)));
        _released.SetResult();

        Assert.Equal([true, true, !isOneChanged, true], (await Task.WhenAll(results)).ToList());
        Assert.Equal(requests, _requests);
        foreach (var key in "abcd")
            Assert.Equal(isOneChanged && key == 'c', (await Documents.ReadAsync("slow", $"{key}", cancel: Cancel)).Exists);
    }

    [Fact]
    public async Task A_slow_bucket_holds_up_no_other()
    {
        var etag = await PutAsync("quick", "a");
        using var client = SlowClient();
        var deletes = new Deletes(client, Type);
        var slow = deletes.TryAsync(new DocumentId("slow", "missing"), etag, Cancel);
        await _arrived.Task;

        Assert.True(await deletes.TryAsync(new DocumentId("quick", "a"), etag, Cancel));

        _released.SetResult();
        Assert.False(await slow);
    }

    [Fact]
    public async Task An_outbox_needs_no_request_for_a_single_document()
    {
        await PutAsync("b", "mail1", "mail2");
        using var client = ClientThrough(request =>
        {
            if (request.RequestUri!.Segments[^1] is "mail1" or "mail2") Interlocked.Increment(ref _requests);
            return Task.FromResult<HttpResponseMessage?>(null);
        });

        await using var subscriber = await Subscriber.StartAsync<Note>(client, changed => changed.DeleteAsync(Cancel), Type);

        await subscriber.WaitIdleAsync();
        Assert.False((await Documents.ReadAsync("b", "mail2", cancel: Cancel)).Exists);
        Assert.Equal(0, _requests);
    }

    [Theory]
    [InlineData(Type, "b", "a\0b")]
    [InlineData(Type, "b\0", "k")]
    [InlineData("documents", "b", "a\0b")]
    public async Task A_document_that_no_path_can_name_is_deleted_and_its_delete_is_reported(string type, string bucket, string key)
    {
        await Node.Client.CreateAtomicTypeAsync(Type, "document", Cancel);
        using var client = ClientThrough(request => Task.FromResult(
            request.RequestUri!.PathAndQuery.Contains("%00", StringComparison.Ordinal) ? new HttpResponseMessage(BadRequest) : null));
        var calls = new ConcurrentQueue<string>();
        await WriteAsync("1");
        await using var subscriber = await Subscriber.StartAsync<Note>(client, HandleAsync, type, bucket: null);

        await SoonAsync("1 False, 2 True", () => Task.FromResult(string.Join(", ", calls)));
        await subscriber.WaitIdleAsync();
        await WriteAsync("stays");
        await SoonAsync(3, () => Task.FromResult(calls.Count));
        await SendAsync(new { type, bucket, key, delete = true });

        await SoonAsync("1 False, 2 True, stays False,  True", () => Task.FromResult(string.Join(", ", calls)));

        async Task HandleAsync(ChangedDocument<Note> changed)
        {
            if (changed.Value?.Text == "1") await WriteAsync("2");
            calls.Enqueue($"{changed.Value?.Text} {changed.Value?.Text != "stays" && await changed.DeleteAsync(Cancel)}");
        }

        Task WriteAsync(string text) => SendAsync(new { type, bucket, key, op = new { put = new { text } } });

        Task SendAsync(object one) =>
            client.JsonAsync(HttpMethod.Post, "/batch", JsonSerializer.Serialize(new { operations = new[] { one } }), Cancel);
    }

    /// <summary>Returns the ETag that all these documents have.</summary>
    private async Task<string> PutAsync(string bucket, params string[] keys)
    {
        await Node.Client.CreateAtomicTypeAsync(Type, "document", Cancel);
        foreach (var key in keys) await Documents.PutAsync(bucket, key, new Note("1"), cancel: Cancel);
        return (await Documents.ReadAsync(bucket, keys[0], cancel: Cancel)).ETag!;
    }

    private GossipClusterClient SlowClient() => ClientThrough(async request =>
    {
        if (!request.RequestUri!.AbsolutePath.Contains("/slow/", StringComparison.Ordinal)) return null;

        Interlocked.Increment(ref _requests);
        _arrived.TrySetResult();
        await _released.Task;
        return null;
    });
}
