using System.Globalization;
using System.Text;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// Clients send Redis commands through all nodes. Acknowledged commands take effect exactly once, refused ones never, and a transaction as a whole.
/// In one run of three, messages are only slow: every read must then show all commands that were acknowledged before it.
/// </summary>
internal sealed class RedisRun : ISeededRun
{
    private const int Steps = 120;

    /// <summary>For each key: how to add the member or the increment with a number, how to read, and how to collect a number.</summary>
    private static readonly (string Name, string Write, string Read, string[] Resets)[] Kinds =
    [
        ("number", "INCRBY #", "GET", ["GETSET 0", "GETDEL", "GET; SET 0", "GET; DEL"]),
        ("hash", "HINCRBY a #; HDEL c; HINCRBY b #", "HMGET a b", ["HMGET a b; HSET a 0 b 0", "HMGET a b; HDEL a b"]),
        ("score", "ZINCRBY # m", "ZSCORE m", ["ZSCORE m; ZADD 0 m", "ZSCORE m; ZPOPMIN", "ZSCORE m; ZREM m"]),
        ("list", "RPUSH #", "LRANGE 0 -1", []),
        ("set", "SADD #", "SMEMBERS", []),
    ];

    private readonly Random _random;
    private readonly Simulation _world;
    private readonly bool _hasFaults;
    private readonly List<(int Kind, int Number, ClientOp Op)> _writes = [];
    private readonly Dictionary<int, ClientOp> _removes = [];
    private readonly List<(int Kind, int[] Before, int[] Removed, ClientOp Op)> _reads = [];
    private readonly CollectedNumber[] _numbers = [new(), new(), new()];
    private readonly List<(CollectedNumber Number, HashSet<ClientOp> Before, ClientOp Op)> _numberReads = [];

    public RedisRun(int seed, Mutant mutant = Mutant.None, bool trace = false, bool inRegions = false)
    {
        (_random, _hasFaults) = (new Random(seed), seed % 3 != 0);
        var plan = SimPlan.Of(seed, mutant) with
        {
            Nodes = 5,
            Partitions = 1,
            IsAutomatic = true,
            IsScheduleFast = true,
            IsEncoded = seed % 2 == 0,
            Expires = false,
            DelayMax = Pick([3, 10, 60]),
            RetryWindow = TimeSpan.FromSeconds(2),
            EventsMax = 300_000,
            SliceInterval = TimeSpan.FromMilliseconds(.1),
        };
        if (inRegions) plan = plan.InRegions();
        var withoutFaults = plan with
        {
            Loss = 0, WriteFailure = 0, HasStallingDisks = false, FillsMemory = false, CrashBetweenEffects = 0, PaceMax = 64 << 20,
            Replica = new() { SliceBytes = SimPlan.SliceBytesOf(seed) }, Replication = new(),
        };
        _world = new Simulation(_hasFaults ? plan : withoutFaults, trace);

        // A disk that does not deliver a row is a fault too.
        foreach (var node in _world.Nodes.Where(_ => !_hasFaults)) node.LoadTime = TimeSpan.FromMilliseconds(2);
    }

    public Simulation World => _world;

    public void Run()
    {
        foreach (var node in _world.Nodes) node.Start();
        _world.Advance(TimeSpan.FromSeconds(2));
        for (var step = 0; step < Steps; step++)
        {
            if (_hasFaults && _random.Next(6) == 0) Fault(Pick(_world.Nodes));
            else Request(step);
            _world.Advance(_world.Delay(30));
        }

        _world.Quiesce();
        foreach (var node in _world.Nodes) Check.That(!node.HasRequests, $"{node.Name} has not answered all requests");
        foreach (var read in _reads.Where(read => IsAnswered(read.Op)))
        {
            bool IsOwed(ClientOp write) => !_hasFaults && RegionOf(write) == RegionOf(read.Op);
            int[] writes = [.. read.Before.Where(number => IsOwed(_writes.Find(write => write.Number == number).Op))];
            CheckRead(read.Kind, writes, [.. read.Removed.Where(number => IsOwed(_removes[number]))], read.Op);
        }

        foreach (var (number, before, read) in _numberReads.Where(read => IsAnswered(read.Op)))
            CheckNumber(number, read, write => before.Contains(write) && !_hasFaults && RegionOf(write) == RegionOf(read));

        for (var kind = 0; kind < Kinds.Length; kind++)
        {
            var last = Send(kind, Kinds[kind].Read, onlyReads: true);
            _world.AdvanceUntil(() => last.Reply is not null);
            Check.That(IsAnswered(last), $"there are no faults, but a read ends with {last.Reply}");
            if (kind < _numbers.Length) CheckNumber(_numbers[kind], last, IsAnswered);
            else CheckRead(kind, Acknowledged(kind), Removed(), last);
        }
    }

    private void Request(int step)
    {
        var kind = _random.Next(Kinds.Length);
        if (kind < _numbers.Length) RequestNumber(kind, _numbers[kind]);
        else if (_random.Next(3) == 0) _reads.Add((kind, Acknowledged(kind), Removed(), Send(kind, Kinds[kind].Read, onlyReads: true)));
        else if (Kinds[kind].Name == "set" && _random.Next(2) == 0 && Acknowledged(kind) is [.., var last] && !_removes.ContainsKey(last)) _removes[last] = Send(kind, $"SREM {last}", onlyReads: false);
        else _writes.Add((kind, step, Send(kind, Kinds[kind].Write.Replace("#", $"{step}", StringComparison.Ordinal), onlyReads: false)));
    }

    private void RequestNumber(int kind, CollectedNumber number)
    {
        var choice = _random.Next(6);
        if (choice > 2 && !number.IsFull)
        {
            number.Add(Send(kind, Kinds[kind].Write.Replace("#", $"{number.NextAmount}", StringComparison.Ordinal), onlyReads: false));
            return;
        }

        var before = _world.Ops.Where(IsAnswered).ToHashSet();
        var read = choice == 0 ? Send(kind, Pick(Kinds[kind].Resets), onlyReads: false) : Send(kind, Kinds[kind].Read, onlyReads: true);
        if (choice == 0) number.Resets.Add(read);
        _numberReads.Add((number, before, read));
    }

    private ClientOp Send(int kind, string commands, bool onlyReads) => _world.Write(
        Pick(_world.Nodes),
        Key.Of("redis", "0", Kinds[kind].Name),
        DataType.Map,
        new RunCommands(
            [.. commands.Split("; ").Select(command => Operation.Utf8(command.Split(' ')))], onlyReads, _world.Plan.N - _world.Plan.W + 1,
            Seed: 1, IsAtomic: commands.Contains(';', StringComparison.Ordinal)),
        timeout: TimeSpan.FromSeconds(2),
        timeToLive: new TimeToLive(TimeToLive.Never));

    private void Fault(SimNode node)
    {
        var ring = _world.Rings[^1];
        switch (_random.Next(8))
        {
            case 0:
                node.Crash("is killed");
                break;
            case 1:
                _world.Net.Cut(node.Name, Pick(_world.Nodes).Name);
                break;
            case 2:
                foreach (var other in _world.Nodes.Where(other => other != node))
                {
                    _world.Net.Cut(node.Name, other.Name);
                    _world.Net.Cut(other.Name, node.Name);
                }

                break;
            case 3:
                _world.AddRing(
                    ring.Contains(node.Name) ? ring.WithWeight(node.Name, Pick([1, 10_000])) : ring.With(_world.MemberOf(node.Name)));
                foreach (var each in _world.Nodes) _world.After(_world.Delay(100), () => each.See(_world.Rings.Count - 1));
                break;
            case > 4:
                _world.Net.HealAll();
                foreach (var each in _world.Nodes) each.Start();
                break;
        }
    }

    /// <summary>Checks that a read shows these writes and removes, and nothing that was refused or done twice.</summary>
    private void CheckRead(int kind, int[] writes, int[] removes, ClientOp read)
    {
        var values = ValuesOf(read).ConvertAll(value => (int)value);
        var text = $"op {read.Number} reads the {Kinds[kind].Name}";
        var possible = _writes.Where(write => write.Kind == kind && MayBeApplied(write.Op)).Select(write => write.Number).ToList();
        var missed = writes.Except(_removes.Keys).Except(values);
        _world.Checks.That(Promise.CommandsCount, !missed.Any(), $"{text} without an acknowledged write");
        Check.That(!values.Intersect(removes).Any(), $"{text} with a removed member");
        Check.That(values.Count == values.Intersect(possible).Count(), $"{text} with a member that was refused or added twice");
    }

    /// <summary>Each increment counts at most once. Of the commands that the read must know, exactly the collected ones are gone.</summary>
    private void CheckNumber(CollectedNumber number, ClientOp read, Func<ClientOp, bool> isOwed)
    {
        var values = ValuesOf(read);
        var (value, text) = (values[0], $"op {read.Number} reads {values[0]:x}");
        Check.That(values.Distinct().Count() == 1, $"{text} with half of a transaction");
        _world.Checks.That(Promise.NoIncrementTwice, (value & ~number.SumOf(MayBeApplied)) == 0, $"{text} with too many increments");

        var owed = number.SumOf(isOwed);
        foreach (var reset in number.Resets.Where(reset => reset != read && MayBeApplied(reset)))
        {
            // The client of a reset without an answer does not know what it took.
            var taken = IsAnswered(reset) ? ValuesOf(reset)[0] : number.SumOf(increment => MayHaveSeen(reset, increment));
            owed &= ~taken;
            if (!isOwed(reset)) continue;
            _world.Checks.That(Promise.ResetsHold, (value & taken) == 0, $"{text} after op {reset.Number} took {taken:x}");
        }

        _world.Checks.That(Promise.CommandsCount, (value & owed) == owed, $"{text} without an acknowledged write of {owed:x}");
    }

    private static bool MayHaveSeen(ClientOp reset, ClientOp increment) =>
        reset.Attempts.Exists(attempt => attempt.IsStaged && (attempt.WasDeferred || increment.SentAt <= attempt.StagedAt));

    private static List<long> ValuesOf(ClientOp read) => [.. NumbersOf(((WriteReply.Written)read.Reply!).Replies![0])];

    /// <summary>The region that has served a command.</summary>
    private int RegionOf(ClientOp op) => op.Attempts[^1].Region;

    private int[] Acknowledged(int kind) => [.. _writes.Where(write => write.Kind == kind && IsAnswered(write.Op)).Select(write => write.Number)];

    /// <summary>In a split, a remove may not find its member. It then replies 0.</summary>
    private int[] Removed() =>
        [.. _removes.Where(remove =>
        _hasFaults || _world.Plan.Regions > 1 ? remove.Value.Reply is WriteReply.Written { Replies: [RedisReply.Whole { Value: 1 }] }
        : IsAnswered(remove.Value)).Select(remove => remove.Key)];

    private static bool IsAnswered(ClientOp op) => op.Reply is WriteReply.Written { Replies: [not RedisReply.Failure, ..] };

    /// <summary>The node sends a command again if no node has taken it.</summary>
    private static bool MayBeApplied(ClientOp op) => op.Reply is not (WriteReply.Unavailable or WriteReply.Refused or WriteReply.Written { Replies: [RedisReply.Failure, ..] });

    private static IEnumerable<long> NumbersOf(RedisReply reply) => reply switch
    {
        RedisReply.Aggregate many => many.Items.SelectMany(NumbersOf),
        RedisReply.Bulk text => [long.Parse(Encoding.ASCII.GetString(text.Bytes.Span), CultureInfo.InvariantCulture)],
        RedisReply.Real score => [(long)score.Value],
        _ => [0],
    };

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];
}
