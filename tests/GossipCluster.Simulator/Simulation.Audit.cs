using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Cold;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    private const int AuditStepsMax = 2_000;
    private const int AuditsMax = 3;

    /// <summary>True once keys were damaged on purpose, so that items no longer match the clock.</summary>
    public bool IsSpoiled { get; private set; }

    /// <summary>Damages a key on one node. Without a kind, saves its state, so that a later call can resurrect it.</summary>
    public void Damage(SimNode node, Key key, DamageKind? kind)
    {
        IsSpoiled = true;
        node.Do(shard => Assert.True(
            node.Damage.Inject(shard.Parts.Replicas.Find(new ReplicaAddress(Plan.N, PartitionOf(key))), key, kind, isOnDisk: false)));
    }

    /// <summary>
    /// At the end of a run, damages one replica of each partition. An audit must find exactly the damaged keys and repair them.
    /// </summary>
    private void CheckAudit()
    {
        // A separate generator, so that other random decisions do not change.
        var random = new Random(Plan.Seed);
        IsSpoiled = true;
        for (var partition = 0; partition < Plan.Partitions; partition++)
        {
            var primaries = _nodes.Where(node => node.Protocols[partition].IsPrimary).ToList();
            if (primaries.Count < 2) continue;
            var odd = primaries[random.Next(primaries.Count)];

            // With two replicas, an audit cannot tell which of two payloads is correct.
            DamageKind[] kinds = primaries.Count > 2 ? [DamageKind.LoseItem, DamageKind.LoseKey, DamageKind.FlipPayload] : [DamageKind.LoseItem, DamageKind.LoseKey];
            var spoiled = odd.Protocols[partition].Replica.Keys.ToList()
                .Count(key => random.Next(2) == 0 && !HasNotes(odd.Protocols[partition].Replica.Durable.Keys[key])
                    && DamageInjector.Spoil(odd.Protocols[partition].Replica, key, kinds[random.Next(kinds.Length)]));

            // If a full transfer to a node ends during the audit, the comparison with that node ends too. The next audit finds the rest.
            var auditor = primaries[random.Next(primaries.Count)];
            var repaired = 0L;
            for (var audits = 1; ; audits++)
            {
                var status = Audit(auditor).Single(status => status.Partition == partition);
                repaired += status.Repaired;
                if (status.With.Length < primaries.Count - 1 && audits < AuditsMax) continue;

                Check.That(status.With.Length == primaries.Count - 1, $"the audit of {partition} must compare all replicas: {status}");
                Checks.That(
                    Promise.AuditsRepair,
                    status.Differences == status.Repaired && repaired == spoiled,
                    $"{spoiled} keys were damaged on {odd.Name}, but {repaired} were repaired: {status}");
                break;
            }

            foreach (var node in primaries) Oracles[partition].CheckState(node.Protocols[partition].Replica, node.Name.Text);

            // A node may just have deleted a note, and that change is still on its way.
            Converge();
            foreach (var node in primaries)
            {
                Check.That(
                    node.Protocols[partition].Replica.RootWithColdKeys() == primaries[0].Protocols[partition].Replica.RootWithColdKeys(),
                    $"{node.Name} has another audit root after the repair");
            }
        }
    }

    private IReadOnlyList<AuditStatus> Audit(SimNode by)
    {
        var audit = by.Ask((shard, request) => shard.Parts.Audits.Request(request, starts: true, waits: true));
        for (var step = 0; !audit.IsAnswered; step++)
        {
            Check.That(step < AuditStepsMax, "the audit does not end");
            Advance(TimeSpan.FromMilliseconds(20));
        }

        return (IReadOnlyList<AuditStatus>)audit.Reply!;
    }
}
