using System.Diagnostics;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Simulation.Tests;

/// <summary>What the simulator must know about the module of a test project. That project sets it when it is loaded.</summary>
internal abstract class SimFeature
{
    public static SimFeature Current { get; set; } = null!;

    /// <summary>The rules that the module follows on the nodes of a world, where a mutant may break them.</summary>
    public abstract IEnumerable<object> RulesFor(Simulation world);

    /// <summary>Shows a value of a data type that the module has brought.</summary>
    public virtual string Render(DataValue value) => throw new UnreachableException($"No text for {value.Type}.");

    /// <summary>Ends a run with regions that has the clients of the simulator itself.</summary>
    public virtual void CheckLocalRequests(Simulation world) => throw new UnreachableException("These runs have their own clients.");
}

/// <summary>A reader of a feed that gets its notices itself, and not through the watcher of the world.</summary>
internal interface IOwnFeedReader : IFeedReader
{
    void Receive(in FeedNotice notice);
}
