using System.Collections.Concurrent;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>Damages replicas on purpose, so that tests can check whether audits detect it.</summary>
internal sealed class DamageInjection
{
    private readonly ConcurrentDictionary<(ReplicaAddress, Key), Record> _remembered = new();

    /// <summary>
    /// Damages a key, or saves its state so that it can be resurrected later. Returns false if there was nothing to damage.
    /// </summary>
    /// <param name="hosted">The replica; null if there is none.</param>
    /// <param name="key">The key.</param>
    /// <param name="kind">The kind of damage; null to save the state.</param>
    /// <param name="isOnDisk">Whether the damage is also written to disk.</param>
    public bool Inject(HostedReplica? hosted, Key key, DamageKind? kind, bool isOnDisk)
    {
        if (hosted is not { Address: var address }) return false;
        if (kind is null) _remembered[(address, key)] = hosted.Replica.StateOf(key);
        var isDone = kind switch
        {
            null => hosted.Replica.Has(key),
            DamageKind.Resurrect => _remembered.TryGetValue((address, key), out var state) && DamageInjector.Resurrect(hosted.Replica, key, state),
            _ => DamageInjector.Spoil(hosted.Replica, key, kind.Value),
        };
        if (isDone && isOnDisk) WriteAsIs(hosted, key);
        return isDone;
    }

    /// <summary>Writes a key to disk as it is in memory.</summary>
    private static void WriteAsIs(HostedReplica hosted, Key key)
    {
        if (hosted.Protocol.Commit.Defers(() => WriteAsIs(hosted, key))) return;
        DamageInjector.StageAsIs(hosted.Replica, key);
        hosted.Protocol.Commit.PersistSoon();
    }
}
