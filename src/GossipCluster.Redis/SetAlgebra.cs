using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Unions, intersections and differences of sets and sorted sets. Each key is read whole.</summary>
internal sealed class SetAlgebra(SetAlgebra.Kind kind, ReadOnlyMemory<byte>[] keys, bool hasScores)
{
    private double[]? _weights;
    private Func<double, double, double> _aggregate = AggregateOf("SUM");

    internal enum Kind
    {
        Union,
        Inter,
        Diff,
    }

    public static IEnumerable<PlannedCommand> Commands =>
    [
        .. Enum.GetValues<Kind>().SelectMany(kind => CommandsOf(kind, kind.ToString().ToUpperInvariant())),
        new("SINTERCARD", -3, Read, args => CountShared(args, CountedKeysOf(args), hasScores: false)) { Keys = default },
        new("ZINTERCARD", -3, Read, args => TypesFirst(args, keys => CountShared(args, keys, hasScores: true))) { Keys = default },
    ];

    private static PlannedCommand[] CommandsOf(Kind kind, string name) =>
    [
        new($"S{name}", -2, Read, args => OnSets(kind, args)),
        new($"S{name}STORE", -3, Write, args => Store("S.STORE", args.Next(), OnSets(kind, args))) { Stores = true },
        new($"Z{name}", -3, Read, args => OnSortedSets(kind, args, isStored: false)) { Keys = default },
        new($"Z{name}STORE", -4, Write, args => Store("Z.STORE", args.Next(), OnSortedSets(kind, args, isStored: true)))
        {
            Stores = true,
            Keys = (1, 1, 1),
        },
    ];

    /// <summary>In reverse order, each score comes before its member.</summary>
    public static KeyPlan Store(string command, ReadOnlyMemory<byte> target, KeyPlan read)
    {
        read.Then = result => KeyPlan.Of(KeyStep.Of(command, target, [.. ((Aggregate)result).Items.Reverse().Select(WordOf)]));
        return read;
    }

    private static KeyPlan OnSets(Kind kind, Arguments args) => new SetAlgebra(kind, args.Rest(), hasScores: false).Plan(
        async (members, slicer) => new Aggregate(await slicer.ToList(members.Select(member => Of(member.Name))), ReplyShape.Set));

    /// <summary>Reads the keys of sorted sets, and then the options. Redis reports a wrong type before an error in the options.</summary>
    private static KeyPlan TypesFirst(Arguments args, Func<ReadOnlyMemory<byte>[], KeyPlan> readOptions)
    {
        var keys = SortedKeysOf(args);
        try
        {
            return readOptions(keys);
        }
        catch (RedisCommandException error)
        {
            return new KeyPlan(KeyStep.Each("Z.GET", keys), (_, _) => error.Reply);
        }
    }

    private static KeyPlan OnSortedSets(Kind kind, Arguments args, bool isStored) =>
        TypesFirst(args, keys => OnSortedSets(kind, keys, args, isStored));

    private static KeyPlan OnSortedSets(Kind kind, ReadOnlyMemory<byte>[] keys, Arguments args, bool isStored)
    {
        var algebra = new SetAlgebra(kind, keys, hasScores: true);
        var withScores = isStored;
        while (args.Left > 0)
        {
            if (kind != Kind.Diff && args.Take("WEIGHTS")) algebra._weights = Array.ConvertAll(args.Next(keys.Length), WeightOf);
            else if (kind != Kind.Diff && args.Take("AGGREGATE")) algebra._aggregate = AggregateOf(args.NextWord());
            else if (!isStored && args.Take("WITHSCORES")) withScores = true;
            else throw RedisCommandException.Syntax;
        }

        return algebra.Plan(async (members, slicer) =>
        {
            await slicer.Sort(members, ScoredMember.Order);
            var items = members.SelectMany<ScoredMember, RedisReply>(member =>
                withScores ? [Of(member.Name), new Real(member.Score)] : [Of(member.Name)]);
            return new Aggregate(await slicer.ToList(items), withScores ? ReplyShape.Pairs : ReplyShape.List);
        });
    }

    private static KeyPlan CountShared(Arguments args, ReadOnlyMemory<byte>[] keys, bool hasScores)
    {
        var limit = int.MaxValue;
        while (args.Take("LIMIT")) limit = args.NextLimit("LIMIT");
        args.End();
        return new SetAlgebra(Kind.Inter, keys, hasScores).Plan((members, _) => Of(Math.Min(members.Count, limit)));
    }

    private static ReadOnlyMemory<byte>[] SortedKeysOf(Arguments args) => args.NextInteger() is > 0 and var count
        ? args.Next(count)
        : throw new RedisCommandException($"ERR at least 1 input key is needed for '{args.Name.ToLowerInvariant()}' command");

    private static ReadOnlyMemory<byte>[] CountedKeysOf(Arguments args) => args.NextPositive("numkeys") is var count && count <= args.Left
        ? args.Next(count)
        : throw new RedisCommandException("ERR Number of keys can't be greater than number of args");

    private static double WeightOf(ReadOnlyMemory<byte> word) =>
        FloatArgument.ScoreOf(word.Span) ?? throw new RedisCommandException("ERR weight value is not a float");

    private static Func<double, double, double> AggregateOf(string word) => word switch
    {
        "SUM" => (x, y) => ZeroIfNaN(x + y),
        "MIN" => Math.Min,
        "MAX" => Math.Max,
        _ => throw RedisCommandException.Syntax,
    };

    private static double ZeroIfNaN(double score) => double.IsNaN(score) ? 0 : score;

    private KeyPlan Plan(Func<List<ScoredMember>, Slicer, Sliced<RedisReply>> replyOf) =>
        new(KeyStep.Each(hasScores ? "Z.GET" : "SMEMBERS", keys),
            async (sets, slicer) => await replyOf(await Compute(sets, slicer), slicer));

    private async Sliced<List<ScoredMember>> Compute(RedisReply[] sets, Slicer slicer)
    {
        var found = new Dictionary<ReadOnlyMemory<byte>, Tally>(ElementList.ByContent);
        for (var set = 0; set < sets.Length; set++)
        {
            var items = ((Aggregate)sets[set]).Items;
            for (var i = 0; i < items.Count; i += hasScores ? 2 : 1)
            {
                var score = hasScores ? ZeroIfNaN(((Real)items[i + 1]).Value * (_weights?[set] ?? 1)) : 0;
                ref var tally = ref CollectionsMarshal.GetValueRefOrAddDefault(found, WordOf(items[i]), out var isKnown);
                tally = new Tally(tally.Count + 1, set, isKnown ? _aggregate(tally.Score, score) : score);
                await slicer.Visit(Slicer.LookupBytes);
            }
        }

        return await slicer.ToList(
            found.Select(member => IsInResult(member.Value) ? new ScoredMember(member.Key, member.Value.Score) : null));
    }

    private bool IsInResult(Tally member) => kind switch
    {
        Kind.Inter => member.Count == keys.Length,
        Kind.Diff => member.LastSet == 0,
        _ => true,
    };

    /// <summary>In how many of the sets a member is, and in which one it was found last.</summary>
    private readonly record struct Tally(int Count, int LastSet, double Score);
}
