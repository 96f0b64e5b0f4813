using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Faults at random times, and in the middle of votes. One node may lose its data: with its disk, or by its removal.</summary>
internal sealed class DecidingFaults
{
    private readonly Simulation _world;
    private readonly Random _random;
    private readonly TimeSpan _skewMax;
    private readonly Action<SimNode>[] _kinds;
    private readonly Action<SimNode> _frequent;
    private readonly double _ambushes;
    private readonly Dictionary<ulong, Func<SimMessage, bool>> _lostOfRound = [];
    private bool _mayLoseData;
    private bool _hasEnded;

    public DecidingFaults(Simulation world, Random random, TimeSpan skewMax)
    {
        (_world, _random, _skewMax, _mayLoseData) = (world, random, skewMax, world.Plan.N > 1);
        _kinds = [Crash, CutOff, CutLink, Suspect, ChangeRing, LoseDisk, Restore, Remove, Settle, SaveSnapshots];
        (_frequent, _ambushes) = (Pick(_kinds[..8]), Pick([.02, .05, .15]));
        world.Net.Hold(IsLost);
        foreach (var node in world.Nodes) SetClock(node);

        // A request is then repeated, and other acceptors are asked, while this node is still storing its vote.
        if (world.Plan.Seed % 5 == 4) PickNode().WriteMillisecondsMax = 150;
    }

    public void Step()
    {
        if (_random.Next(12) == 0) (_random.Next(3) == 0 ? _frequent : Pick(_kinds))(PickNode());
        if (_random.Next(3) == 0) SetClock(PickNode());
        if (_random.Next(400) == 0) RestartBesideAbsentMember();
        if (_random.Next(7) != 0) return;

        _world.Trace("all cuts heal");
        _world.Net.HealAll();
        foreach (var node in _world.Nodes) node.Start();
    }

    public void End()
    {
        _hasEnded = true;
        foreach (var node in _world.Nodes) node.WriteMillisecondsMax = 2;
    }

    /// <summary>Many rounds and plain writes reach only a bare majority. Some reach nobody, and some lose their holder.</summary>
    private bool IsLost(SimMessage message)
    {
        if (!_hasEnded && message.Content is PeerMessage.Copies) return _world.Chance(2 * _ambushes);
        if (_hasEnded || message.Content is not VoteRequest request) return false;
        if (_lostOfRound.TryGetValue(request.Call, out var isLost)) return isLost(message);

        var (deaf, until) = (PickNode().Name, _world.Now + _world.Delay(200));
        var isAmbush = request.Step >= VoteStep.Accept && _world.Chance(_ambushes);
        var isMute = isAmbush && _random.Next(2) == 0;
        var holder = _world.Node(message.From);
        if (isAmbush) Later(2 * _world.Plan.DelayMax, () => Pick<Action<SimNode>>([CutOff, CutOff, Suspect, Crash])(holder));
        if (isAmbush && _random.Next(3) == 0) Later(4 * _world.Plan.DelayMax, () => _frequent(PickNode()));
        return (_lostOfRound[request.Call] = sent => _world.Now < until && (isMute || sent.To == deaf))(message);
    }

    private void Crash(SimNode node)
    {
        node.Crash("is killed");
        if (_random.Next(2) == 0) Later(10, node.Start);
    }

    private void CutOff(SimNode node)
    {
        _world.Trace($"{node.Name} is cut off");
        if (_random.Next(2) == 0) _world.Net.HealAll();
        foreach (var other in _world.Nodes.Where(other => other != node))
        {
            _world.Net.Cut(node.Name, other.Name);
            _world.Net.Cut(other.Name, node.Name);
        }
    }

    private void CutLink(SimNode node)
    {
        if (_world.Plan.Regions > 1 && _random.Next(2) == 0) _world.CutRegion(_world.RegionOf(node.Name));
        else _world.Net.Cut(node.Name, PickNode().Name);
    }

    private void Suspect(SimNode node)
    {
        foreach (var other in _world.Nodes.Where(_ => _random.Next(3) != 0)) other.Suspect(node.Name);
    }

    private void ChangeRing(SimNode member)
    {
        var (ring, node) = (_world.Rings[^1], Pick(_world.Nodes).Name);
        if (_world.Rings.Count > 4) return;
        _world.AddRing((ring.Contains(node) ? ring : ring.With(_world.MemberOf(node))).WithWeight(member.Name, 1).WithWeight(node, 10_000));
        ShowRing();
    }

    /// <summary>The removed node may go on running with the old ring.</summary>
    private void Remove(SimNode node)
    {
        if (!TakeLoss()) return;
        if (_random.Next(4) != 0) CutOff(node);
        _world.AddRing(_world.Rings[^1].Without(node.Name));
        ShowRing();
    }

    private void ShowRing()
    {
        var regions = _world.Plan.Regions;
        if (regions > 1 && _random.Next(2) == 0) _world.Homes[_world.Rings.Count - 1] = $"r{_random.Next(regions)}";
        foreach (var node in _world.Nodes) Later(Pick([10, 200]), () => node.See(_world.Rings.Count - 1));
    }

    private void LoseDisk(SimNode node)
    {
        if (!TakeLoss()) return;
        _world.LoseDisk(node);
        node.Start();
    }

    /// <summary>An old copy is safe only if its node asks the others, so it lacks what lets a node vote without that.</summary>
    private void Restore(SimNode node)
    {
        var hasBackup = node.Backup is not null;
        foreach (var each in _world.Nodes) each.Backup ??= each.Disk.Copy();
        if (!hasBackup || !TakeLoss()) return;

        node.Backup!.Facts.Remove($"voter/{_world.Plan.N}-0");
        node.Backup.IsKnownAsOldCopy = true;
        _world.Restore(node);
        node.Start();
    }

    private void RestartBesideAbsentMember()
    {
        var (absent, restarted) = (PickNode(), PickNode());
        absent.Crash("is killed");
        restarted.Crash("is killed");
        restarted.Start();
        _world.Advance(TimeSpan.FromSeconds(2));
    }

    private void Settle(SimNode node)
    {
        foreach (var each in _world.Nodes) each.Run(0, protocol => protocol.Settling.StartRound());
    }

    private void SetClock(SimNode node) => node.ClockBehind = _random.Next(2) * _skewMax;

    private void SaveSnapshots(SimNode node)
    {
        _world.Trace($"{node.Name} saves snapshots");
        node.SaveSnapshots();
    }

    private bool TakeLoss()
    {
        (var may, _mayLoseData) = (_mayLoseData, false);
        return may;
    }

    private void Later(int millisecondsMax, Action fault) => _world.After(_world.Delay(millisecondsMax), () =>
    {
        if (!_hasEnded) fault();
    });

    private SimNode PickNode() => _world.Node(Pick(_world.Rings[^1].PreferenceList(0).Primaries(Math.Max(3, _world.Plan.N)).ToArray()));

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
