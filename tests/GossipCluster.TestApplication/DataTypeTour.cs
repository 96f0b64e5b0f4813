using System.Net;
using GossipCluster.Client;

namespace GossipCluster.TestApplication;

/// <summary>Uses the data types other than documents. All keys are in a bucket that nobody else uses.</summary>
internal sealed class DataTypeTour(GossipClusterClient store, string bucket)
{
    private static readonly WriteOptions WithBody = new() { ReturnBody = true };
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public async Task RunAsync()
    {
        await Check.PartAsync("cluster", ClusterAsync);
        await Check.PartAsync("numbers", NumbersAsync);
        await Check.PartAsync("collections", CollectionsAsync);
        await Check.PartAsync("values", ValuesAsync);
        await Check.PartAsync("keys", KeysAsync);
        await Check.PartAsync("decisions", DecisionsAsync);
        await Check.PartAsync("errors", ErrorsAsync);
    }

    private async Task ClusterAsync()
    {
        var members = await store.MembersAsync();
        var contacted = members.Single(member => new Uri(member.Http!) == store.Nodes[0]);
        Check.True(contacted is { Name: ['n', _], Reachable: true, Remote.Length: > 0 });
        Check.True((await store.ReadinessAsync()).IsReady);
    }

    private async Task NumbersAsync()
    {
        var once = WithBody with { IdempotencyKey = Guid.CreateVersion7() };
        Check.Equal(5, (await store.Counters.IncrementAsync(bucket, "hits", 5, once)).Value);
        await store.Counters.IncrementAsync(bucket, "hits", 5, once);
        await store.Counters.IncrementAsync(bucket, "hits", -2);
        Check.Equal(3, (await store.Counters.ReadAsync(bucket, "hits", new() { R = Quorum.All })).Value);

        await store.Hlls.AddAsync(bucket, "visitors", ["ann", "bob", "ann"]);
        Check.Equal(2, (await store.Hlls.ReadAsync(bucket, "visitors")).Value);

        await store.Limits.AddAsync(bucket, "tea", 10);
        Check.True((await store.Limits.TakeAsync(bucket, "tea", 3)).Succeeded);
        Check.True(await store.Limits.TakeAsync(bucket, "tea", 100) is { Succeeded: false, IsSoldOut: true });
        Check.Equal(7, (await store.Limits.ReadAsync(bucket, "tea")).Value);
    }

    private async Task CollectionsAsync()
    {
        await store.Sets.UpdateAsync(bucket, "cart", Operation.Add("milk", "tea"));
        var seen = await store.Sets.ReadAsync(bucket, "cart");
        await store.Sets.AddAsync(bucket, "cart", "tea");
        await store.Sets.UpdateAsync(bucket, "cart", Operation.Remove("milk", "tea"), new() { Context = seen.Context });
        Check.Sequence(["tea"], (await store.Sets.ReadAsync(bucket, "cart")).Value);
        Check.True((await store.Sets.RemoveAsync(bucket, "cart", "jam")).WasAbsent);

        Check.Sequence(["a", "ü"], (await store.GrowOnlySets.AddAsync(bucket, "tags", ["ü", "a"], WithBody)).Value);

        await store.Lists.UpdateAsync(bucket, "log", Operation.List().Append("b", "c", "d"));
        await store.Lists.PrependAsync(bucket, "log", "a");
        await store.Lists.RemoveAsync(bucket, "log", "c");
        Check.Equal(new(["b", "d"], Rank: 1, Total: 3), await store.Lists.ReadPartAsync(bucket, "log", new() { Ranks = ^2.. }));

        await store.SortedSets.UpdateAsync(bucket, "chess", Operation.SortedSet().Add("ann", 1.5).Add("bob", 3).Add("eve", 2));
        await store.SortedSets.RemoveAsync(bucket, "chess", "eve");
        var best = await store.SortedSets.ReadPartAsync(bucket, "chess", new() { MinScore = 1, Descending = true });
        Check.Sequence([new("bob", 3), new("ann", 1.5)], best.Elements);
    }

    private async Task ValuesAsync()
    {
        await store.Registers.AssignAsync(bucket, "step", new Step(7));
        Check.Equal(new Step(7), (await store.Registers.ReadAsync<Step>(bucket, "step")).Value);
        await store.Registers.AssignBytesAsync(bucket, "photo", new byte[] { 0xFF, 0xD8 });
        Check.Sequence<byte>([0xFF, 0xD8], (await store.Registers.ReadBytesAsync(bucket, "photo")).Value);

        Check.True((await store.Flags.SetAsync(bucket, "sale", enabled: true, WithBody)).Value);

        var home = Operation.Map().Register("zip", "01067");
        var fields = Operation.Map().Counter("visits", 2).Flag("paid", true).Set("tags", Operation.Add("new")).Map("home", home);
        await store.Maps.UpdateAsync(bucket, "ann", fields.Register("note", "old"));
        await store.Maps.RemoveFieldAsync(bucket, "ann", "note_register");
        var map = (await store.Maps.ReadAsync(bucket, "ann")).Value!;
        Check.Equal(2, map.Counters["visits"]);
        Check.True(map.Flags["paid"]);
        Check.Sequence(["new"], map.Sets["tags"]);
        Check.Equal("01067", map.Maps["home"].Registers["zip"]);
        Check.Sequence([], map.Registers.Keys);
    }

    private async Task KeysAsync()
    {
        var type = $"{bucket}-sessions";
        await store.CreateTypeAsync(type, "set", timeToLive: Hour);
        var sessions = new SetType(store, type);
        var generated = (await sessions.AddAsync(bucket, key: null, "tea")).Key;
        Check.True((await sessions.ReadAsync(bucket, generated)).TimeToLive is { TotalMinutes: > 30 and <= 61 });
        Check.True(await store.TouchAsync(new(type, bucket, generated), 3 * Hour));
        Check.True((await sessions.ReadAsync(bucket, generated)).TimeToLive > 2 * Hour);

        var odd = new DataKey(type, bucket, "a/b ?ü");
        var results = await store.BatchAsync([new(odd, Operation.Add("jam")), new(odd with { Key = "wrong" }, Operation.Increment())]);
        Check.Sequence([true, false], results.Select(result => result.IsDone));
        Check.True(await store.DeleteAsync(odd with { Key = generated }));
        Check.True(!(await sessions.ReadAsync(bucket, generated)).Exists);
        Check.Sequence([odd.Key], await store.KeysAsync(type, bucket).ToListAsync());
        Check.Sequence([bucket], await store.BucketsAsync(type).ToListAsync());
    }

    private async Task DecisionsAsync()
    {
        Check.True(await store.Registers.CompareAndSetAsync(bucket, "login", expected: null, "ann"));
        Check.True(!await store.Registers.CompareAndSetAsync(bucket, "login", expected: "eve", "bob"));

        var seats = await store.Sets.ReadAsync(bucket, "seats", new() { Decides = true });
        var unchanged = new WriteOptions { IfMatch = seats.ETag };
        await store.Sets.AddAsync(bucket, "seats", "ann", unchanged);
        var late = await Check.RefusedAsync("condition-failed", () => store.Sets.AddAsync(bucket, "seats", "bob", unchanged));
        Check.True(late.IsConditionFailed);

        var lease = await store.Leases.TryAcquireAsync(bucket, "report", "ann", Hour);
        Check.Equal(null, await store.Leases.TryAcquireAsync(bucket, "report", "bob", Hour));
        var renewed = await store.Leases.RenewAsync(lease!, Hour);
        Check.True(await store.Leases.ReleaseAsync(renewed!));
        Check.True((await store.Leases.TryAcquireAsync(bucket, "report", "bob", Hour))?.Fence > lease!.Fence);

        var type = $"{bucket}-accounts";
        await store.CreateAtomicTypeAsync(type, "counter");
        await store.AtomicBatchAsync(type, bucket, [new("ann", Operation.Increment(-5)), new("bob", Operation.Increment(5))]);
        var balances = await store.AtomicBatchAsync(type, bucket, [new("ann"), new("bob")]);
        Check.Sequence([-5, 5], balances.Select(balance => balance.Value.GetInt32()));
    }

    private async Task ErrorsAsync()
    {
        var counters = new CounterType(store, "no-such-type");
        var unknown = await Check.RefusedAsync("unknown-bucket-type", () => counters.IncrementAsync(bucket, "a"));
        Check.True(unknown is { Failure: Failure.Refused, Status: HttpStatusCode.NotFound, MayHaveBeenApplied: false });
        Check.True(unknown.Sentence.Contains("no-such-type", StringComparison.Ordinal));

        await Check.RefusedAsync("bad-context", () => store.Sets.RemoveAsync(bucket, "cart", "tea", new() { Context = "wrong" }));
    }
}
