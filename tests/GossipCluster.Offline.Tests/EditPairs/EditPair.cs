using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>Two edits of one document. Each has at most one change for each member.</summary>
/// <param name="Key">The seed and the number of the pair.</param>
/// <param name="Subject">The class.</param>
/// <param name="OfAnn">The changes of the first edit.</param>
/// <param name="OfBob">The changes of the second edit.</param>
/// <param name="Missing">A member that is not stored at first, so that the class reads its default.</param>
internal sealed record EditPair(string Key, Subject Subject, Change[] OfAnn, Change[] OfBob, string? Missing)
{
    public static EditPair[] All { get; } =
        [.. Enumerable.Range(Setting("GOSSIPCLUSTER_FIRST_SEED", 0), Setting("GOSSIPCLUSTER_SEEDS", 1)).SelectMany(Of)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Runs a step for all pairs, and then reports those for which it has thrown.</summary>
    public static async Task ForAllAsync(Func<EditPair, Task> step)
    {
        ConcurrentQueue<string> failures = [];
        await Parallel.ForEachAsync(All, new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = Cancel }, async (pair, _) =>
        {
            if (await Record.ExceptionAsync(() => step(pair)) is { } failed) failures.Enqueue($"{pair}\n  {failed.Message}");
        });
        Assert.True(failures.IsEmpty, $"{failures.Count} of {All.Length} pairs fail:\n{string.Join('\n', failures.Take(100))}");
    }

    public object Ann(object value) => OfAnn.Aggregate(value, (changed, change) => change.Apply(changed, 1));

    public object Bob(object value) => OfBob.Aggregate(value, (changed, change) => change.Apply(changed, 2));

    public Task PutAsync(DocumentType documents, string bucket, WriteOptions? options = null) =>
        documents.PutAsync(bucket, Key, new Oracle(this).Start(), options, Cancel);

    public async Task<JsonObject> ReadAsync(DocumentType documents, string bucket, ReadOptions? options = null) =>
        JsonObject.Create((await documents.ReadAsync(bucket, Key, options, Cancel)).Value)!;

    /// <summary>Ann's whole edit runs between Bob's read and Bob's write.</summary>
    public Task RaceAsync(DocumentType ofAnn, DocumentType ofBob, string bucket)
    {
        var first = new Lazy<Task>(() => Task.Run(() => Subject.EditAsync(ofAnn, bucket, Key, Ann), Cancel));
        return Subject.EditAsync(ofBob, bucket, Key, value =>
        {
            first.Value.Wait(Cancel);
            return Bob(value);
        });
    }

    public override string ToString() =>
        $"{Key}, {Subject.Class.Name} that lacks {Missing ?? "nothing"}\n  Ann: {CodeOf(OfAnn)}\n  Bob: {CodeOf(OfBob)}";

    /// <summary>Every seed has all pairs of changes of one member. It chooses further changes, and the missing members.</summary>
    private static IEnumerable<EditPair> Of(int seed)
    {
        var random = new Random(seed);
        var pairs =
            from subject in Subjects.All
            from ann in subject.Changes
            from bob in subject.Changes
            where ann.Member == bob.Member || random.Next(20) == 0
            let missing = random.Next(5) == 0 ? ann.Member : null
            select new EditPair(string.Empty, subject, WithOthers(ann, subject), WithOthers(bob, subject), missing);
        return pairs.Select((pair, number) => pair with { Key = $"seed-{seed}-pair-{number}" });

        Change[] WithOthers(Change first, Subject subject) =>
        [
            .. random.GetItems(subject.Changes.ToArray(), random.Next(3)).Prepend(first)
                .DistinctBy(change => change.Member, StringComparer.Ordinal),
        ];
    }

    private static string CodeOf(Change[] changes) => string.Join("; ", changes.Select(change => change.Code));

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
