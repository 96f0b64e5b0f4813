using System.Text;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Memory;

/// <summary>Writes numbered keys of one kind through Redis ports, in pipelines.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Command">Returns the command that writes the key with a number.</param>
internal sealed record KeyLoad(string Name, Func<long, string> Command)
{
    private const int Connections = 6;
    private const int Pipeline = 200;

    public static IReadOnlyList<KeyLoad> All { get; } =
    [
        new("counters", number => Invariant($"INCR user:{number}")),
        new("sessions", number => Invariant($"SET session:{Scrambled(number):x16} {RandomText(100)} EX 86400")),
        new("carts", number => Invariant($"SADD cart:{number} {string.Join(' ', Enumerable.Range(0, 5).Select(Product(number)))}")),
    ];

    /// <summary>Writes keys until there are no more, or a server is short of memory. Counts the replies by their first word.</summary>
    /// <param name="ports">The servers, which take turns.</param>
    /// <param name="count">The number of commands.</param>
    /// <param name="keyOf">Returns the key of the command with a number.</param>
    public async Task<Dictionary<string, long>> RunAsync(IReadOnlyList<int> ports, long count, Func<long, long> keyOf)
    {
        var replies = new Dictionary<string, long>(StringComparer.Ordinal);
        var taken = 0L;
        var isFull = false;
        await Task.WhenAll(Enumerable.Range(0, Connections).Select(connection => SendAsync(ports[connection % ports.Count])));
        return replies;

        async Task SendAsync(int port)
        {
            using var client = await RedisClient.ConnectAsync(port);
            while (!isFull && Interlocked.Add(ref taken, Pipeline) - Pipeline is var first && first < count)
            {
                var commands = new StringBuilder();
                var length = Math.Min(Pipeline, count - first);
                for (var i = 0; i < length; i++) commands.Append(Command(keyOf(first + i))).Append("\r\n");
                await client.SendAsync(commands.ToString());
                for (var i = 0; i < length; i++) Count(await client.ReadAsync());
            }
        }

        void Count(string reply)
        {
            if (reply == RedisClient.Closed) throw new IOException("A server has closed the connection.");
            var word = reply[0] == '-' ? reply[1..].Split(' ')[0] : "OK";
            lock (replies) replies[word] = replies.GetValueOrDefault(word) + 1;
            isFull |= word == "OOM";
        }
    }

    private static Func<int, string> Product(long cart) => place => Invariant($"product-{Scrambled((cart * 5) + place) % 100_000_000:D8}");

    private static ulong Scrambled(long number) => unchecked((ulong)(number + 1) * 0x9E37_79B9_7F4A_7C15);

    private static string RandomText(int length) =>
        Random.Shared.GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", length);
}
