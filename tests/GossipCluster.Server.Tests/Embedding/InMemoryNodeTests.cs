using GossipCluster.Client;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Embedding;

public sealed class InMemoryNodeTests : TypedApiContract, IDisposable
{
    private readonly InMemoryNode _node = new();

    protected override IGossipCluster Store => _node.Client;

    [Theory]
    [InlineData(Failure.Refused, false)]
    [InlineData(Failure.Unavailable, false)]
    [InlineData(Failure.NotSent, false)]
    [InlineData(Failure.NoAnswer, true)]
    public async Task A_test_chooses_how_requests_fail(Failure failure, bool isApplied)
    {
        _node.FailsWith = failure;
        var error = await Assert.ThrowsAsync<GossipClusterException>(() => Store.Counters.IncrementAsync("b", "k", cancel: Cancel));
        _node.FailsWith = null;

        Assert.Equal((failure, isApplied), (error.Failure, error.MayHaveBeenApplied));
        Assert.DoesNotContain("http", error.Message, StringComparison.Ordinal);
        Assert.Equal(isApplied, (await Store.Counters.ReadAsync("b", "k", cancel: Cancel)).Exists);
    }

    [Fact]
    public async Task A_batch_of_reads_without_an_answer_has_not_been_applied()
    {
        await Store.CreateAtomicTypeAsync("accounts", "counter", Cancel);
        _node.FailsWith = Failure.NoAnswer;

        var plain = await Assert.ThrowsAsync<GossipClusterException>(
            () => Store.BatchAsync([new(new DataKey("counters", "b", "k"), null)], Cancel));
        var atomic = await Assert.ThrowsAsync<GossipClusterException>(
            () => Store.AtomicBatchAsync("accounts", "b", [new("k")], cancel: Cancel));

        Assert.Equal((false, false), (plain.MayHaveBeenApplied, atomic.MayHaveBeenApplied));
    }

    [Fact]
    public async Task A_quorum_that_is_out_of_reach_from_the_start_is_named_and_applies_nothing()
    {
        var error = await Assert.ThrowsAsync<GossipClusterException>(
            () => Store.Counters.IncrementAsync("b", "k", options: new() { PW = Quorum.All }, cancel: Cancel));

        Assert.Equal(("quorum-not-reached", "PW-value unsatisfied: 1/3", false), (error.Title, error.Sentence, error.MayHaveBeenApplied));
        Assert.False((await Store.Counters.ReadAsync("b", "k", cancel: Cancel)).Exists);
    }

    [Fact]
    public async Task An_atomic_batch_changes_all_its_keys_or_none()
    {
        AtomicItem[] order = [new("stock", Operation.Increment(-1)), new("order", Operation.Increment(1)) { IfAbsent = true }];
        await Store.CreateAtomicTypeAsync("accounts", "counter", Cancel);
        await Store.AtomicBatchAsync("accounts", "shop", order, cancel: Cancel);

        var error =
            await Assert.ThrowsAsync<GossipClusterException>(() => Store.AtomicBatchAsync("accounts", "shop", order, cancel: Cancel));

        Assert.True(error.IsConditionFailed);
        Assert.Equal(-1, (await Store.AtomicBatchAsync("accounts", "shop", [new("stock")], cancel: Cancel))[0].Value.GetInt32());
    }

    [Fact]
    public async Task A_list_keeps_its_order_while_the_clock_stands_still_or_jumps()
    {
        var clock = new FakeTimeProvider();
        using var node = new InMemoryNode(clock);
        string[] elements = [.. "the quick brown fox".Select(letter => letter.ToString())];

        foreach (var element in elements)
        {
            if (element == "w") clock.Advance(TimeSpan.FromDays(1));
            await node.Client.Lists.AppendAsync("b", "k", element, cancel: Cancel);
        }

        Assert.Equal(elements, (await node.Client.Lists.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    public void Dispose() => _node.Dispose();
}
