using System.Globalization;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Tests;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>The kinds of numbers that consist of shares.</summary>
public enum NumberKind
{
    /// <summary>A key of the type counter.</summary>
    Counter,

    /// <summary>A counter that is a field of a map.</summary>
    CounterInMap,

    /// <summary>The score of a member of a sorted set.</summary>
    Score,

    /// <summary>A Redis string that INCRBYFLOAT changes.</summary>
    Float,
}

/// <summary>A random history of one number on three replicas. It checks the value of each replica after every step.</summary>
/// <remarks>
/// Each increment is another power of four. So a value is also a set of increments: in base four, a digit says how often one counts.
/// </remarks>
internal sealed class NumberHistory
{
    // The sum of so many powers of four fits into the digits of a double.
    private const int IncrementsMax = 25;
    private const int StepsMax = 70;
    private const long EachOnce = 0x5555_5555_5555_5555;

    private static readonly Key Key = RedisKey.Key;

    private readonly NumberKind _kind;
    private readonly Random _random;
    private readonly Member[] _members = [new(0), new(1), new(2)];
    private readonly List<Reading> _readings = [];
    private readonly List<string> _steps = [];
    private int _increments;
    private long _removed;
    private long _settledUpTo;
    private int _agreements;
    private long _time;

    public NumberHistory(NumberKind kind, int seed)
    {
        _kind = kind;
        _random = new Random(seed);
        _steps.Add($"{kind}, seed {seed}");
        for (var i = 0; i < StepsMax && _increments < IncrementsMax; i++) TakeStep();
        SyncAll();
    }

    /// <summary>Every delta and id compaction. Before each come the compactions whose names it may use, as in a sync.</summary>
    public List<Record[]> Changes { get; } = [];

    /// <summary>The sum of the increments that no reset saw.</summary>
    public long Expected => Made & ~_removed;

    public IEnumerable<Replica> Replicas => _members.Select(member => member.Replica);

    public bool HasSubtotal { get; private set; }

    public bool HasMergedShare { get; private set; }

    public bool HasResetWithContext { get; private set; }

    private long Made => EachOnce & ((1L << (2 * _increments)) - 1);

    private bool IsCounter => _kind is NumberKind.Counter or NumberKind.CounterInMap;

    private DataType Type => _kind switch
    {
        NumberKind.Counter => DataType.Counter,
        NumberKind.Score => DataType.SortedSet,
        _ => DataType.Map,
    };

    /// <summary>Reads the number, and checks that it is a sum of increments in which none counts twice.</summary>
    public long ValueOf(Replica replica)
    {
        var value = _kind == NumberKind.Float ? NumberOf(replica.RunReads("GET")) : NumberOf(replica.Read(Key));
        Require((value & ~Made) == 0, $"{value:x} is no sum of distinct increments");
        return value;
    }

    /// <summary>Fails with all steps of the history.</summary>
    public void Require(bool isTrue, string problem)
    {
        if (!isTrue) Assert.Fail($"{problem}\n{string.Join('\n', _steps)}");
    }

    private static long NumberOf(string text) => text == "nil" ? 0 : long.Parse(text, CultureInfo.InvariantCulture);

    private static long NumberOf(DataValue? value) => value switch
    {
        DataValue.Counter counter => (long)counter.Sum,
        DataValue.Scores scores => (long)scores.Members.Sum(member => member.Score),
        DataValue.Map map => map.Fields.Sum(field => NumberOf(field.Value)),
        _ => 0,
    };

    private void TakeStep()
    {
        var member = AnyMember();
        Action step = _random.Next(100) switch
        {
            < 20 => () => Increment(member, hasId: IsCounter && _random.Next(2) == 0),
            < 24 when IsCounter => IncrementUntilFoldable,
            < 27 => () => RestartUntilMergeable(member),
            < 31 => () => Restart(member),
            < 35 => () => Empty(member),
            < 43 => () => Reset(member),
            < 53 => () => Read(member),
            < 63 => () => ResetWithContext(member),
            < 73 => () => Agree(member),
            < 77 => SyncAll,
            _ => () => Sync(member, AnyMember()),
        };
        step();
        foreach (var one in _members) Check(one);
    }

    private void Check(Member member)
    {
        var value = ValueOf(member.Replica);
        Require((value & member.Removed) == 0, $"{member} counts {value & member.Removed:x} although it has the reset");
        Require((member.Known & Expected & ~value) == 0, $"{member} has lost {member.Known & Expected & ~value:x}");
        foreach (ref readonly var item in member.Replica.Durable.TreeOf(Key))
        {
            if (!ItemPath.IsOfValue(item.Path) || !ItemPath.IsPlaceOfShares(item.Path)) continue;
            HasSubtotal |= Subtotal.Is(item.Payload);
            HasMergedShare |= Share.Is(item.Payload) && Fold.MergedOf(item.Payload) is not null;
        }
    }

    private Member AnyMember() => _members[_random.Next(_members.Length)];

    private void Increment(Member member, bool hasId)
    {
        if (_increments == IncrementsMax) return;
        var amount = 1L << (2 * _increments);
        _increments++;
        _steps.Add($"{member} adds {amount:x}, with id: {hasId}");
        Operation operation = _kind switch
        {
            NumberKind.Counter => new Operation.Increment(amount),
            NumberKind.CounterInMap => Operation.UpdateField(DataType.Counter, "n", new Operation.Increment(amount)),
            NumberKind.Score => new Operation.UpdateSortedSet([new ScoredMember("m"u8.ToArray(), amount)], []) { IsIncrement = true },
            _ => RedisKey.Parse($"INCRBYFLOAT {amount}"),
        };
        var context = NextContext();
        var id = new WriteId(context.Now.ToUnixTimeMilliseconds(), (ulong)_increments);
        var problem = Write(member, operation, context with { Id = hasId ? id : null });
        Require(problem is null, $"The increment was refused: {problem}");
        member.Known |= amount;
    }

    private void IncrementUntilFoldable()
    {
        for (var i = 0; i < Fold.IncrementsMin; i++) Increment(AnyMember(), hasId: true);
        SyncAll();
        Agree(AnyMember());
    }

    private void RestartUntilMergeable(Member member)
    {
        for (var i = 0; i < Fold.SharesMin; i++)
        {
            Increment(member, hasId: false);
            Restart(member);
        }

        if (_random.Next(2) == 0) SyncAll();
        Agree(member);
    }

    private void Reset(Member member)
    {
        if (!member.HasState) return;
        var value = ValueOf(member.Replica);
        var overwrites = _random.Next(2) == 0;
        var operation = _kind switch
        {
            NumberKind.Score when overwrites => new Operation.UpdateSortedSet([new ScoredMember("m"u8.ToArray(), 0)], []),
            NumberKind.Float => RedisKey.Parse(overwrites ? "GETSET 0" : "DEL"),
            _ => AnyRemove(),
        };
        var problem = Write(member, operation, NextContext());
        _steps.Add($"{member} resets {value:x} by {operation.GetType().Name}: {problem}");
        Require(problem is null || (problem == OperationProblem.NotPresent && value == 0), "The reset was refused");
        member.Removed |= value;
        _removed |= value;
    }

    private void Read(Member member)
    {
        var replica = member.Replica;
        _steps.Add($"{member} gives context {_readings.Count}");
        _readings.Add(new Reading(ValueOf(replica), replica.Clock, SeenShares.Of(replica.Read(Key)), _agreements));
    }

    private void ResetWithContext(Member member)
    {
        if (_readings.Count == 0) return;
        var index = Math.Max(0, _readings.Count - 1 - _random.Next(3));
        var reading = _readings[index];

        // A replica without the data cannot tell that a context is older than a fold.
        if (!member.HasState && reading.Agreements < _agreements) return;
        var context = NextContext() with { Observed = reading.Clock, AcceptsUnseen = true };
        var problem = Write(member, AnyRemove().After(reading.Shares), context);
        _steps.Add($"{member} resets {reading.Value:x} with context {index}: {problem}");
        if (problem == OperationProblem.ContextOutdated) return;
        Require(problem is null, "The reset was refused");
        _removed |= reading.Value;

        // A context can name dots by a compaction that has not arrived. The remove then takes effect when it arrives.
        if (member.Replica.HasAll(reading.Clock)) member.Removed |= reading.Value;
        HasResetWithContext |= reading.Value != 0;
    }

    private Operation AnyRemove() => (_kind, _random.Next(3)) switch
    {
        (NumberKind.CounterInMap, > 0) => Operation.RemoveField(DataType.Counter, "n"),
        (NumberKind.Score, > 0) => new Operation.UpdateSortedSet([], Operation.Utf8("m")),
        _ => Operation.Delete.Instance,
    };

    /// <summary>An id is compacted only when all replicas have the same dots of it.</summary>
    private void Restart(Member member)
    {
        if (!member.HasState) SyncAll();
        if (member.Replica.Clock.LastOf(member.Replica.Self) == 0) return;
        foreach (var other in _members) Sync(other, member);
        _steps.Add($"{member} restarts");
        var known = member.Replica.Compactions.All();
        Changes.Add([.. known, member.Replica.RestartAndCompact()]);
    }

    /// <summary>A replica is emptied only after it has handed off everything. One replica always keeps its state.</summary>
    private void Empty(Member member)
    {
        if (!_members.All(other => other.HasState)) return;
        foreach (var other in _members) Sync(other, member);
        _steps.Add($"{member} is emptied");
        member.Replica.OwnRecords.StageEmptied();
        member.Replica.CommitAll();
        member.Known = 0;
        member.Removed = 0;
        member.HasState = false;
    }

    /// <summary>A round of settling: the replica finds the dots that all have, then receives everything, and may clean up.</summary>
    private void Agree(Member member)
    {
        var replica = member.Replica;
        var clockAtStart = replica.Clock;
        var common = _members.Aggregate(clockAtStart, (all, other) => all.Intersect(replica.Resolve(other.Replica.Clock)));
        foreach (var other in _members) Sync(member, other);
        _agreements++;
        _settledUpTo = NextContext().Now.ToUnixTimeMilliseconds();
        replica.Settled.UpTo = _settledUpTo;
        replica.Settled.Agreed = common;
        replica.Settled.CompleteSince = clockAtStart;
        var cleansUp = _random.Next(2) == 0;
        _steps.Add($"{member} agrees, cleans up: {cleansUp}");
        replica.Cleanup.StageSettled(10, cleansUp, Slicer.Unlimited).GetResult();
        Commit(member);
    }

    private void SyncAll()
    {
        foreach (var other in _members) Sync(_members[0], other);
        foreach (var other in _members) Sync(other, _members[0]);
    }

    private void Sync(Member to, Member from)
    {
        if (to == from) return;
        if (!to.Replica.HasAll(from.Replica.Clock)) _steps.Add($"{to} syncs from {from}");

        // The sender must understand the names in the clock of the receiver.
        TestReplicas.Feed(from.Replica, to.Replica.Compactions.For(from.Replica.Clock));
        TestReplicas.Sync(to.Replica, from.Replica);
        to.Known |= from.Known;
        to.Removed |= from.Removed;
        to.HasState |= from.HasState;
    }

    private WriteContext NextContext()
    {
        _time++;
        var context = RedisKey.ContextOf(_time) with { RefusedUpTo = _settledUpTo };
        return _kind == NumberKind.Float ? context : context with { TimeToLive = null };
    }

    private OperationProblem? Write(Member member, Operation operation, WriteContext context)
    {
        var result = member.Replica.Stage(Type, Key, operation, context);
        Commit(member);
        return result.Error?.Problem;
    }

    private void Commit(Member member)
    {
        foreach (var record in member.Replica.CommitAll().Records) Changes.Add([.. member.Replica.Compactions.All(), record]);
    }

    /// <summary>What a client has read, and how many rounds of settling there were before.</summary>
    private sealed record Reading(long Value, DotSet Clock, SeenShares? Shares, int Agreements);

    private sealed class Member(int index)
    {
        public Replica Replica { get; } = TestReplicas.New(index);

        /// <summary>The increments that have arrived.</summary>
        public long Known { get; set; }

        /// <summary>The increments whose reset has arrived.</summary>
        public long Removed { get; set; }

        /// <summary>False from when the replica is emptied until it has synced.</summary>
        public bool HasState { get; set; } = true;

        public override string ToString() => $"{Replica.Self.Node}";
    }
}
