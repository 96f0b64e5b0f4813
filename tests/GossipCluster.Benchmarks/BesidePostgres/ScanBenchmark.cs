using System.Diagnostics;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Npgsql;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>Measures scans, a search for words and the delete of a bucket, with three nodes and one caller.</summary>
internal sealed class ScanBenchmark(ProcessCluster cluster, GossipClusterClient store, NpgsqlDataSource postgres)
{
    private const int TicketCount = 20_000;
    private const string Bucket = "tickets";

    private const string FirstPageSql = """
        SELECT doc FROM tickets WHERE (doc->>'priority')::int >= 2 AND doc->>'assignee' = 'user7'
        ORDER BY (doc->>'hours')::numeric DESC LIMIT 20
        """;

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    /// <param name="programs">The folder of the published node.</param>
    public static async Task RunAsync(string programs)
    {
        var node = Path.GetFullPath(Path.Combine(programs, "GossipCluster.Node.dll"));
        await using var cluster = ProcessCluster.Start(3, new ClusterPlan { IsPatient = true }, node);
        await cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(5));
        await using var servers = new PostgresServers();
        await servers.StartAsync();
        await using var postgres = NpgsqlDataSource.Create(servers.ConnectionString);
        using var store = new GossipClusterClient([.. cluster.Select(one => one.Url.AbsoluteUri)]);

        var benchmark = new ScanBenchmark(cluster, store, postgres);
        await benchmark.LoadPostgresAsync();
        await benchmark.MeasureAsync("plain", isAtomic: false);
        await benchmark.MeasureAsync("atomic", isAtomic: true);
        await benchmark.MeasureWordsAsync();
        await benchmark.MeasureGrowthAsync();
    }

    private static Ticket TicketOf(int number)
    {
        var random = new Random(number);
        var body = string.Join(' ', Enumerable.Range(0, 100).Select(_ => Invariant($"word{random.Next(3_000):0000}")));
        var subject = Invariant($"Printer fault{number / 20:0000}");
        return new Ticket(number / 20, subject, body, Invariant($"user{random.Next(20)}"), random.Next(4), random.Next(10_000) / 100m);
    }

    private static Task FirstPageAsync(DocumentType documents) => documents.Query<Ticket>(Bucket)
        .Where(ticket => ticket.Priority >= 2 && ticket.Assignee == "user7")
        .OrderByDescending(ticket => ticket.Hours)
        .With(new QueryOptions { Budget = 1_000_000 })
        .PageAsync(20);

    /// <summary>The times of calls that follow each other, in milliseconds and in ascending order.</summary>
    private static async Task<List<double>> TimesAsync(Func<Task> call, TimeSpan duration)
    {
        List<double> times = [];
        for (var all = Stopwatch.StartNew(); all.Elapsed < duration;)
        {
            var start = Stopwatch.GetTimestamp();
            await call();
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        times.Sort();
        return times;
    }

    /// <summary>Warms both calls up, and prints their medians from alternating rounds.</summary>
    private static async Task CompareAsync(string name, Func<Task> call, Func<Task> baseline)
    {
        await TimesAsync(call, 8 * Round);
        await TimesAsync(baseline, 2 * Round);
        List<double> own = [];
        List<double> other = [];
        for (var round = 0; round < 5; round++)
        {
            own.AddRange(await TimesAsync(call, Round));
            other.AddRange(await TimesAsync(baseline, Round));
        }

        Print(name, own.Order().ElementAt(own.Count / 2), other.Order().ElementAt(other.Count / 2));
    }

    private static void Print(string name, double ms, double baseline) =>
        Console.WriteLine(Invariant($"{name,-62} {ms,8:0.00} ms {baseline,8:0.00} ms {ms / baseline,6:0.00}"));

    private async Task MeasureAsync(string type, bool isAtomic)
    {
        var documents = await LoadAsync(type, isAtomic, TicketCount);
        await CompareAsync($"{type}: first page, and that of PostgreSQL", () => FirstPageAsync(documents), FirstPageOfPostgresAsync);

        await TimesAsync(WriteAsync, 5 * Round);
        List<double> alone = [];
        List<double> beside = [];
        for (var round = 0; round < 3; round++)
        {
            alone.AddRange(await TimesAsync(WriteAsync, 2 * Round));
            var scanning = TimesAsync(() => FirstPageAsync(documents), 2 * Round);
            beside.AddRange(await TimesAsync(WriteAsync, 2 * Round));
            await scanning;
        }

        Print($"{type}: p99 of writes beside scans, and without", P99(beside), P99(alone));
        var deleting = Stopwatch.StartNew();
        var count = await documents.DeleteBucketAsync(Bucket);
        Console.WriteLine(Invariant($"{type}: {count} keys deleted in {deleting.Elapsed.TotalSeconds:0.00} s"));

        Task WriteAsync() =>
            documents.IncrementAsync<Ticket>(Bucket, Invariant($"t{Random.Shared.Next(TicketCount)}"), ticket => ticket.Case);

        static double P99(List<double> times) => times.Order().ElementAt(times.Count * 99 / 100);
    }

    private async Task MeasureWordsAsync()
    {
        var documents = await LoadAsync("indexed", isAtomic: false, TicketCount);
        await documents.AddIndexAsync<Ticket>(ticket => ticket.Case);
        await documents.AddIndexAsync<Ticket>(ticket => SearchText.Of(ticket.Subject, ticket.Body));
        var tickets = documents.Query<Ticket>(Bucket).With(new QueryOptions { Timeout = TimeSpan.FromMinutes(1) });
        var byWord = tickets.Where(ticket => SearchText.Of(ticket.Subject, ticket.Body).Matches("fault0042"));
        var byValue = tickets.Where(ticket => ticket.Case == 42);
        await CompareAsync("20 tickets by a word, and by an equal value", () => byWord.PageAsync(20), () => byValue.PageAsync(20));
    }

    private async Task MeasureGrowthAsync()
    {
        // A scan also passes over the keys of other buckets, so the small one is measured before the large one exists.
        var small = await TimesAsync(() => FirstPageAsync(new DocumentType(store, "indexed")), 5 * Round);
        var documents = await LoadAsync("large", isAtomic: false, 10 * TicketCount);
        await TimesAsync(() => FirstPageAsync(documents), 5 * Round);

        var bytesBefore = ResidentBytes();
        var large = await TimesAsync(() => FirstPageAsync(documents), 10 * Round);
        Print("first page among 200,000, and among 20,000", large[large.Count / 2], small[small.Count / 2]);
        Console.WriteLine(Invariant($"resident memory of all nodes: {bytesBefore >> 20} MiB before, {ResidentBytes() >> 20} MiB after"));
    }

    private long ResidentBytes() => cluster.Sum(node =>
    {
        using var process = Process.GetProcessById(node.ProcessId);
        return process.WorkingSet64;
    });

    private async Task<DocumentType> LoadAsync(string type, bool isAtomic, int count)
    {
        if (isAtomic) await store.CreateAtomicTypeAsync(type, "document");
        else await store.CreateTypeAsync(type, "document");

        var documents = new DocumentType(store, type);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 64 };
        await Parallel.ForAsync(0, count, options, async (number, cancel) =>
            await documents.PutAsync(Bucket, Invariant($"t{number}"), TicketOf(number), cancel: cancel));
        return documents;
    }

    private async Task LoadPostgresAsync()
    {
        var texts = from number in Enumerable.Range(0, TicketCount)
                    select JsonSerializer.Serialize(TicketOf(number), JsonSerializerOptions.Web);
        await using var create = postgres.CreateCommand("CREATE TABLE tickets AS SELECT unnest($1)::jsonb AS doc");
        create.Parameters.Add(new NpgsqlParameter { Value = texts.ToArray() });
        await create.ExecuteNonQueryAsync();
        await using var analyze = postgres.CreateCommand("VACUUM ANALYZE tickets");
        await analyze.ExecuteNonQueryAsync();
    }

    private async Task FirstPageOfPostgresAsync()
    {
        await using var query = postgres.CreateCommand(FirstPageSql);
        await using var rows = await query.ExecuteReaderAsync();
        while (await rows.ReadAsync()) JsonSerializer.Deserialize<Ticket>(rows.GetString(0), JsonSerializerOptions.Web);
    }

    private sealed record Ticket(int Case, string Subject, string Body, string Assignee, int Priority, decimal Hours);
}
