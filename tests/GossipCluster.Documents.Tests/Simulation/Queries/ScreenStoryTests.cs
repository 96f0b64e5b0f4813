using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Searches in situations that random runs seldom reach.</summary>
public sealed class ScreenStoryTests
{
    private static readonly Key Ticket = Key.Of("tickets", "b", "t");

    private Scenario _story = new(Mutant.None, nodes: 3, n: 3);

    private SimNode A => _story[0];

    private SimNode B => _story[1];

    private SimNode C => _story[2];

    [Theory]
    [InlineData(QueryMutant.None, "(/a,/b)", false, 1)]
    [InlineData(QueryMutant.None, "/a", false, 1)]
    [InlineData(QueryMutant.None, "(/a,/b)", true, 1)]
    [InlineData(QueryMutant.TrustGreatestClock, "(/a,/b)", false, 0)]
    [InlineData(QueryMutant.TrustGreatestClock, "/a", false, 0)]
    [InlineData(QueryMutant.TrustGreatestClock, "(/a,/b)", true, 0)]
    public void A_pair_that_no_replica_has_is_found_filtered_and_counted(QueryMutant mutant, string index, bool counts, int found)
    {
        Declare(mutant);
        ChangeOnBothSides(times: 1);
        var planner = new QueryPlanner(new() { Where = """{"/a":1,"/b":2}""", Index = index, Counts = counts });

        var page = Assert.IsType<QueryReply.Page>(Ask(QueryOf(ScreenKind.Pair) with { Plan = planner.PlansFor(Screen.Indexes)[0] }));

        Assert.Equal(found, page.Total?.Count ?? page.Matches.Count);
    }

    [Fact]
    public void Without_logs_a_pair_waits_for_a_sync_and_a_range_reads_its_candidates()
    {
        _story = new Scenario(Mutant.None, nodes: 3, n: 3, logEntriesMax: 2);
        Declare();
        ChangeOnBothSides(times: 20);

        Assert.Equal(QueryFailures.CopiesDiffer, Ask(QueryOf(ScreenKind.Pair)));
        Assert.Single(Assert.IsType<QueryReply.Page>(Ask(QueryOf(ScreenKind.Range))).Matches);

        _story.Sync(A, B);
        Assert.Single(Assert.IsType<QueryReply.Page>(Ask(QueryOf(ScreenKind.Pair))).Matches);
    }

    [Fact]
    public void A_search_begins_again_if_its_replica_dies_after_the_survey()
    {
        Declare();
        Isolate(A);
        Write(B, Put("{'a':1}"));
        Isolate(C);
        var held = _story.Hold<SearchRequest>();
        var client = Begin(QueryOf(ScreenKind.Pair));
        _story.SettleUntil(() => held.Contents.Any());

        _story.Heal();
        _story.Crash(B);
        _story.Sync(A, C);
        _story.SettleUntil(() => client.Reply is not null);

        Assert.Single(Assert.IsType<QueryReply.Page>(client.Reply).Matches);
    }

    [Fact]
    public void Queries_that_arrive_during_a_survey_share_the_next_one()
    {
        Declare();
        var held = _story.Hold<SurveyRequest>();

        for (var i = 0; i < 10; i++) Begin(QueryOf(ScreenKind.Pair));
        _story.Pass(.07);

        Assert.Equal(2, held.Contents.Cast<SurveyRequest>().DistinctBy(request => request.Call).Count());
    }

    [Fact]
    public void A_proposer_without_memory_for_the_index_leaves_the_search_to_another()
    {
        var query = QueryOf(ScreenKind.Count) with { Bucket = Ticket.ToAtomic() };
        foreach (var node in _story.Nodes) node.Do(shard => shard.SeeMemory(new MemoryUse(71_000, 100_000)));
        Declare();
        Assert.Equal(QueryFailures.ProposerBuilding, Ask(query));

        C.Do(shard => shard.SeeMemory(MemoryUse.Unlimited));

        Assert.IsType<QueryReply.Page>(Ask(query));
    }

    [Fact]
    public void A_large_value_is_fetched_only_once_it_is_on_the_page()
    {
        Declare();
        Write(A, Put($"{{'a':1,'text':'{new string('x', 300_000)}'}}"));

        var client = Begin(QueryOf(ScreenKind.Pair) with { BytesMax = 1000 });
        _story.SettleUntil(() => client.Reply is not null);

        Assert.Equal([Ticket], client.ReadAfterSearch);
        Assert.NotNull(Assert.Single(Assert.IsType<QueryReply.Page>(client.Reply).Matches).Value);
    }

    private static Query QueryOf(ScreenKind kind) => new Screen(kind, 1, 1, IsDescending: false).QueryOf(Ticket, new ReadQuorum(3, 2, 0));

    private void Declare(QueryMutant mutant = QueryMutant.None)
    {
        _story.World.IndexRules = new SimIndexRules(mutant);
        _story.World.Indexes = [.. Screen.Indexes.Names.Select(name => new IndexDefinition(Ticket.Type, 3, name))];
        _story.ShowRing();
    }

    private void ChangeOnBothSides(int times)
    {
        Write(A, Put("{'a':0,'b':0}"));
        Isolate(A);
        for (var left = times - 1; left >= 0; left--)
        {
            Write(A, Edit("/a", Set($"{1 + left}")));
            Write(B, Edit("/b", Set($"{2 + left}")));
        }

        Isolate(C);
    }

    private void Isolate(SimNode node)
    {
        _story.Heal();
        _story.CutOff(node);
        _story.Settle();
    }

    private void Write(SimNode at, Operation operation) =>
        Assert.IsType<WriteReply.Written>(_story.WriteDocument(at, Ticket, operation).Reply);

    private ClientQuery Begin(Query query)
    {
        var client = new ClientQuery(_story.World, A, query);
        client.Advance();
        return client;
    }

    private QueryReply Ask(Query query)
    {
        var client = Begin(query);
        _story.SettleUntil(() => client.Reply is not null);
        return client.Reply!;
    }
}
