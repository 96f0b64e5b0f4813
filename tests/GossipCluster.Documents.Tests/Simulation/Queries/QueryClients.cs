using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Declares indexes on the documents of one bucket, queries them page by page through any node, and checks each page.</summary>
/// <param name="world">The cluster.</param>
/// <param name="keys">The documents.</param>
/// <param name="indexes">The names of the indexes.</param>
/// <param name="valueMax">Most integers in the documents are below this.</param>
internal sealed class QueryClients(Simulation world, IReadOnlyList<Key> keys, string[] indexes, int valueMax)
{
    private readonly Random _random = new(world.Plan.Seed + 1);

    /// <summary>Nodes see the indexes when they next start or see a ring, and at the latest after a delay.</summary>
    public void Declare(bool areDropped = false)
    {
        world.Indexes = areDropped ? [] : [.. indexes.Select(name => new IndexDefinition(keys[0].Type, world.Plan.N, name))];
        foreach (var node in world.Nodes) world.After(TimeSpan.FromMilliseconds(_random.Next(100)), () => node.See(node.View));
    }

    public void Begin()
    {
        var from = _random.Next(valueMax);
        var to = _random.Next(3) switch { 0 => from, 1 => from + _random.Next(valueMax), _ => long.MaxValue };
        var search = new Search(indexes[_random.Next(indexes.Length)], from, to, IsDescending: _random.Next(3) == 0);
        var query = QueryOf(search) with { Limit = _random.Next(1, 4), BytesMax = _random.Next(5) == 0 ? 100 : 1 << 20 };
        BeginPage(search, _random.Next(12) switch
        {
            0 => query with { NeedsMajority = true },
            1 => query with { Quorum = query.Quorum with { Pr = query.Quorum.R } },
            2 => query with { Quorum = query.Quorum with { R = query.Quorum.N, InAllRegions = true } },
            _ => query,
        });
        CheckIndexes(AnyNode());
    }

    /// <summary>Without faults, each index must answer with a majority.</summary>
    public void CheckEnd()
    {
        foreach (var node in world.Nodes) CheckIndexes(node);
        foreach (var index in indexes)
        {
            var search = new Search(index, long.MinValue, long.MaxValue, IsDescending: false);
            var client = BeginPage(search, QueryOf(search) with { NeedsMajority = true, Timeout = TimeSpan.FromSeconds(30) })!;
            world.AdvanceUntil(() => client.Reply is not null);
            Check.That(client.Reply is QueryReply.Page { Next: null }, $"there are no faults, but {search} ends with {client.Reply}");
        }
    }

    private Query QueryOf(Search search) => new(keys[0], search.Filter, new ReadQuorum(world.Plan.N, world.Plan.N - world.Plan.W + 1, 0))
    {
        IsDescending = search.IsDescending,
        Timeout = TimeSpan.FromSeconds(2),
    };

    private ClientQuery? BeginPage(Search search, Query query)
    {
        var node = AnyNode();
        if (!node.IsAlive) return null;

        world.Trace($"client: {search} at {node.Name}");
        var check = new PageCheck(world, node, search, query, keys);
        var client = new ClientQuery(world, node, query, Answered);
        client.Advance();
        return client;

        void Answered(ClientQuery answered)
        {
            if (answered.Reply is not QueryReply.Page page) return;
            check.Run(answered, page);
            if (page.Next is { } next && _random.Next(3) > 0) BeginPage(search, QueryCursor.Resume(query, next)!);
        }
    }

    /// <summary>An index that has followed all changes must equal one that is built now.</summary>
    public void CheckIndexes(SimNode node)
    {
        foreach (var durable in node.Protocols.Select(protocol => protocol.Replica.Durable))
        {
            foreach (var index in ReplicaIndexes.Of(durable).Where(index => index.IsBuilt))
            {
                var scanned = new ReplicaIndex(index.Definition, durable.Table, world.IndexRules);
                while (!scanned.IsBuilt) scanned.BuildStep(durable.Keys);
                var isEqual = index.HasSums == scanned.HasSums && EntriesOf(index).SequenceEqual(EntriesOf(scanned))
                    && keys.All(key => index.NeedsRead(key.NameBytes, key) == scanned.NeedsRead(key.NameBytes, key));
                world.Checks.That(Promise.IndexesEqualScans, isEqual, $"{index.Definition} of {node.Name} differs from a scan");
            }
        }
    }

    private static IEnumerable<string> EntriesOf(ReplicaIndex index)
    {
        for (var entry = index.Entries.From([]); entry is not null; entry = index.Entries.From([.. entry, 0]))
            yield return Convert.ToHexString(entry);
    }

    private SimNode AnyNode() => world.Nodes[_random.Next(world.Nodes.Count)];
}
