namespace GossipCluster.MultiNode.TestKit;

/// <summary>A connection in RESP3 that keeps invalidations apart from replies.</summary>
/// <param name="connection">The client disposes it.</param>
public sealed class TrackingRedisClient(RedisClient connection) : IDisposable
{
    /// <summary>Stands for the invalidation of all keys.</summary>
    public const string Everything = "_";

    private const string Push = ">[invalidate ";

    /// <summary>The names that have arrived so far. The caller may remove them.</summary>
    public ISet<string> Invalidated { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>Selects names that are left out of the result of <see cref="TakeAsync"/>.</summary>
    public Func<string, bool> Ignores { get; set; } = _ => false;

    /// <summary>Connects to a port on loopback, and sends some commands, none of which may fail.</summary>
    public static async Task<TrackingRedisClient> ConnectAsync(int port, string commands)
    {
        var client = new TrackingRedisClient(await RedisClient.ConnectAsync(port));
        var replies = await client.RunAsync($"HELLO 3; {commands}");
        return replies.Contains("; -", StringComparison.Ordinal) ? throw new InvalidOperationException(replies) : client;
    }

    /// <summary>Like <see cref="RedisClient.RunAsync"/>. Invalidations that follow the last reply are not read yet.</summary>
    public async Task<string> RunAsync(string commands)
    {
        var received = (await connection.RunAsync(commands)).Split("; ");
        var replies = received.Where(one => !TryNote(one)).ToList();
        while (replies.Count < received.Length)
        {
            var next = await connection.ReadAsync();
            if (!TryNote(next)) replies.Add(next);
        }

        return string.Join("; ", replies);
    }

    /// <summary>Waits until a condition on <see cref="Invalidated"/> holds.</summary>
    public async Task WaitAsync(Func<ISet<string>, bool> holds)
    {
        while (!holds(Invalidated))
        {
            var next = await connection.ReadAsync();
            if (!TryNote(next)) throw new InvalidOperationException($"Expected an invalidation, but got {next}");
        }
    }

    /// <summary>Waits for some names. Then returns and forgets all that the server has sent, in order and with spaces between.</summary>
    public async Task<string> TakeAsync(params string[] awaited)
    {
        await WaitAsync(names => names.IsSupersetOf(awaited));

        // Unlike PING, this does not end the effect of CLIENT CACHING.
        await RunAsync("CLIENT GETREDIR");
        var all = string.Join(' ', Invalidated.Where(name => !Ignores(name)));
        Invalidated.Clear();
        return all;
    }

    /// <inheritdoc/>
    public void Dispose() => connection.Dispose();

    private bool TryNote(string received)
    {
        if (!received.StartsWith(Push, StringComparison.Ordinal)) return false;

        Invalidated.UnionWith(received[Push.Length..].Trim('*', '[', ']').Split(' '));
        return true;
    }
}
