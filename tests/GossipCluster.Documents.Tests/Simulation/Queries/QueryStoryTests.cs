using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Queries in situations that random runs seldom reach.</summary>
public sealed class QueryStoryTests
{
    private Scenario _story = new(Mutant.None, nodes: 3, n: 3);

    private SimNode A => _story[0];

    private SimNode B => _story[1];

    private SimNode C => _story[2];

    [Theory]
    [InlineData(QueryMutant.None, "a")]
    [InlineData(QueryMutant.IndexOnlyWinner, "")]
    public void A_version_that_wins_on_no_replica_is_found(QueryMutant mutant, string found)
    {
        Declare(mutant);
        Write(A, "a", Put("{'v':0}"));
        Isolate(A);
        Write(A, "a", Edit("/v", Set("1")));
        _story.Pass(2);
        Write(B, "a", Edit("/v", Set("2")));
        Isolate(C);
        Write(C, "a", Edit("/v", Remove));
        _story.Sync(A, B);
        Isolate(B);

        Assert.Equal(found, Keys(A, Between(1, 1)));
    }

    [Theory]
    [InlineData(QueryMutant.None, "a")]
    [InlineData(QueryMutant.TrustLocalSums, "")]
    public void A_sum_that_no_replica_has_is_found(QueryMutant mutant, string found)
    {
        Declare(mutant);
        IncrementOnBothSides(times: 1);

        Assert.Equal(found, Keys(A, Between(13, 13)));
    }

    [Fact]
    public void Sums_that_cannot_be_compared_are_reported_until_the_replicas_have_synced()
    {
        _story = new Scenario(Mutant.None, nodes: 3, n: 3, logEntriesMax: 2);
        Declare();
        IncrementOnBothSides(times: 5);

        Assert.Equal(QueryFailures.CopiesDiffer, Ask(A, Between(25, 25)));

        _story.Sync(A, B);
        Assert.Equal("a", Keys(A, Between(25, 25)));
    }

    [Theory]
    [InlineData(QueryMutant.None, "c")]
    [InlineData(QueryMutant.ContinueAfterGreatest, "d")]
    public void A_key_behind_the_outdated_entries_of_one_replica_is_found(QueryMutant mutant, string first)
    {
        Declare(mutant);
        PutAll(A, "a", "b", "d");
        Isolate(A);
        PutAll(A, "c");
        Write(B, "a", Operation.Delete.Instance);
        Write(B, "b", Operation.Delete.Instance);
        Isolate(C);

        Assert.Equal(first, Keys(A, Between(1, 1) with { Limit = 1 }));
    }

    [Fact]
    public void Both_sides_of_a_split_answer_even_without_a_primary()
    {
        _story = new Scenario(Mutant.None, nodes: 4, n: 3);
        var fallback = _story[3];
        Declare();
        Isolate(fallback);
        PutAll(A, "a");
        PutAll(fallback, "b");

        Assert.Equal("a", Keys(A, Between(1, 1)));
        Assert.Equal("b (partial)", Keys(fallback, Between(1, 1)));
        Assert.Equal(QueryFailures.TooFewPrimaries(0, 2), Ask(fallback, Between(1, 1) with { NeedsMajority = true }));

        Isolate(C);
        Assert.Equal("a b", Keys(A, Between(1, 1)));
    }

    [Fact]
    public void One_silent_primary_is_left_out_and_two_are_an_error()
    {
        Declare();
        PutAll(A, "a");

        _story.Silence(C);
        Assert.Equal("a", Keys(A, Between(1, 1)));

        _story.Silence(B);
        Assert.Equal(QueryFailures.TimedOut, Ask(A, Between(1, 1)));
    }

    [Fact]
    public void A_strict_query_does_not_count_a_primary_that_has_lost_its_data()
    {
        Declare();
        Isolate(C);
        PutAll(A, "a");
        _story.Crash(A);
        _story.LoseDisk(B);
        _story.Hold<Core.Shards.Replication.PeerMessage>();
        _story.Heal();
        _story.Start(B);

        Assert.Equal(" (partial)", Keys(C, Between(1, 1)));
        Assert.Equal(QueryFailures.TimedOut, Ask(C, Between(1, 1) with { NeedsMajority = true }));
    }

    [Fact]
    public void A_query_waits_for_a_new_index()
    {
        PutAll(A, "a");
        Assert.IsType<QueryReply.Building>(Ask(A, Between(1, 1)));

        _story.World.After(TimeSpan.FromSeconds(1), () => Declare());
        Assert.Equal("a", Keys(A, Between(1, 1)));
    }

    [Fact]
    public void A_new_index_leaves_memory_for_writes_and_counts_as_memory()
    {
        PutAll(A, "a");
        var bytesBefore = A.Shard.Parts.Replicas.Memory.Keys;
        foreach (var node in _story.Nodes) node.Do(shard => shard.SeeMemory(new MemoryUse(71_000, 100_000)));
        Declare();

        Assert.Equal(QueryFailures.NoMemory(A.Name), Ask(A, Between(1, 1)));
        Assert.Equal(1, A.Shard.Count().IndexesUnbuilt);

        foreach (var node in _story.Nodes) node.Do(shard => shard.SeeMemory(MemoryUse.Unlimited));
        Assert.Equal("a", Keys(A, Between(1, 1)));
        Assert.Equal(1, A.Shard.Count().IndexEntries);
        Assert.True(A.Shard.Parts.Replicas.Memory.Keys > bytesBefore);
    }

    [Fact]
    public void An_expired_document_is_not_found_although_it_has_an_entry()
    {
        Declare();
        _story.WriteExpiring(A, KeyOf("a"), Put("{'v':1}"), TimeSpan.FromSeconds(5));
        Assert.Equal("a", Keys(A, Between(1, 1)));

        _story.Pass(10);

        Assert.Equal("", Keys(A, Between(1, 1)));
        Assert.Equal(1, A.Shard.Count().IndexEntries);
    }

    [Fact]
    public void Each_node_sends_one_answer_of_one_page_for_all_partitions()
    {
        _story = new Scenario(nodes: 3, partitions: 16);
        Declare();
        PutAll(A, [.. Enumerable.Range(0, 30).Select(number => $"k{number}")]);
        var answers = _story.Hold<IndexReply>();

        new ClientQuery(_story.World, A, Between(1, 1) with { Limit = 5 }).Advance();
        _story.Pass(.04);

        Assert.Equal([(16, 6), (16, 6)], answers.Contents.Cast<IndexReply>().Select(one => (one.Searched.Count, one.Entries.Count)));
    }

    private static Key KeyOf(string name) => Key.Of("orders", "b", name);

    private static Query Between(int from, int to) => new(KeyOf("-"), new Search("/v", from, to, false).Filter, new ReadQuorum(3, 2, 0));

    private void Declare(QueryMutant mutant = QueryMutant.None)
    {
        _story.World.IndexRules = new SimIndexRules(mutant);
        _story.World.Indexes = [new IndexDefinition("orders", 3, "/v")];
        _story.ShowRing();
    }

    private void IncrementOnBothSides(int times)
    {
        Write(A, "a", Put("{'v':10}"));
        Isolate(A);
        for (var i = 0; i < times; i++)
        {
            Write(A, "a", Edit("/v", Increment(1)));
            Write(B, "a", Edit("/v", Increment(2)));
        }

        Isolate(C);
    }

    /// <summary>Cuts off one node, and connects all others.</summary>
    private void Isolate(SimNode node)
    {
        _story.Heal();
        _story.CutOff(node);
        _story.Settle();
    }

    private void PutAll(SimNode at, params string[] names)
    {
        foreach (var name in names) Write(at, name, Put("{'v':1}"));
    }

    private void Write(SimNode at, string name, Operation operation) =>
        Assert.IsType<WriteReply.Written>(_story.WriteDocument(at, KeyOf(name), operation).Reply);

    private string Keys(SimNode at, Query query)
    {
        var page = Assert.IsType<QueryReply.Page>(Ask(at, query));
        return string.Join(' ', page.Matches.Select(match => match.Key.Name)) + (page.IsPartial ? " (partial)" : "");
    }

    private QueryReply Ask(SimNode at, Query query)
    {
        var client = new ClientQuery(_story.World, at, query);
        client.Advance();
        _story.SettleUntil(() => client.Reply is not null);
        return client.Reply!;
    }
}
