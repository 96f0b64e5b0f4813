using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <content>The reads and writes of clients.</content>
internal sealed partial class Simulation
{
    private ulong _lastOp;
    private int _increments;

    // The node that also gets the next write, in the same turn.
    private SimNode? _burstAt;

    private Random Resets => field ??= new Random(~Plan.Seed);

    private void ClientWrites(SimNode node)
    {
        if (_clients is null) WriteAnyType(node);
        else _clients.Write(node);
    }

    private void WriteAnyType(SimNode node)
    {
        var key = PickKey();
        var type = TypeOf(key);
        if (!node.IsAlive) return;
        var element = Pick(["p", "q", "r"]);
        DotSet? observed = null;
        Operation operation;
        if (Chance(Plan.FoldsCounters ? .005 : .06))
        {
            operation = Operation.Delete.Instance;
        }
        else
        {
            var remove = Chance(Plan.FoldsCounters ? .05 : .35);
            if (remove && type is DataType.Set or DataType.Map or DataType.Flag)
            {
                var token = _tokens.Where(t => t.Key == key).Select(t => t.Clock).ToList();
                if (token.Count > 0 && Chance(.8)) observed = Pick(token);
            }

            operation = (type, remove) switch
            {
                (DataType.Counter, _) => NextIncrement(),
                (DataType.GSet, _) => new Operation.AddToGSet(Operation.Utf8(element, $"e{_lastOp}")),
                (DataType.Hll, _) => new Operation.AddToHll(Operation.Utf8($"e{_lastOp}")),
                (DataType.Register, _) => Operation.AssignText($"v{_lastOp}"),
                (DataType.Flag, _) => new Operation.SetFlag(!remove),
                (DataType.Set, false) => Operation.AddToSet(element),
                (DataType.Set, true) => Operation.RemoveFromSet(element),
                (_, false) => MapUpdate(element),
                _ => Operation.RemoveField(DataType.Set, element),
            };
        }

        var removedPath = observed is null ? null : PathOf(type, element, IsTimed(key));
        var resets = CounterHistory.AmountOf(operation) != 0 && Resets.Next(Plan.FoldsCounters ? 20 : 8) == 0;
        if (resets) (operation, observed) = NextReset(key);
        WriteAtRandom(node, key, operation, observed, removedPath);
    }

    /// <summary>Sends a write with any quorum and timeout. It may get an id, and be repeated.</summary>
    public void WriteAtRandom(SimNode node, Key key, Operation operation, DotSet? observed = null, byte[]? removedPath = null)
    {
        var id = Plan.RetryWindow is not null && Chance(.7) ? NewWriteId() : (WriteId?)null;
        var first = Write(node, key, TypeOf(key), operation, observed, removedPath, RandomQuorum(), ClientTimeout(), id: id);
        if (id is not null && Chance(.6)) Repeat(first, Plan.RetryWindow!.Value);
    }

    /// <summary>Random writes can miss the set, and its check would then find nothing to check.</summary>
    private void AddToGrowOnlySetIfEmpty()
    {
        if (Ops.Any(op => op.Operation is Operation.AddToGSet) || Array.Find(_nodes, node => node.IsAlive) is not { } node) return;
        Write(node, KeyOf(DataType.GSet), DataType.GSet, new Operation.AddToGSet(Operation.Utf8("p")));
    }

    private Key PickKey() =>
        Plan.FoldsCounters && Chance(.9) ? KeyOf(Plan.BusyType!.Value)
        : Plan.BusyType is { } busy && Chance(.5) ? Pick([.. _keys.Where(key => TypeOf(key) == busy)])
        : Pick(_keys);

    /// <summary>Each increment is another power of four, so that a sum shows which increments it contains, and how often.</summary>
    private Operation.Increment NextIncrement() => new(Pick([-1, -1, 0, 1, 1, 1]) * (1L << (2 * (_increments++ % 30))));

    /// <summary>Deletes a counter or removes it from its map, usually with the context of an earlier read.</summary>
    private (Operation Operation, DotSet? Observed) NextReset(Key key)
    {
        var operation = TypeOf(key) == DataType.Map ? Operation.RemoveField(DataType.Counter, "n") : (Operation)Operation.Delete.Instance;
        var tokens = _tokens.FindAll(token => token.Key == key);
        if (tokens.Count == 0 || Resets.Next(4) == 0) return (operation, null);
        var token = tokens[Resets.Next(tokens.Count)];
        return (operation.After(token.Seen), token.Clock);
    }

    public WriteId NewWriteId() => new(ClientClock.ToUnixTimeMilliseconds(), Random64() >> 17);

    /// <summary>The client sends a write again, up to four times, to any node, whether it was answered or not.</summary>
    private void Repeat(ClientOp first, TimeSpan window)
    {
        for (var times = _random.Next(1, 5); times > 0; times--)
        {
            // Some of them come too late.
            After(window * _random.NextDouble() * 1.2, () =>
            {
                var node = Pick(_nodes);
                if (!_calm && node.IsAlive) Write(node, first.Key, first.Type, first.Operation, first.Observed, first.RemovedPath, first.Quorum, first.Timeout, id: IdOfRetry(first), repeats: first);
            });
        }
    }

    private WriteId? IdOfRetry(ClientOp first) => Mutant == Mutant.IdsIgnored ? first.Id!.Value with { Number = Random64() >> 17 } : first.Id;

    public ClientOp Write(
        SimNode node, Key key, DataType type, Operation operation, DotSet? observed = null, byte[]? removedPath = null, WriteQuorum? quorum = null, TimeSpan? timeout = null, bool isChosen = false,
        bool returnsValue = false, WriteId? id = null, ClientOp? repeats = null, TimeToLive? timeToLive = null)
    {
        var op = new ClientOp(++_lastOp, PartitionOf(key), type, key, operation, observed)
        {
            RemovedPath = removedPath,
            Quorum = quorum ?? new WriteQuorum(Plan.N, Plan.W, Plan.W, 0, 0),
            Timeout = timeout ?? TimeSpan.FromSeconds(1),
            ReturnsValue = returnsValue,
            Id = id,
            Repeats = repeats,
            TimeToLive = repeats is null ? timeToLive ?? TimeToLiveOf(key) : repeats.TimeToLive,
            SentAt = repeats?.SentAt ?? Now,
        };
        Trace($"client: op {op.Number} {operation.GetType().Name} on {key} at {node.Name} {observed} {id?.Number:x}");
        Ops.Add(op);
        node.Write(op, isChosen);
        return op;
    }

    /// <summary>Usually the plan's quorum; sometimes a weaker one, or one that may be impossible.</summary>
    private WriteQuorum RandomQuorum()
    {
        var w = Chance(.85) ? Plan.W : _random.Next(1, Plan.N + 1);
        return new WriteQuorum(
            Plan.N,
            w,
            Chance(.8) ? w : _random.Next(0, Plan.N + 1),
            Chance(.07) ? _random.Next(1, Plan.N + 1) : 0,
            Chance(.07) ? _random.Next(1, Plan.N + 1) : 0);
    }

    private Operation MapUpdate(string element) => _random.Next(Plan.FoldsCounters ? 1 : 3) switch
    {
        0 => Operation.UpdateField(DataType.Counter, "n", NextIncrement()),
        1 => new Operation.UpdateMap([new FieldUpdate(FieldName.Of(DataType.Set, element), Operation.AddToSet("in"))], []),
        _ => Operation.UpdateField(DataType.Map, "m", Operation.UpdateField(DataType.Register, element, Operation.AssignText("deep"))),
    };

    public static byte[] PathOf(DataType type, string element, bool isTimed = false)
    {
        var path = new ItemPath.Builder();
        path.Start(ItemPath.RootOf(type, isTimed));
        if (type == DataType.Map)
        {
            path.EnterField(FieldName.Of(DataType.Set, element));
        }
        else if (type == DataType.Flag)
        {
            path.Append(ItemPath.Value);
        }
        else
        {
            path.Append(ItemPath.Element);
            path.Append(Encoding.UTF8.GetBytes(element));
        }

        return path.Bytes.ToArray();
    }

    private void ClientReads()
    {
        if (_clients is null) ReadAtRandom(PickKey(), Pick(_nodes));
        else _clients.Read(Pick(_nodes));
    }

    /// <summary>Reads with any quorum and timeout, and sometimes with the context of an earlier read.</summary>
    public void ReadAtRandom(Key key, SimNode node)
    {
        if (!node.IsAlive) return;
        var r = Chance(.8) ? Plan.N - Plan.W + 1 : _random.Next(1, Plan.N + 1);
        var pr = Chance(.1) ? _random.Next(1, Plan.N + 1) : 0;
        var tokens = Chance(.3) ? _tokens.Where(token => token.Key == key).ToList() : [];
        Read(node, key, new ReadQuorum(Plan.N, r, pr), tokens.Count > 0 ? Pick(tokens).Clock : null, ClientTimeout());
    }

    private TimeSpan ClientTimeout() => Chance(.2) ? TimeSpan.FromMilliseconds(100) + Delay(300) : TimeSpan.FromSeconds(1);

    /// <summary>Starts a client's read at a node.</summary>
    public ClientRead Read(SimNode node, Key key, ReadQuorum quorum, DotSet? token = null, TimeSpan? timeout = null, bool awaitsRepair = false)
    {
        var read = new ClientRead(this, node, PartitionOf(key), key, TypeOf(key), quorum, token) { Timeout = timeout ?? TimeSpan.FromSeconds(1), AwaitsRepair = awaitsRepair };
        Trace($"client: read {key} at {node.Name} {token}");
        node.Read(read);
        return read;
    }
}
