using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideValkey;

/// <summary>Entries of 100 bytes pass through one group with 32 consumers. Each is added, read and acknowledged on its own.</summary>
/// <param name="database">Has the stream.</param>
/// <param name="producerCount">The connections that only add. With 0, each consumer adds an entry before it reads.</param>
internal sealed class GroupLoad(Database database, int producerCount)
{
    private const int ConsumerCount = 32;

    private static readonly string Add = $"XADD jobs * body {new string('x', 100)}";

    /// <summary>Returns the acknowledged entries a second.</summary>
    public async Task<double> RateAsync(TimeSpan time)
    {
        using var client = await database.ConnectAsync();
        await database.RunAsync(client, "XGROUP CREATE jobs workers $ MKSTREAM");

        using var end = new CancellationTokenSource(time);
        var producing = Task.WhenAll(Enumerable.Range(0, producerCount).Select(producer => ProduceAsync(producer, end.Token)));
        var counts = await Task.WhenAll(Enumerable.Range(0, ConsumerCount).Select(consumer => ConsumeAsync(consumer, end.Token)));
        await producing;

        await database.RunAsync(client, "DEL jobs");
        return counts.Sum() / time.TotalSeconds;
    }

    /// <summary>The first id in a reply such as <c>*[*[jobs *[*[1-0 *[body x]]]]]</c>; null if it has no entry.</summary>
    private static string? IdIn(string reply) => reply.Split(' ') is [_, var entries, ..] ? entries.TrimStart('*', '[') : null;

    private async Task ProduceAsync(int producer, CancellationToken end)
    {
        using var client = await database.ConnectAsync(producer);
        while (!end.IsCancellationRequested) await database.RunAsync(client, Add);
    }

    private async Task<int> ConsumeAsync(int consumer, CancellationToken end)
    {
        using var client = await database.ConnectAsync(consumer);
        var read = Invariant($"XREADGROUP GROUP workers worker-{consumer} COUNT 1 BLOCK 500 STREAMS jobs >");
        var count = 0;
        while (!end.IsCancellationRequested)
        {
            if (producerCount == 0) await database.RunAsync(client, Add);
            if (IdIn(await database.RunAsync(client, read)) is not { } id) continue;

            var acknowledged = await database.RunAsync(client, $"XACK jobs workers {id}");
            if (acknowledged != ":1") throw new InvalidOperationException($"Another consumer has also got the entry {id}.");
            if (!end.IsCancellationRequested) count++;
        }

        return count;
    }
}
