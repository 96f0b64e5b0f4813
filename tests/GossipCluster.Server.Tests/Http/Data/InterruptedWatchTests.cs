using System.Text.Json;
using GossipCluster.Node.Embedding;

namespace GossipCluster.Node.Tests.Http.Data;

/// <summary>A consumer that resumes from the last id of any event, as EventSource does.</summary>
public sealed class InterruptedWatchTests
{
    private const string ForeignPosition = "AAAA";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cut_after_any_event_loses_no_key_and_no_delete(bool isReset)
    {
        for (var events = 1; events <= 5; events++)
        {
            using var node = new InMemoryNode();
            var consumer = new Consumer(node);
            foreach (var key in "abc") await node.Client.Counters.IncrementAsync("b", $"{key}", cancel: Cancel);
            if (isReset) await consumer.FollowAsync(id: null);

            // One node cannot use the position, but the next one could.
            await consumer.FollowAsync(isReset ? ForeignPosition : null, events);
            await node.Client.DeleteAsync(new("counters", "b", consumer.Keys.Min ?? "a"), cancel: Cancel);
            await node.Client.Counters.IncrementAsync("b", "d", cancel: Cancel);
            do await consumer.FollowAsync(consumer.LastId);
            while (!consumer.Keys.Contains("d"));

            var existing = await node.Client.KeysAsync("counters", "b", Cancel).ToListAsync(Cancel);
            Assert.Equal(existing.Order(StringComparer.Ordinal), consumer.Keys);
        }
    }

    private sealed class Consumer(InMemoryNode node)
    {
        public SortedSet<string> Keys { get; } = new(StringComparer.Ordinal);

        public string? LastId { get; private set; }

        /// <summary>Reads up to the next position, and then drops the connection.</summary>
        public async Task FollowAsync(string? id, int eventsMax = int.MaxValue)
        {
            using var http = new HttpClient(new InProcessHandler(node.Api));
            if (id is not null) http.DefaultRequestHeaders.Add("Last-Event-ID", id);
            var url = new Uri(InProcessHandler.Address, "/types/counters/buckets/b/watch?snapshot=true");
            await using var stream = await http.GetStreamAsync(url, Cancel);
            await foreach (var item in System.Net.ServerSentEvents.SseParser.Create(stream).EnumerateAsync(Cancel).Take(eventsMax))
            {
                LastId = item.EventId ?? LastId;
                if (item.EventType == "position") return;
                if (item.EventType == "reset") Keys.Clear();
                if (item.EventType == "change") Keys.Add(KeyOf(item.Data));
                if (item.EventType == "deleted") Keys.Remove(KeyOf(item.Data));
            }
        }

        private static string KeyOf(string data) => JsonElement.Parse(data).GetProperty("key").GetString()!;
    }
}
