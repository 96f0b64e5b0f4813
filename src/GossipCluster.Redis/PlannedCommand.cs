using GossipCluster.Core.Data.Types;
using GossipCluster.Redis.Bitmaps;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>A command on several keys that every database has. It is made of commands on each key.</summary>
/// <param name="Name">In capitals.</param>
/// <param name="Arity">See <see cref="KeyCommand.Arity"/>.</param>
/// <param name="Use">The most that it does with a key.</param>
/// <param name="Plan">Reads the arguments.</param>
public sealed record PlannedCommand(string Name, int Arity, KeyUse Use, Func<Arguments, KeyPlan> Plan)
{
    private const string NotAtomic = "Atomic across keys only in an atomic database.";
    private const string TwoHashes =
        "If you combine a HyperLogLog that was imported from Redis with one that was not, an element that is in both counts twice.";

    /// <summary>All such commands.</summary>
    public static IReadOnlyList<PlannedCommand> All { get; } =
    [
        new("DEL", -2, Edit, args => KeyPlan.Count("DEL", args.Rest())),
        new("UNLINK", -2, Edit, args => KeyPlan.Count("DEL", args.Rest())),
        new("EXISTS", -2, Read, args => KeyPlan.Count("EXISTS", args.Rest())),
        new("TOUCH", -2, Read, args => KeyPlan.Count("EXISTS", args.Rest())),
        BitOperation.Command,
        LcsCommand.Command,
        new("MGET", -2, Read, GetAll),
        new("MSET", -3, Write, SetAll) { Keys = (1, -1, 2) },
        .. Geo.GeoCommands.Planned,
        .. SetAlgebra.Commands,
        new("PFCOUNT", -2, Read, Estimate)
        {
            Difference = $"The estimate is as precise as in Redis, but can be a different number. {TwoHashes}",
        },
        new("PFMERGE", -2, Write, Merge) { Stores = true, Difference = $"{NotAtomic} {TwoHashes}" },
    ];

    /// <summary>How it differs from Redis, for the reference.</summary>
    public string Difference { get; init; } = NotAtomic;

    /// <summary>Which words are keys, for COMMAND. -1 is the last word.</summary>
    public (int First, int Last, int Step) Keys { get; init; } = (1, -1, 1);

    /// <summary>True if its plan can have a <see cref="KeyPlan.Then"/>.</summary>
    public bool Stores { get; init; }

    /// <summary>For a command that stores only with an option: whether a call has it. It reads no argument.</summary>
    public Func<Arguments, bool>? StoresWith { get; init; }

    /// <summary>True if its plan has a <see cref="KeyPlan.WorkOf"/>. In a plain database, it then joins no batch or transaction.</summary>
    public bool RunsAlone { get; init; }

    /// <summary>A key of another type counts as missing. A key that cannot be read does not.</summary>
    private static KeyPlan GetAll(Arguments args) =>
        new(KeyStep.Each("GET", args.Rest()), (values, _) => Many(values.Select(value => value is Failure ? Nil : value)))
        {
            Tolerates = static error => error.StartsWith("WRONGTYPE", StringComparison.Ordinal),
        };

    private static KeyPlan SetAll(Arguments args) =>
        new(args.Pairs().Select(pair => KeyStep.Of("SET", pair.Name, pair.Value)), (_, _) => Ok);

    private static DataValue.Hll UnionOf(IEnumerable<RedisReply> registers) => DataValue.Hll.Union(registers.Select(WordOf));

    private static KeyPlan Estimate(Arguments args) => new(KeyStep.Each("PF.GET", args.Rest()), (parts, _) => Of(UnionOf(parts).Estimate));

    /// <summary>A new key takes the hash function of the first imported source.</summary>
    private static KeyPlan Merge(Arguments args)
    {
        var target = args.Next();
        var sources = args.Rest();
        return new KeyPlan([.. KeyStep.Each("PF.GET", sources), .. KeyStep.Each("PFEXPORT", sources)], (replies, _) => Join(replies))
        {
            Then = union => KeyPlan.Of(StepFor(((Aggregate)union).Items), Ok),
        };

        RedisReply Join(RedisReply[] replies)
        {
            var hashes = replies.OfType<Aggregate>().Select(export => export.Items[0]);
            var imported = hashes.Where(hash => HllHash.Named(WordOf(hash).Span) != HllHash.Own).Take(1);
            return Many([.. imported, new Bulk(UnionOf(replies[..sources.Length]).ToRegisters())]);
        }

        KeyStep StepFor(IReadOnlyList<RedisReply> words) =>
            KeyStep.Of(words.Count > 1 ? "PFIMPORT" : "PF.MERGE", target, [.. words.Select(WordOf)]);
    }
}
