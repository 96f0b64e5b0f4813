using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// Buyers take stock from limits through all nodes and repeat their requests, during splits, crashes, changes of the ring and the loss of one node's data.
/// Nothing may be sold twice. When the faults have ended, the value is exact and all of it can be sold.
/// </summary>
internal sealed class LimitRun : ISeededRun
{
    private const int Steps = 200;

    private readonly Random _random;
    private readonly Simulation _world;
    private readonly Key[] _keys = [Key.Of("limits", "b", "scarce"), Key.Of("limits", "b", "ample")];
    private readonly List<ClientOp> _ops = [];
    private readonly HashSet<ClientOp> _soldOut = [];
    private readonly EndingLimits _ending;

    // The one node that may lose its data: either its disk is lost, or it is removed from the ring.
    private readonly SimNode _victim;
    private readonly bool _isRemoved;

    public LimitRun(int seed, Mutant mutant = Mutant.None, bool trace = false, bool inRegions = false)
    {
        _random = new Random(seed);
        var plan = SimPlan.Of(seed, mutant) with
        {
            Nodes = 5,
            Partitions = 1,
            HasLimits = true,
            IsAutomatic = true,
            IsScheduleFast = true,
            IsEncoded = seed % 4 == 0,
            Expires = false,
            DelayMax = Pick([3, 10, 60]),
            Loss = Pick([0, 0, .1]),
            CrashBetweenEffects = Pick([0, 0, .001]),
            RetryWindow = TimeSpan.FromMilliseconds(Pick([300, 2000])),
            HintBytesMax = 512 << 20,
            PaceMax = 64 << 20,
            EventsMax = 300_000,
            SliceInterval = TimeSpan.FromMilliseconds(.1),

            // The log must hold at least the writes of one round. Otherwise no decrement can be sent with its past.
            Replica = Pick([ReplicaOptions.Default, new ReplicaOptions { LogDeltaBytesMax = 1500, LogEntriesMax = 20 }]) with { SliceBytes = SimPlan.SliceBytesOf(seed) },
        };
        _world = new Simulation(inRegions ? plan.InRegions() : plan, trace);
        _victim = _world.Node(_world.Rings[0].PreferenceList(0).Members[0]);
        _isRemoved = _random.Next(2) == 0;
        _ending = new EndingLimits(_world, _random, PickNode);
    }

    public Simulation World => _world;

    public void Run()
    {
        foreach (var node in _world.Nodes) node.Start();
        _world.Advance(TimeSpan.FromSeconds(1));
        var copies = _world.Plan.Seed % 3 == 0 ? _world.Net.HoldCopies() : null;
        for (var step = 0; step < Steps; step++)
        {
            if (_random.Next(6) == 0) Fault(PickNode());
            else Request();
            if (_random.Next(3) == 0) _ending.Request();
            _world.Advance(_world.Delay(30));
            CheckSoldOut();
            if (step % 10 == 0) CheckNotOversold();
        }

        copies?.Close();
        _world.Quiesce();
        foreach (var key in _keys) SellTheRest(key);
        CheckNotOversold();
        CheckSoldOut();
        _ending.End();
        foreach (var op in _ops) Check.That(!op.IsRefused || op.Write is null, $"op {op.Number} was refused, but applied");
    }

    private void Request()
    {
        if (_ops.Count > 0 && _random.Next(4) == 0 && _ops[^_random.Next(1, Math.Min(_ops.Count, 20) + 1)] is { Id: not null } earlier)
        {
            _ops.Add(_world.Write(PickNode(), earlier.Key, DataType.Limit, earlier.Operation, id: earlier.Id, repeats: earlier.Repeats ?? earlier));
            return;
        }

        var key = Pick(_keys);
        var change = new Operation.ChangeLimit(_random.Next(8) == 0 ? _random.Next(1, 6) : -_random.Next(1, 4), InitialOf(key));
        _ops.Add(_world.Write(PickNode(), key, DataType.Limit, change, id: _random.Next(4) == 0 ? null : _world.NewWriteId()));
    }

    private void Fault(SimNode node)
    {
        switch (_random.Next(14))
        {
            case 0:
                node.Crash("is killed");
                break;
            case 1 or 2:
                Split([node, PickNode()]);
                break;
            case 3:
                _world.Net.Cut(node.Name, PickNode().Name);
                break;
            case 4 when _random.Next(2) == 0:
                ChangeRing(node);
                break;
            case 5:
                _victim.Backup ??= _victim.Disk.Copy();
                _victim.Backup.IsKnownAsOldCopy = true;
                break;
            case 6 when _world.Plan.N > 1 && !_isRemoved && _world.Lost.DiskCount == 0:
                if (_victim.Backup is null) _world.LoseDisk(_victim);
                else _world.Restore(_victim);

                // Replacing a disk takes longer than a message is in transit.
                _world.Advance(TimeSpan.FromMilliseconds(_world.Plan.DelayMax));
                _victim.Start();
                break;
            case 7 or 8:
                foreach (var each in _world.Nodes) each.Run(0, protocol => protocol.Settling.StartRound());
                break;
            case 9:
                foreach (var each in _world.Nodes) each.See(_world.Rings.Count - 1);
                break;
            case > 9:
                _world.Trace("all cuts heal");
                _world.Net.HealAll();
                foreach (var each in _world.Nodes) each.Start();
                break;
        }
    }

    private void Split(SimNode[] side)
    {
        _world.Trace($"cut off: {string.Join(' ', side.Select(node => node.Name))}");
        foreach (var (one, other) in side.SelectMany(one => _world.Nodes.Except(side).Select(other => (one.Name, other.Name))))
        {
            _world.Net.Cut(one, other);
            _world.Net.Cut(other, one);
        }
    }

    private void ChangeRing(SimNode node)
    {
        var ring = _world.Rings[^1];
        var removes = ring.Contains(node.Name) && node == _victim && _isRemoved && _world.Plan.N > 1;
        if (removes && _random.Next(4) != 0) Split([node]);
        _world.AddRing(removes ? ring.Without(node.Name) : ring.Contains(node.Name) ? ring.WithWeight(node.Name, Pick([1, 10_000]))
            : ring.With(_world.MemberOf(node.Name)));

        // A removed node learns it late.
        foreach (var each in _world.Nodes.Where(each => !removes || each != node)) _world.After(_world.Delay(100), () => each.See(_world.Rings.Count - 1));
    }

    private void CheckNotOversold()
    {
        foreach (var key in _keys)
        {
            var (stock, sold) = (InitialOf(key) + Sum(key, sign: 1, MayBeApplied), Sum(key, sign: -1, IsAcknowledged));
            _world.Checks.That(Promise.NotOversold, sold <= stock, $"{key} is oversold: {sold} of {stock}");
        }
    }

    /// <summary>A limit is sold out only if its initial stock, less all that may have been taken so far, is too little.</summary>
    private void CheckSoldOut()
    {
        foreach (var refused in _ops.Where(op => op.Problem == OperationProblem.SoldOut && _soldOut.Add(op)))
        {
            var taken = _ops.Where(op => op.Key == refused.Key).SelectMany(op => op.Attempts)
                .Where(attempt => attempt.MayBeApplied).Sum(attempt => attempt.Op.Operation.Takes);
            var (left, wanted) = (InitialOf(refused.Key) - taken, refused.Operation.Takes);
            _world.Checks.That(Promise.SoldOutIsTrue, left < wanted, $"op {refused.Number} is sold out, but {left} are left");
        }
    }

    private void SellTheRest(Key key)
    {
        Assert.True(Buy(key, 0).IsAcknowledged);
        _world.Converge();
        var rest = ((DataValue.Limit)_world.Nodes.First(node => node.Protocols[0].IsPrimary).ReplicaOf(0).Read(key)!).Remaining;
        var most = InitialOf(key) + Sum(key, sign: 1, MayBeApplied) - Sum(key, sign: -1, IsAcknowledged);
        var added = Sum(key, sign: 1, op => op.Attempts.Exists(attempt => attempt.Write is { HadNoCopy: false }));
        var least = InitialOf(key) + added - Sum(key, sign: -1, MayBeApplied);
        _world.Checks.That(Promise.NotOversold, rest <= most, $"{key} is oversold: {rest} are left, but at most {most} may be");

        // A later account includes a decrement whose receipt is lost. If the client repeats that decrement, it is not refunded.
        var applied = _ops.Where(op => op.Key == key).SelectMany(op => op.Attempts).Where(attempt => attempt.MayBeApplied).ToList();
        var lost = applied.FindAll(attempt => _world.Checks.Excuses(Promise.StockIsKept, MayBeLost(attempt)));
        least -= lost.Sum(attempt => attempt.Op.Operation.Takes);
        _world.Checks.Count(Promise.StockIsKept, applied.Count - lost.Count);
        Check.That(rest >= least, $"{key} has lost stock: {rest} are left, but at least {least} must be");
        Check.That(Buy(key, rest).IsAcknowledged, $"the last {rest} of {key} cannot be sold");
        Check.That(Buy(key, 1).Problem == OperationProblem.SoldOut, $"{key} is oversold at the end");
    }

    /// <summary>Tries until the answer is success or a refusal.</summary>
    private ClientOp Buy(Key key, long amount)
    {
        for (var attempt = 0; ; attempt++)
        {
            var op = _world.Write(PickNode(), key, DataType.Limit, new Operation.ChangeLimit(-amount, InitialOf(key)), timeout: TimeSpan.FromSeconds(5));
            _ops.Add(op);
            _world.AdvanceUntil(() => op.Reply is not null);
            if (op.Outcome is not WriteOutcome.NoCoordinator || attempt == 30) return op;
        }
    }

    /// <summary>The sum of the increments or of the decrements. A write that was sent several times counts once.</summary>
    private long Sum(Key key, int sign, Func<ClientOp, bool> counts) =>
        _ops.Where(op => op.Key == key && counts(op)).DistinctBy(op => op.Repeats ?? op).Sum(op => Math.Max(0, sign * ((Operation.ChangeLimit)op.Operation).By));

    /// <summary>The change of an attempt that ended before it was durable is unknown. It may be any lost write of its node.</summary>
    private bool MayBeLost(WriteAttempt attempt) => attempt.IsCommitted
        ? attempt.Write is { HadNoCopy: true }
        : attempt.MayBeApplied && _world.Oracles[0].WritesOf(attempt.Op.Key)
            .Any(write => write is { HadNoCopy: true, Attempt: null } && write.Writer.Node == attempt.At.Name);

    private static bool IsAcknowledged(ClientOp op) => op.IsAcknowledged;

    private static bool MayBeApplied(ClientOp op) => !op.IsRefused && op.Attempts.Exists(attempt => attempt.IsStaged);

    private int InitialOf(Key key) => key == _keys[0] ? 20 : 70;

    private SimNode PickNode() => _random.Next(4) == 0 ? _victim : Pick(_world.Nodes);

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
