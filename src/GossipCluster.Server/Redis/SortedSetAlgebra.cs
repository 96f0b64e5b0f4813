using GossipCluster.Core.Data.Redis;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Unions, intersections and differences of sorted sets. The node reads each key, and computes the result.</summary>
internal static class SortedSetAlgebra
{
    private const string Union = "ZUNION";
    private const string Intersection = "ZINTER";
    private const string Difference = "ZDIFF";

    private static readonly Comparer<Bulk> ByName = Comparer<Bulk>.Create((x, y) => x.Bytes.Span.SequenceCompareTo(y.Bytes.Span));

    public static IEnumerable<RedisCommand> All => new[] { Union, Intersection, Difference }.SelectMany(name => new RedisCommand[]
    {
        new(name, -3, MultiKeyCommands.NotAtomic) { Plan = args => Read(name, args, isStored: false) },
        new(name + "STORE", -4, MultiKeyCommands.NotAtomic) { Run = (client, args) => StoreAsync(client, name, args), Keys = (1, 1, 1) },
    });

    private static async ValueTask<RedisReply?> StoreAsync(RedisConnection client, string name, Arguments args)
    {
        var (target, pairs) = (args.Next(), (Aggregate)await client.RunAsync(Read(name, args, isStored: true)));
        return await client.RunAsync(CommandPlan.Of(new KeyCall("Z.STORE", target, [.. pairs.Items.Reverse().Select(KeyCall.WordOf)])));
    }

    private static CommandPlan Read(string name, Arguments args, bool isStored)
    {
        var (keys, weights, aggregate, withScores) = (args.NextKeys(), default(double[]), AggregateOf("SUM"), isStored);
        while (args.Left > 0)
        {
            if (name != Difference && args.Take("WEIGHTS")) weights = Array.ConvertAll(args.Next(keys.Length), WeightOf);
            else if (name != Difference && args.Take("AGGREGATE")) aggregate = AggregateOf(args.NextWord());
            else if (!isStored && args.Take("WITHSCORES")) withScores = true;
            else throw RedisCommandException.Syntax;
        }

        return CommandPlan.Of<Aggregate>(MultiKeyCommands.Each("Z.GET", keys), sets =>
        {
            var members = sets
                .SelectMany((set, i) => set.Items.Chunk(2).Select(pair => (Set: i, Name: (Bulk)pair[0], Score: Weigh(pair[1], i))))
                .GroupBy(member => member.Name, MultiKeyCommands.ByContent)
                .Where(found => name == Union || (name == Intersection ? found.Count() == keys.Length : found.Last().Set == 0))
                .Select(found => (Name: found.Key, Score: found.Select(member => member.Score).Aggregate(aggregate)))
                .OrderBy(member => member.Score).ThenBy(member => member.Name, ByName);
            return withScores
                ? Many(members.SelectMany(member => new RedisReply[] { member.Name, new Real(member.Score) }), ReplyShape.Pairs)
                : Many(members.Select(member => member.Name));
        });

        double Weigh(RedisReply score, int set) => ZeroIfNaN(((Real)score).Value * (weights?[set] ?? 1));
    }

    private static double WeightOf(ReadOnlyMemory<byte> word) =>
        RedisText.RealOf(word.Span) ?? throw new RedisCommandException("ERR weight value is not a float");

    private static Func<double, double, double> AggregateOf(string word) => word switch
    {
        "SUM" => (x, y) => ZeroIfNaN(x + y),
        "MIN" => Math.Min,
        "MAX" => Math.Max,
        _ => throw RedisCommandException.Syntax,
    };

    private static double ZeroIfNaN(double score) => double.IsNaN(score) ? 0 : score;
}
