using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    private int _restores;
    private int _ringChanges;

    public void Nemesis()
    {
        var node = Pick(_nodes);
        var x = _random.NextDouble();
        if (Chance(.5))
        {
            x = Plan.Lean switch
            {
                Lean.Crashes => Pick([.1, .2, .4]),
                Lean.Rings => Pick([.72, .78, .78]),
                Lean.OldDisks => Pick([.62, .64, .4, .68]),
                Lean.Transfers => Pick([.86, .2, .4]),
                _ => x,
            };
        }

        switch (x)
        {
            case < .01:
                Trace("the power fails");
                foreach (var every in _nodes) every.Crash("loses power");
                foreach (var every in _nodes) every.Start();
                break;
            case < .22:
                if (_nodes.Count(other => other.IsAlive) > 2) node.Crash("is killed");
                break;
            case < .30:
                if (_nodes.Count(other => other.IsAlive) > 2) node.StopCleanly();
                break;
            case < .60:
                node.Start();
                break;
            case < .63:
                node.Backup = node.Disk.Copy();
                break;
            case < .66:
                if (Plan.Lean == Lean.OldDisks && Chance(.3)) LiveTwice(node);
                else PutBackupBack(node);
                break;
            case < .70:
                if (Plan.Lean == Lean.OldDisks)
                {
                    node.Backup = node.Disk.Copy();
                }
                else if (Lost.DiskCount == 0)
                {
                    SendRepairs(node);
                    LoseDisk(node);
                    if (Chance(.5)) node.Start();
                }

                break;
            case < .76:
                ChangeRing();
                break;
            case < .84:
                if (node.View < Rings.Count - 1) ShowRing(node, _random.Next(node.View, Rings.Count));
                break;
            case < .88:
                if (node.IsAlive) node.SaveSnapshots();
                break;
            case < .90 when Plan.Regions > 1:
                CutRegion(RegionOf(node.Name));
                break;
            case < .96:
                Cut(Pick(_nodes), Pick(_nodes), bothWays: Chance(.6));
                break;
            case < .975:
                Pick(_nodes).Suspect(node.Name);
                break;
            default:
                Trace("all cuts heal");
                Net.HealAll();
                break;
        }
    }

    public void Cut(SimNode from, SimNode to, bool bothWays)
    {
        Trace($"cut {from.Name} -> {to.Name}");
        Net.Cut(from.Name, to.Name);
        if (bothWays) Net.Cut(to.Name, from.Name);
        Interrupt(from, to.Name);
        Interrupt(to, from.Name);
    }

    private void PutBackupBack(SimNode node)
    {
        if (node.Backup is null || _restores >= (Plan.Lean == Lean.OldDisks ? 5 : 1)) return;
        _restores++;
        SendRepairs(node);
        Restore(node);
        if (Chance(.5)) node.Start();
    }

    /// <summary>
    /// A node makes changes that no other node receives, and then continues from an earlier copy of its disk. The changes may still be in
    /// transit.
    /// </summary>
    private void LiveTwice(SimNode node)
    {
        Net.HealAll();
        foreach (var each in _nodes) each.Start();
        if (Chance(.7)) node.StopCleanly();
        node.Backup = node.Disk.Copy();
        node.Start();
        foreach (var other in _nodes.Where(_ => Chance(.9))) Cut(node, other, bothWays: false);
        ClientWrites(node);
        ClientWrites(node);
        Advance(Delay(10));
        Net.HealAll();
        PutBackupBack(node);
        node.Start();
        ClientWrites(node);
    }

    /// <summary>Sends repairs for what the node has now. They may arrive after it has lost that data.</summary>
    private void SendRepairs(SimNode node)
    {
        if (!node.IsAlive || Chance(.5)) return;
        foreach (var key in _keys)
        {
            if (Pick(_nodes) is { IsAlive: true } other && other != node) Repair(key, behind: node, by: other);
        }
    }

    public void LoseDisk(SimNode node)
    {
        node.Crash("loses its disk");
        Trace($"{node.Name} has an empty disk");
        Lost.ReplaceDisk(node, new SimDisk(Plan.Partitions));
    }

    /// <summary>Restores an older copy of the disk.</summary>
    public void Restore(SimNode node)
    {
        node.Crash("gets an older disk back");
        Trace($"{node.Name} has an older disk");
        Lost.ReplaceDisk(node, node.Backup!.Copy());
    }

    private bool IsIn(Write write, Core.Data.Replicas.Replica replica, int partition) => write.IsIn(replica.Clock, Oracles[partition]);

    /// <summary>Removes all members of a region, unless it is the only one. If it has none, all of its nodes join.</summary>
    private Ring WithRegionToggled(Ring ring, int region)
    {
        var others = ring.Members.Where(member => RegionOf(member.Name) != region).ToList();
        var joining = _nodes.Where(node => RegionOf(node.Name) == region).Select(node => MemberOf(node.Name));
        return Ring.Of(others.Count == ring.Members.Length || others.Count == 0 ? others.Concat(joining) : others, ring.PartitionCount);
    }

    /// <summary>Cuts a region off from all others.</summary>
    public void CutRegion(int region)
    {
        foreach (var inside in _nodes.Where(node => RegionOf(node.Name) == region))
        {
            foreach (var outside in _nodes.Where(node => RegionOf(node.Name) != region)) Cut(inside, outside, bothWays: true);
        }
    }

    /// <summary>A node joins, leaves, is replaced or changes its weight.</summary>
    private void ChangeRing()
    {
        if (_ringChanges >= (Plan.Lean == Lean.Rings ? 5 : 2)) return;
        _ringChanges++;
        var ring = Rings[^1];
        var outside = _nodes.Where(node => !ring.Contains(node.Name)).Select(node => node.Name).ToList();
        var member = Pick(ring.Members).Name;
        if (Plan.Regions > 1 && Chance(.4))
        {
            AddRing(WithRegionToggled(ring, _random.Next(Plan.Regions)));
            return;
        }

        var next = _random.Next(4) switch
        {
            0 when outside.Count > 0 => ring.With(MemberOf(Pick(outside))),
            1 when ring.Members.Length > 2 => ring.Without(member),
            2 when outside.Count > 0 => ring.Without(member).With(MemberOf(Pick(outside))),
            _ => ring.WithWeight(member, Pick([1, 100, 10_000])),
        };
        AddRing(next);
    }

    public void AddRing(Ring next)
    {
        Rings.Add(Ring.Of(next.Members, next.PartitionCount, Rings[^1].Version + 1));
        Trace($"ring {Rings[^1].Version}: {string.Join(' ', next.Members.Select(m => m.Name))}");
    }
}
