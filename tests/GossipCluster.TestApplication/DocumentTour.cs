using GossipCluster.Client;

namespace GossipCluster.TestApplication;

/// <summary>Uses documents, in a plain and in an atomic bucket type that nobody else uses.</summary>
internal sealed class DocumentTour(GossipClusterClient store, string name)
{
    private readonly DocumentType _plain = new(store, $"{name}-plain");
    private readonly DocumentType _atomic = new(store, $"{name}-atomic");

    public async Task RunAsync()
    {
        await store.CreateTypeAsync($"{name}-plain", "document");
        await store.CreateAtomicTypeAsync($"{name}-atomic", "document");
        await _plain.AddIndexAsync(DocumentIndex.On<Job>(job => job.Assignee, job => job.Hours));
        await _atomic.AddIndexAsync(DocumentIndex.On<Bill>(bill => bill.Reference).Unique());

        await _atomic.AddIndexAsync(DocumentIndex.On<Room>(room => room.Floor, room => room.Door).Unique());
        await Check.PartAsync("edits", EditsAsync);
        await Check.PartAsync("forms", FormsAsync);
        await Check.PartAsync("queries", QueriesAsync);
        await Check.PartAsync("transactions", TransactionsAsync);
        await Check.PartAsync("watching", WatchingAsync);
    }

    private async Task EditsAsync()
    {
        const string bucket = "edits";
        await _plain.PutAsync(bucket, "job/1", Job.Of("ann"));
        await _plain.EditAsync<Job>(bucket, "job/1", job => job with { Notes = "Zoë", Steps = [new(1, IsDone: true), new(3), new(4)] });
        await _plain.IncrementAsync<Job>(bucket, "job/1", job => job.Hours, 0.1m);
        await _plain.AppendAsync(bucket, "job/1", (Job job) => job.Steps, new Step(5));
        await _plain.UpdateAsync<Job>(bucket, "job/1", change => change
            .Increment(job => job.Hours, 0.2m)
            .Set(job => job.Steps.First(step => step.Id == 3).IsDone, true)
            .MoveToStart(job => job.Steps.First(step => step.Id == 4)));
        var expected = new Job("ann", "Zoë", 0.3m, [new(4), new(1, IsDone: true), new(3, IsDone: true), new(5)]);
        Check.Equal(expected, (await _plain.ReadAsync<Job>(bucket, "job/1")).Value);

        // Such an edit asks for the first primary, which each release does in its own way.
        await _plain.PutAsync(bucket, "job/longer", Job.Of("ann"));
        await _plain.EditAsync<Job>(bucket, "job/longer", job => job with { Steps = [.. job.Steps, new(4)] });
        Check.Equal(4, (await _plain.ReadAsync<Job>(bucket, "job/longer")).Value!.Steps.Count);

        await _plain.EditOrCreateAsync(bucket, "part/valve", new Part(10), part => part with { Stock = part.Stock - 1 });
        await Check.RefusedAsync("guard-failed", () => _plain.UpdateAsync<Part>(bucket, "part/valve", TakeTen));
        Check.Equal(new Part(9), (await _plain.ReadAsync<Part>(bucket, "part/valve")).Value);

        await _plain.IncrementAsync<Part>(bucket, "part/valve", part => part.Stock, -2);
        Check.Equal(new Part(7), (await _plain.ReadAsync<Part>(bucket, "part/valve")).Value);

        // The client adds the computed member, a limit and a receipt.
        await _atomic.PutAsync(bucket, "room/1", new Room(1, 7));
        var once = new WriteOptions { IdempotencyKey = Guid.CreateVersion7() };
        await _atomic.IncrementAsync<Room>(bucket, "room/1", room => room.Floor, options: once);
        Check.Equal(207, (await _atomic.ReadAsync(bucket, "room/1")).Value.GetProperty("label").GetInt32());

        Check.True(await _plain.DeleteAsync(bucket, "part/valve"));
        await Check.RefusedAsync("not-found", () => _plain.IncrementAsync<Part>(bucket, "part/valve", part => part.Stock));
    }

    private async Task FormsAsync()
    {
        const string bucket = "forms";
        var loaded = Job.Of("ann");
        await _plain.PutAsync(bucket, "job/1", loaded);
        await _plain.SaveAsync(bucket, "job/1", loaded, loaded with { Assignee = "bob" });
        await _plain.SaveAsync(bucket, "job/1", loaded, loaded with { Notes = "Urgent." });

        var rival = loaded with { Assignee = "eve" };
        var conflict = await Check.ThrowsAsync<SaveConflictException<Job>>(() => _plain.SaveAsync(bucket, "job/1", loaded, rival));
        Check.Equal(Job.Of("bob") with { Notes = "Urgent." }, conflict.Present);
    }

    private async Task QueriesAsync()
    {
        const string bucket = "queries";
        var everywhere = new WriteOptions { W = Quorum.All };
        await _plain.PutAsync(bucket, "job/1", Job.Of("ann", 1.5m), everywhere);
        await _plain.PutAsync(bucket, "job/2", Job.Of("ann", 4), everywhere);
        await _plain.PutAsync(bucket, "job/3", Job.Of("bob", 3), everywhere);
        await _plain.PutAsync(bucket, "job/4", Job.Of("ann", 2), everywhere);

        var ofAnn = _plain.Query<Job>(bucket).Where(job => job.Assignee == "ann").OrderByDescending(job => job.Hours);
        var first = await ofAnn.PageAsync(size: 2);
        var second = await ofAnn.PageAsync(size: 2, first.Next);
        Check.Sequence(["job/2", "job/4"], first.Results.Select(found => found.Key));
        Check.Sequence([new("job/1", Job.Of("ann", 1.5m))], second.Results);
        Check.Equal(null, second.Next);
        Check.Equal(2, await ofAnn.Where(job => job.Hours >= 2).CountAsync());
        Check.Equal(7.5m, await ofAnn.SumAsync(job => job.Hours));

        var withoutIndex = _plain.Query<Part>(bucket).Where(part => part.Stock > 0).With(new QueryOptions { Index = "/stock" });
        var refused = await Check.ThrowsAsync<GossipClusterException>(() => withoutIndex.CountAsync());
        Check.Equal("no-such-index", refused.Title);
    }

    private async Task TransactionsAsync()
    {
        const string bucket = "transactions";
        await _atomic.Transaction(bucket)
            .Put("part/valve", new Part(12))
            .Create("bill/1", new Bill("A"))
            .AssignNumber<Bill>("bill/1", bill => bill.Number, "bills", out var number)
            .CommitAsync();
        Check.Equal(1, number.Value);

        await _atomic.RunTransactionAsync(bucket, async transaction =>
        {
            var valve = await transaction.ReadAsync<Part>("part/valve");
            transaction.Store("part/valve", new Part(valve!.Stock - 3));
            transaction.Create("bill/2", new Bill("B"));
            transaction.AssignNumber<Bill>("bill/2", bill => bill.Number, "bills");
        });

        Check.True(!await _atomic.Transaction(bucket).Delete("bill/2").Update<Part>("part/valve", TakeTen).TryCommitAsync());
        var duplicate = await Check.RefusedAsync("duplicate-value", () => _atomic.PutAsync(bucket, "bill/3", new Bill("A")));
        Check.True(duplicate.IsDuplicate);
        Check.Equal(new Bill("B", 2), (await _atomic.ReadAsync<Bill>(bucket, "bill/2")).Value);
        Check.Equal(new Part(9), (await _atomic.ReadAsync<Part>(bucket, "part/valve")).Value);

        await _atomic.RunTransactionAsync(bucket, async transaction =>
        {
            var next = await transaction.NextNumberAsync("bills");
            transaction.Create("bill/3", new Bill("C", next));
        });
        Check.Equal(new Bill("C", 3), (await _atomic.ReadAsync<Bill>(bucket, "bill/3")).Value);
    }

    private async Task WatchingAsync()
    {
        const string bucket = "watching";
        await _plain.PutAsync(bucket, "part/pump", new Part(1), new() { W = Quorum.All });
        await using var feed = _plain.WatchAsync<Part>(bucket, key: null, new() { Snapshot = true }).GetAsyncEnumerator();
        Check.Equal(new Part(1), (await NextAsync(feed, WatchEventKind.Changed, "part/pump")).Value);
        var position = (await NextAsync(feed, WatchEventKind.Position, key: "")).Position;
        Check.True(position is { Length: > 0 });

        await _plain.PutAsync(bucket, "part/valve", new Part(2));
        Check.Equal(new Part(2), (await NextAsync(feed, WatchEventKind.Changed, "part/valve")).Value);
        await _plain.DeleteAsync(bucket, "part/pump");
        await NextAsync(feed, WatchEventKind.Deleted, "part/pump");

        await using var resumed = _plain.WatchAsync<Part>(bucket, key: null, new() { After = position }).GetAsyncEnumerator();
        Check.Equal(new Part(2), (await NextAsync(resumed, WatchEventKind.Changed, "part/valve")).Value);
    }

    private static void TakeTen(DocumentChange<Part> change) => change.Increment(part => part.Stock, -10, atLeast: 0);

    /// <summary>Skips other events, because a feed may repeat them.</summary>
    private static async Task<WatchEvent<Part>> NextAsync(IAsyncEnumerator<WatchEvent<Part>> feed, WatchEventKind kind, string key)
    {
        while (await feed.MoveNextAsync())
        {
            Check.Equal(null, feed.Current.Error?.Message);
            if (feed.Current.Kind == kind && feed.Current.Key == key) return feed.Current;
        }

        throw new InvalidOperationException($"The feed has ended before the event {kind} of '{key}'.");
    }

    [KeyPrefix("room/")]
    private sealed record Room(int Floor, int Door)
    {
        public int Label => (100 * Floor) + Door;
    }
}
