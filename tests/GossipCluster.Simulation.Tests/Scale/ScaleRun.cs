using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>The steps of a day in a large cluster with one counter in each partition. Each step checks, and returns its figure.</summary>
internal sealed class ScaleRun
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly Random _random;
    private readonly Dictionary<Key, CounterLedger> _ledgers = [];

    public ScaleRun(LargePlan plan)
    {
        Cluster = new LargeCluster(plan);
        _random = Cluster.NewRandom();
        var keys = Enumerable.Range(0, 20 * plan.Partitions).Select(LargeClients.KeyOf).DistinctBy(Cluster.AddressOf);
        foreach (var key in keys) _ledgers.Add(key, new CounterLedger(key));
        IncrementAll(Deciding.Never, key => Cluster.PrimariesOf(key)[0]);
        Cluster.Wait(10);
    }

    public LargeCluster Cluster { get; }

    /// <summary>The frames that a node sends in a second.</summary>
    public double Rest(int seconds) => (double)Cluster.Count(() => Cluster.Wait(seconds)).Frames / Cluster.Nodes.Count / seconds;

    /// <summary>The messages of one write through a node that is no primary of its key.</summary>
    public double Write()
    {
        Key[] keys = [.. _ledgers.Keys.Take(50)];
        var traffic = Cluster.Count(() => Increment(keys, Deciding.Never, key => Pick(Cluster.Live.Except(Cluster.PrimariesOf(key)))));
        return (double)traffic.OfRequests / keys.Length;
    }

    /// <summary>The time until all nodes have a new bucket type.</summary>
    public TimeSpan CreateType()
    {
        var author = Pick(Cluster.Live);
        var name = $"{MetadataName.TypePrefix}t{Cluster.Now.Ticks}";
        author.Gossip.Write(author.Gossip.Table.Next(name, author.Name, new byte[] { 1 }));
        return Cluster.WaitUntil(() => Cluster.Live.All(node => node.Gossip.Table.Find(name) is not null), "all have the type", .005);
    }

    /// <summary>How often any node finds a running member unreachable while frames are lost.</summary>
    public int Lose(double share, int seconds)
    {
        var before = Cluster.FalseAlarms;
        Cluster.Loss = share;
        Cluster.Wait(seconds);
        Cluster.Loss = 0;
        Cluster.Wait(5);
        return Cluster.FalseAlarms - before;
    }

    /// <summary>Some nodes fall silent. Returns when all keys with a majority have decided, and when all nodes know.</summary>
    public (TimeSpan Decided, TimeSpan Known) Kill(double share)
    {
        var start = Cluster.Now;
        for (var left = Math.Max(1, (int)(share * Cluster.Nodes.Count)); left > 0; left--) Pick(Cluster.Live).IsAway = true;
        var decided = DecideAll();
        Cluster.WaitUntilKnown();
        var known = Cluster.Now - start;
        ReadAll();
        return (decided, known);
    }

    /// <summary>A node joins. Returns when all keys with a majority have decided.</summary>
    public TimeSpan Join()
    {
        Cluster.BeginJoin();
        var decided = DecideAll();
        Cluster.WaitUntilSettled();
        ReadAll();
        return decided;
    }

    /// <summary>A third of the nodes is cut off, both sides write, and the network heals.</summary>
    public (TimeSpan Decided, TimeSpan Healed) Split()
    {
        Cluster.IsCut = (from, to) => from.Index % 3 == 0 != (to.Index % 3 == 0);
        var decided = DecideAll();
        IncrementAll(Deciding.Never, _ => Pick(Cluster.Live));
        Cluster.Wait(5);
        Cluster.IsCut = null;
        return (decided, Cluster.WaitUntilKnown());
    }

    /// <summary>All nodes return. All primaries must then count each acknowledged increment once, and no other node holds data.</summary>
    public void CheckEnd()
    {
        foreach (var node in Cluster.Nodes) node.IsAway = false;
        Cluster.WaitUntilKnown();
        Cluster.WaitUntilSettled();
        Cluster.WaitUntil(() => _ledgers.Keys.All(key => ValuesOf(key).DistinctBy(CounterLedger.ValueOf).Count() == 1), "all agree", 1);
        foreach (var (key, ledger) in _ledgers) ledger.Verify(ValuesOf(key).First(), "its primaries");
        ReadAll();
        DecideAll();
        Check.That(Cluster.List(Pick(Cluster.Live)).Count == _ledgers.Count, "a listing does not have each key once");

        var results = Cluster.CheckInvariants();
        Check.That(results.Count >= LargeCluster.N * Cluster.Plan.Partitions, $"only {results.Count} replicas were checked");
        Check.That(results.TrueForAll(result => result.ViolationCount == 0), "a replica breaks a rule of the kernel");
    }

    private IEnumerable<DataValue?> ValuesOf(Key key) => Cluster.PrimariesOf(key)
        .Select(node => node.Replicas.First(hosted => hosted.Address == Cluster.AddressOf(key)).Replica.Read(key));

    /// <summary>Reads each key that has a majority of its primaries, through a random node.</summary>
    private void ReadAll()
    {
        var live = Cluster.Live.ToList();
        var keys = _ledgers.Keys.Where(key => Cluster.PrimariesOf(key).Count(primary => !primary.IsAway) > 1).ToList();
        var replies = new Dictionary<Key, ReadReply>();
        foreach (var key in keys) Cluster.BeginRead(live[_random.Next(live.Count)], key, reply => replies.Add(key, reply));
        Cluster.WaitUntil(() => replies.Count == keys.Count, "all reads end");
        foreach (var (key, reply) in replies) _ledgers[key].Verify((reply as ReadReply.Found)?.Value, $"the read {reply}");
    }

    private LargeNode Pick(IEnumerable<LargeNode> nodes)
    {
        var all = nodes.ToList();
        return all[_random.Next(all.Count)];
    }

    /// <summary>Each key decides through a random node that can reach a majority of its primaries, if there is one.</summary>
    private TimeSpan DecideAll()
    {
        var founders = Cluster.Live.Where(node => node.Index < Cluster.Plan.Nodes).ToList();
        var clients = new Dictionary<Key, LargeNode>();
        foreach (var key in _ledgers.Keys)
        {
            var primaries = Cluster.PrimariesOf(key);
            var tried = Enumerable.Range(0, 20).Select(_ => founders[_random.Next(founders.Count)]);
            if (tried.FirstOrDefault(node => primaries.Count(primary => Cluster.CanTalk(node, primary)) > 1) is { } client)
                clients.Add(key, client);
        }

        return Increment(clients.Keys, Deciding.Always, key => clients[key]);
    }

    private void IncrementAll(Deciding deciding, Func<Key, LargeNode> through) => Increment(_ledgers.Keys, deciding, through);

    /// <summary>Increments keys at once, and repeats each until it succeeds. Returns the time of the slowest.</summary>
    private TimeSpan Increment(IReadOnlyCollection<Key> keys, Deciding deciding, Func<Key, LargeNode> through)
    {
        var open = keys.Count;
        foreach (var key in keys) Try(key, through(key));
        return Cluster.WaitUntil(() => open == 0, $"all writes succeed ({deciding})", .01);

        void Try(Key key, LargeNode node) => Cluster.BeginIncrement(node, key, deciding, reply =>
        {
            if (reply is WriteReply.Written written)
            {
                if (deciding == Deciding.Always) _ledgers[key].NoteDecided(written.Value);
                else _ledgers[key].NoteAcknowledged();
                open--;
                return;
            }

            if (reply is not (WriteReply.Unavailable or WriteReply.Refused)) _ledgers[key].NoteUnknown();
            Cluster.After(RetryPause, () => Try(key, node));
        });
    }
}
