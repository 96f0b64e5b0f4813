using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>LCS: the longest common subsequence of two strings.</summary>
internal static class LcsCommand
{
    // Enough for two strings of 11,500 bytes, which is about what Redis accepts by default.
    private const int TableBytesMax = 16 << 20;

    public static PlannedCommand Command => new("LCS", -3, KeyUse.Read, Plan) { Keys = (1, 2, 1), RunsAlone = true };

    private static KeyPlan Plan(Arguments args)
    {
        var keys = args.Next(2);
        ReadOnlyMemory<byte>[] options = [args.Words[0], .. args.Rest()];
        return new KeyPlan(KeyStep.Each("GET", keys), (values, slicer) => Compare(values, new Arguments(options), slicer))
        {
            Tolerates = static error => error.StartsWith("WRONGTYPE", StringComparison.Ordinal),
            WorkOf = static values => Math.Min(TableBytesMax, TableBytesOf(values)),
        };
    }

    private static ReadOnlyMemory<byte> TextOf(RedisReply value) => value is Bulk text ? text.Bytes : default;

    private static long TableBytesOf(RedisReply[] values) =>
        CommonSubsequence.TableBytesOf(TextOf(values[0]).Length, TextOf(values[1]).Length);

    private static async Sliced<RedisReply> Compare(RedisReply[] values, Arguments args, Slicer slicer)
    {
        if (Array.Exists(values, value => value is Failure)) return new Failure("ERR The specified keys must contain string values");
        Options options;
        try
        {
            options = Options.Read(args);
        }
        catch (RedisCommandException error)
        {
            return error.Reply;
        }

        if (TableBytesOf(values) is > TableBytesMax and var needed)
            return new Failure($"ERR The strings are too long for LCS. It would need {needed} bytes; at most {TableBytesMax} are allowed.");

        var first = TextOf(values[0]);
        var runs = await CommonSubsequence.Find(first, TextOf(values[1]), slicer);
        var length = runs.Sum(run => run.Length);
        if (options.WantsLength) return Of(length);
        if (!options.WantsIndexes) return Join(first, runs, length);

        var matches = runs.Where(run => run.Length >= options.RunLengthMin).Select(run => Describe(run, options.WantsRunLengths));
        return Many([Of("matches"), Many(matches), Of("len"), Of(length)], ReplyShape.Map);
    }

    private static Bulk Join(ReadOnlyMemory<byte> first, List<CommonRun> lastToFirst, int length)
    {
        var text = new byte[length];
        foreach (var run in lastToFirst)
        {
            length -= run.Length;
            first.Slice(run.InFirst, run.Length).CopyTo(text.AsMemory(length));
        }

        return new Bulk(text);
    }

    private static RedisReply Describe(CommonRun run, bool withLength)
    {
        RedisReply[] ranges = [RangeFrom(run.InFirst), RangeFrom(run.InSecond)];
        return Many(withLength ? [.. ranges, Of(run.Length)] : ranges);

        RedisReply RangeFrom(int start) => Many([Of(start), Of(start + run.Length - 1)]);
    }

    private readonly record struct Options(bool WantsLength, bool WantsIndexes, bool WantsRunLengths, long RunLengthMin)
    {
        public static Options Read(Arguments args)
        {
            var options = default(Options);
            while (args.Left > 0)
            {
                options = args.NextWord() switch
                {
                    "LEN" => options with { WantsLength = true },
                    "IDX" => options with { WantsIndexes = true },
                    "WITHMATCHLEN" => options with { WantsRunLengths = true },
                    "MINMATCHLEN" => options with { RunLengthMin = args.NextInteger() },
                    _ => throw RedisCommandException.Syntax,
                };
            }

            return options is { WantsLength: true, WantsIndexes: true }
                ? throw new RedisCommandException("ERR If you want both the length and indexes, please just use IDX.")
                : options;
        }
    }
}
