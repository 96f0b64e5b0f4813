using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>A calm cluster with the real limits, for scripted tests of devices. The checks of the random runs apply.</summary>
internal sealed class Shop
{
    private readonly Random _random = new(1);
    private readonly OfflinePlan _plan;

    public Shop(OfflineMutant mutant = OfflineMutant.None)
    {
        _plan = new OfflinePlan(mutant);
        Cluster = new Story(change: plan => _plan.WithRulesOfNodes(plan, _random));
        Endpoint = new SimEndpoint(Cluster.World, _random, _plan);
        Headquarters = new Headquarters(Endpoint);
    }

    public Story Cluster { get; }

    public SimEndpoint Endpoint { get; }

    public Headquarters Headquarters { get; }

    /// <summary>The number of sales that the bucket has counted.</summary>
    public int Total => Endpoint.History.Current["totals"].Count;

    public SimDevice NewTill(string name = "till") => new(Headquarters, name, _plan);

    public SimDevice SyncedTill(string name = "till")
    {
        var till = NewTill(name);
        Sync(till);
        return till;
    }

    public Intent NewSale() => new(Verb.AddOrCreate, "totals", Endpoint.NextLabel());

    public void Sell(SimDevice till) => till.Make(NewSale());

    /// <summary>Syncs to the end, and accepts resets.</summary>
    public void Sync(params SimDevice[] tills) => DeviceLink.SyncAll(Cluster.World, [.. tills.Select(LinkOf)]);

    /// <summary>One request and its reply.</summary>
    public void Exchange(SimDevice till, bool uploads = true)
    {
        LinkOf(till).Send(uploads: uploads);
        Cluster.Wait(.2);
    }

    public void LoseReply(SimDevice till)
    {
        Endpoint.Sync(till.NextRequest().Request, Assert.NotNull);
        Cluster.Wait(.2);
    }

    public void Forget(SimDevice till)
    {
        Headquarters.Forget(till.Name);
        Cluster.Wait(.2);
    }

    public void Write(WriteCommand command)
    {
        Assert.IsType<WriteReply.Written>(Endpoint.Await(command));
        Cluster.Wait(.2);
    }

    private DeviceLink LinkOf(SimDevice till) => new(Endpoint, _random, till);
}
