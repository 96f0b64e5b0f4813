using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Documents;

/// <summary>In a race, the first edit is written after the second has read the document.</summary>
[Slow]
public sealed partial class ConcurrentEditTests : IDisposable
{
    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Documents => _node.Client.Documents.With(JobJson.Default);

    [Theory]
    [InlineData("documents")]
    [InlineData("atomic")]
    public async Task Fifty_sales_take_fifty(string type)
    {
        await _node.Client.CreateAtomicTypeAsync("atomic", "document", Cancel);
        var documents = new DocumentType(_node.Client, type).With(JobJson.Default);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ =>
            documents.EditOrCreateAsync("b", "k", new Job { Stock = 60 }, job => job.Stock--, new() { AttemptsMax = 1 }, Cancel)));

        Assert.Equal(10, (await documents.ReadAsync<Job>("b", "k", cancel: Cancel)).Value!.Stock);
    }

    [Theory]
    [InlineData(EditMode.Merge)]
    [InlineData(EditMode.Available)]
    public async Task Racing_edits_end_as_one_after_the_other(EditMode mode)
    {
        await AssertSerialAsync(mode, job => job.Price = new(16_000, "JPY"), job => job.Price = new(120, "EUR"));
        await AssertSerialAsync(mode, job => job.Tasks[0].Done = true, job => job.Tasks[1].Done = true);
        await AssertSerialAsync(mode, job => job.Shelves.Remove("a"), job => job.Shelves.GetValueOrDefault("a")?.Add(2));
        await AssertSerialAsync(mode, job => job.Tips ??= 1, job => job.Tips ??= 2);
        Action<Job>[] twice =
        [
            job => job.Tasks.RemoveAt(0),
            job => job.Shelves["a"].Add(2),
            job => (job.Extras ??= []).Add(1),
            job => job.Labels.Add("a/~é"),
            job => job.Counts["a"] = job.Counts.GetValueOrDefault("a") + 1,
            job => job.Tasks.Add(new() { Id = job.Tasks.Count + 1 }),
        ];
        foreach (var edit in twice) await AssertSerialAsync(mode, edit, edit);
    }

    [Fact]
    public async Task Without_checks_sums_and_elements_still_merge()
    {
        await AssertSerialAsync(EditMode.LaterWins, job => job.Hours += 1.5m, job => job.Hours += 2);
        await AssertSerialAsync(EditMode.LaterWins, job => job.Tips = 1.5m, job => job.Tips = (job.Tips ?? 0) + 2);
        await AssertSerialAsync(EditMode.LaterWins, job => job.Extras = [1], job => (job.Extras ??= []).Add(2));
        await AssertSerialAsync(EditMode.LaterWins, job => job.Tasks[0].Done = true, job => job.Tasks.Reverse());
        await AssertSerialAsync(EditMode.LaterWins, job => job.Tasks[0].Notes.Add("leak"), job => job.Tasks.RemoveAt(1));
    }

    [Fact]
    public async Task Random_changes_of_lists_with_duplicates_are_stored_as_the_callback_left_them()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var key = $"k{round / 20}";
            var edited = await Documents.EditOrCreateAsync("b", key, new Job(), Change, new() { AttemptsMax = 1 }, Cancel);

            await AssertStoredAsync(edited.Value!, key);
        }

        void Change(Job job)
        {
            Scramble(job.Tasks, () => new() { Id = random.Next(4) });
            Scramble(job.Lines, () => new Line($"é/{random.Next(3)}", random.Next(3)));
            Scramble(job.Rows, () => []);
            foreach (var row in job.Rows) Scramble(row, () => random.Next(3));
            foreach (var task in job.Tasks) Scramble(task.Notes, () => random.Next(4) == 0 ? null : $"\"#{random.Next(3)}");
        }

        void Scramble<T>(List<T> list, Func<T> create)
        {
            while (random.Next(3) > 0)
            {
                var place = random.Next(list.Count + 1);
                var choice = place == list.Count ? 0 : random.Next(4);
                if (choice == 0) list.Insert(place, create());
                else if (choice == 1) list.RemoveAt(place);
                else if (choice == 2) list[place] = create();
                else list.Reverse(0, place + 1);
            }
        }
    }

    [Theory]
    [InlineData(4_000)]
    [InlineData(26_000)]
    public async Task Large_rewrites_stay_within_the_limits_of_an_operation(int count)
    {
        LongTests.Require();
        Action<Job>[] edits =
        [
            job => job.Tasks = [.. Enumerable.Range(1, count).Select(id => new JobTask { Id = id })],
            job => job.Tasks.ForEach(task => task.Done = true),
            job => job.Tasks.Reverse(),
            job => job.Counts = job.Tasks.ToDictionary(task => $"{task.Id}", task => task.Id, StringComparer.Ordinal),
            job => job.Counts = job.Tasks.ToDictionary(task => $"-{task.Id}", task => task.Id, StringComparer.Ordinal),
            job => job.Tasks.Clear(),
        ];
        foreach (var edit in edits)
        {
            var edited = await Documents.EditOrCreateAsync("b", "k", new Job(), edit, cancel: Cancel);

            await AssertStoredAsync(edited.Value!, "k");
        }
    }

    public void Dispose() => _node.Dispose();

    private async Task AssertSerialAsync(EditMode mode, Action<Job> first, Action<Job> second)
    {
        var expected = new Job();
        await Documents.PutAsync("b", "k", expected, cancel: Cancel);
        IGossipCluster racing = new InterruptedStore(_node.Client, () => Documents.EditAsync("b", "k", first, cancel: Cancel));

        await racing.Documents.With(mode).With(JobJson.Default).EditAsync("b", "k", second, cancel: Cancel);

        first(expected);
        second(expected);
        await AssertStoredAsync(expected, "k");
    }

    private async Task AssertStoredAsync(Job job, string key)
    {
        var expected = JsonSerializer.SerializeToElement(job, JobJson.Default.Job);
        var stored = (await Documents.ReadAsync("b", key, cancel: Cancel)).Value;
        Assert.True(JsonElement.DeepEquals(expected, stored), $"Expected {expected}, but the node has {stored}");
    }

    private sealed class Job
    {
        public int Stock { get; set; }

        [Sum]
        public decimal Hours { get; set; }

        [Sum]
        public decimal? Tips { get; set; }
        public List<int>? Extras { get; set; }
        public Dictionary<string, List<int>> Shelves { get; set; } = new(StringComparer.Ordinal) { ["a"] = [1] };
        public Money Price { get; set; } = new(100, "EUR");

        public List<JobTask> Tasks { get; set; } = [new() { Id = 1 }, new() { Id = 2 }];

        public List<Line> Lines { get; set; } = [];

        public List<List<int>> Rows { get; set; } = [];

        public HashSet<string> Labels { get; set; } = [];

        public Dictionary<string, int> Counts { get; set; } = [];
    }

    private sealed class JobTask
    {
        public int Id { get; set; }

        public bool Done { get; set; }

        public List<string?> Notes { get; set; } = [];
    }

    private sealed record Money(decimal Amount, string Currency);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Job))]
    private sealed partial class JobJson : JsonSerializerContext;
}
