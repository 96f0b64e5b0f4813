using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Geo;

/// <summary>Places. They are the members of an ordinary sorted set, whose scores are a <see cref="Geohash"/>.</summary>
internal static class GeoCommands
{
    // The search of a command that stores. Its first argument is the name of that command. It replies with names and scores in turn.
    private const string Find = "GEO.FIND";

    private const string Merges =
        "In the databases 0 to 15, `NX` and `XX` do not see a write that runs on another node at the same time. "
        + "Both writes can then succeed, and the later position remains.";
    private const string Order = "Unsorted places and those at equal distances can come in another order, and `ANY` can choose others.";
    private const string NotAtomic = $"{Order} Searching and storing are one atomic step only in an atomic database.";

    private static readonly string[] AddOptions = ["NX", "XX", "CH"];

    public static KeyCommand[] All =>
    [
        new("GEOADD", -5, Write, Add, Merges),
        new("GEODIST", -4, Read, (key, args) => Distance(key, args)),
        new("GEOHASH", -2, Read, (key, args) => Describe(key, args, point => Of(Geohash.TextOf(point)), Nil)),
        new("GEOPOS", -2, Read, (key, args) => Describe(key, args, point => point.ToReply(), new Absent(IsArray: true))),
        Searching("GEOSEARCH", -7),
        Searching("GEORADIUS", -6),
        Searching("GEORADIUS_RO", -6),
        Searching("GEORADIUSBYMEMBER", -5),
        Searching("GEORADIUSBYMEMBER_RO", -5),
        new(Find, -3, Read, FindScores),
    ];

    /// <summary>The commands that can store their result in a second key.</summary>
    public static PlannedCommand[] Planned =>
    [
        new("GEOSEARCHSTORE", -8, Write, args => Store("GEOSEARCHSTORE", target: args.Next(), source: args.Next(), args.Rest()))
        {
            Stores = true,
            Keys = (1, 2, 1),
            Difference = NotAtomic,
        },
        WithOptionalStore("GEORADIUS", requiredWords: 6),
        WithOptionalStore("GEORADIUSBYMEMBER", requiredWords: 5),
    ];

    private static KeyCommand Searching(string name, int arity) =>
        new(name, arity, Read, (key, args) => Search(key, new GeoQuery(key, name, args)), Order);

    private static PlannedCommand WithOptionalStore(string name, int requiredWords)
    {
        return new PlannedCommand(name, -requiredWords, Write, Plan)
        {
            Stores = true,
            StoresWith = args => TargetOf(args) is not null,
            Keys = (1, 1, 1),
            Difference = NotAtomic,
        };

        ReadOnlyMemory<byte>? TargetOf(Arguments args) => GeoQuery.TargetIn(new Arguments([default, .. args.Words.Skip(requiredWords)]));

        KeyPlan Plan(Arguments args) => TargetOf(args) is { } target
            ? Store(name, target, args.Next(), args.Rest())
            : KeyPlan.Of(KeyStep.Of(name, args.Next(), args.Rest()));
    }

    private static KeyPlan Store(string command, ReadOnlyMemory<byte> target, ReadOnlyMemory<byte> source, ReadOnlyMemory<byte>[] query) =>
        SetAlgebra.Store("Z.STORE", target, KeyPlan.Of(KeyStep.Of(Find, source, [RedisText.WordOf(command), .. query])));

    private static async Sliced<RedisReply> Add(KeyDraft key, Arguments args)
    {
        var options = new HashSet<string>(StringComparer.Ordinal);
        while (Array.Find(AddOptions, args.Take) is { } option) options.Add(option);
        if (args.Left == 0 || args.Left % 3 != 0 || (options.Contains("NX") && options.Contains("XX"))) throw RedisCommandException.Syntax;

        var places = await key.Slicer.ToList(Enumerable.Range(0, args.Left / 3)
            .Select(_ => new ScoredMember(Score: Geohash.ScoreOf(GeoPoint.Read(args)), Name: args.Next())));
        return await SortedSetCommands.Add(key, places, options);
    }

    private static GeoPoint? PointOf(KeyView places, ReadOnlyMemory<byte> name) =>
        places.Find(DataType.SortedSet, name) is { } member ? Geohash.PointOf(member.Score) : null;

    private static RedisReply Distance(KeyDraft key, Arguments args)
    {
        var names = args.Next(2);
        var unit = args.Left == 1 ? GeoUnit.Read(args) : GeoUnit.Metre;
        args.End();

        var places = key.As(DataType.SortedSet);
        return PointOf(places, names[0]) is { } from && PointOf(places, names[1]) is { } to ? unit.ReplyOf(from.MetresTo(to)) : Nil;
    }

    private static Sliced<RedisReply> Describe(KeyDraft key, Arguments args, Func<GeoPoint, RedisReply> replyOf, RedisReply missing)
    {
        var places = key.As(DataType.SortedSet);
        return key.Many(args.Rest().Select(name => PointOf(places, name) is { } point ? replyOf(point) : missing));
    }

    private static async Sliced<RedisReply> Search(KeyDraft key, GeoQuery query)
    {
        // Only a script on one key gets here with STORE. All other callers have a plan.
        if (query.Stores) throw new ScriptAbortedException($"{ScriptRefusals.OtherKey}. Nothing was changed. {ScriptRefusals.Remedy}");

        var matches = await GeoSearch.Run(key, query);
        return await key.Many(matches.Select(match => query.HasDetails ? Many(DetailsOf(match, query)) : Of(match.Member.Name)));
    }

    private static IEnumerable<RedisReply> DetailsOf(GeoMatch match, GeoQuery query)
    {
        yield return Of(match.Member.Name);
        if (query.WithDistance) yield return query.Shape!.Unit.ReplyOf(match.Metres);
        if (query.WithHash) yield return Of((long)match.Member.Score);
        if (query.WithPosition) yield return Geohash.PointOf(match.Member.Score).ToReply();
    }

    private static async Sliced<RedisReply> FindScores(KeyDraft key, Arguments args)
    {
        var query = new GeoQuery(key, args.NextWord(), args);
        var members = (await GeoSearch.Run(key, query))
            .Select(match => query.StoresDistance ? match.Member with { Score = match.Metres / query.Shape!.Unit.Metres } : match.Member);
        return await Collections.Pairs(key, DataType.SortedSet, members, ReplyShape.List);
    }
}
