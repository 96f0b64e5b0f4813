using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>What runs the requests of a <see cref="Fleet"/>. A new bucket takes the place of a new cluster.</summary>
internal interface IFleetStore
{
    const string Type = "shops";

    Simulation World { get; }

    IEnumerable<Replica> Replicas { get; }

    /// <summary>The answer says whether the operation was decided. If so, it has no result only for an error. It may never come.</summary>
    void Send(Key bucket, OnBucket operation, Action<bool, OperationResult?>? answered = null);

    /// <summary>A replica that has all decisions on the bucket so far; null if there is none at the moment.</summary>
    Replica? FindComplete(Key bucket);

    /// <summary>Makes a replica build its index again.</summary>
    void DropIndex();
}
