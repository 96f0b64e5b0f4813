using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Shards;
using GossipCluster.Simulation.Tests.Checks;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Clients change several members and elements of documents, and search them, under all faults of the simulation.</summary>
/// <param name="seed">The seed.</param>
/// <param name="mutant">The broken rule.</param>
/// <param name="only">The only kind of queries; null for all.</param>
/// <param name="trace">True to record the run.</param>
/// <param name="isFree">True for scans and computed indexes.</param>
internal sealed class ScreenRun(
    int seed, QueryMutant mutant = QueryMutant.None, ScreenKind? only = null, bool trace = false, bool isFree = false)
    : QueryRun(
        seed, new SimIndexRules(mutant) { HasShortSearches = seed % 3 == 0 }, [.. (isFree ? Screen.IndexesOfScans : Screen.Indexes).Names],
        trace)
{
    private readonly ScreenKind[] _kinds = Array.FindAll(Enum.GetValues<ScreenKind>(), kind => kind >= ScreenKind.Either == isFree);

    private string Text => $"'{Screen.Words[Small]} {Screen.Words[Small].ToUpperInvariant()}'";

    private int Small => Random.Next(3);

    protected override Operation NewDocument()
    {
        var json = $"{{'a':{Small},'b':{Small},'l':[{{'id':0,'v':{Small}}},{{'id':1,'v':{Small}}}]}}";
        if (isFree) json = $"{{'t':{Text},{json[1..]}";
        return Random.Next(4) == 0 ? new EditDocument(Whole(json)) : Put(json);
    }

    protected override Operation NextOperation() => Random.Next(16) switch
    {
        0 => Operation.Delete.Instance,
        1 or 2 => NewDocument(),
        3 => Edit("/b", Remove),
        4 => Edit("/b", Increment(1)),
        5 => Edit("/l", Append($"{{'id':2,'v':{Small}}}")),
        6 => Edit($"/l/~={{'id':{Small}}}", Remove),
        7 or 8 => Edit($"/l/~={{'id':{Small}}}/v", Random.Next(2) == 0 ? Set($"{Small}") : Increment(1)),
        9 or 10 when isFree => Edit(Random.Next(2) == 0 ? "/t" : "/u", Set(Text)),
        < 13 => Edit("/a", Set($"{Small}")),
        _ => Edit("/b", Set($"{Small}")),
    };

    protected override void BeginQuery()
    {
        var screen = new Screen(only ?? Random.GetItems(_kinds, 1)[0], Small, Small, Random.Next(3) == 0);
        var query = QueryOf(screen) with
        {
            Limit = Random.Next(1, 5),
            BytesMax = Random.Next(5) == 0 ? 50 : 1 << 20,
            NeedsMajority = Random.Next(12) == 0,
            Timeout = TimeSpan.FromMilliseconds(Random.Next(3) == 0 ? 300 : 2000),
        };

        // Queries of one node share surveys.
        var node = AnyNode();
        BeginPage(node, screen, query);
        if (Random.Next(3) == 0) World.After(World.Delay(20), () => BeginPage(node, screen, query));
        Queries.CheckIndexes(AnyNode());
    }

    protected override void CheckEnd()
    {
        foreach (var node in World.Nodes) Queries.CheckIndexes(node);
        foreach (var kind in _kinds)
        {
            var screen = new Screen(kind, Small, Small, IsDescending: false);
            var client = BeginPage(AnyNode(), screen, QueryOf(screen) with { NeedsMajority = true, Timeout = TimeSpan.FromSeconds(30) })!;
            World.AdvanceUntil(() => client.Reply is not null);
            Check.That(client.Reply is QueryReply.Page { Next: null }, $"there are no faults, but {screen} ends with {client.Reply}");
        }
    }

    private Query QueryOf(Screen screen) => screen.QueryOf(Keys[0], new ReadQuorum(World.Plan.N, World.Plan.N - World.Plan.W + 1, 0));

    private ClientQuery? BeginPage(SimNode node, Screen screen, Query query)
    {
        if (!node.IsAlive) return null;

        World.Trace($"client: {screen} at {node.Name}");
        var check = new ScreenCheck(World, node, screen, query, Keys);
        var client = new ClientQuery(World, node, query, Answered);
        client.Advance();
        return client;

        void Answered(ClientQuery answered)
        {
            if (answered.Reply is not QueryReply.Page page) return;
            check.Run(answered, page);
            if (page.Next is not { } next) return;

            BeginPage(AnyNode(), screen, QueryCursor.Resume(query, screen.PlansOf(query), next, World.IndexRules)!);
        }
    }

    private SimNode AnyNode() => World.Nodes[Random.Next(World.Nodes.Count)];
}
