using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis.Notifications;

/// <summary>A subscriber to a pattern. It shows each message as its channel and its text, such as <c>__keyevent@0__:set k</c>.</summary>
internal sealed class EventListener(RedisClient client, string pattern) : IDisposable
{
    public static async Task<EventListener> ConnectAsync(int port, string pattern = "*", string setUp = "PING")
    {
        var client = await RedisClient.ConnectAsync(port);
        Assert.EndsWith($"[psubscribe {pattern} :1]", await client.RunAsync($"{setUp}; PSUBSCRIBE {pattern}"), StringComparison.Ordinal);
        return new EventListener(client, pattern);
    }

    public async Task<string> ReadAsync() => (await client.ReadAsync())[$"*[pmessage {pattern} ".Length..^1];

    public async Task<List<string>> ReadAsync(int count)
    {
        List<string> messages = [];
        while (messages.Count < count) messages.Add(await ReadAsync());
        return messages;
    }

    /// <summary>The messages before the first one that ends with a text.</summary>
    public async Task<List<string>> ReadUntilAsync(string end)
    {
        List<string> messages = [];
        while (await ReadAsync() is var message && !message.EndsWith(end, StringComparison.Ordinal)) messages.Add(message);
        return messages;
    }

    public void Dispose() => client.Dispose();
}
