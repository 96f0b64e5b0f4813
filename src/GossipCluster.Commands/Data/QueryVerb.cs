using System.Text.Json;

namespace GossipCluster.Commands.Data;

/// <summary>The command <c>query</c>: finds keys through an index, and writes one on each line.</summary>
internal static class QueryVerb
{
    private const long LimitStandard = 1000;
    private const long PageKeysMax = 1000;

    private static readonly CommandArgument Index =
        new("INDEX", "An index of the bucket type, such as /customer or '$key'.") { IsRequired = true };

    // Each has the name of its query parameter.
    private static readonly CommandArgument[] Conditions =
    [
        new("--eq", "Find only this value. 42, true and null are JSON. For the text 42, write '\"42\"'."),
        new("--from", "Find this value and greater ones."),
        new("--above", "Find only greater values."),
        new("--to", "Find this value and smaller ones."),
        new("--below", "Find only smaller values."),
        new("--prefix", "Find only texts that start with this one."),
    ];

    private static readonly CommandArgument Descending = new("--descending", "Begin with the greatest value.", ArgumentKind.Flag);
    private static readonly CommandArgument KeysOnly = new("--keys-only", "Show the keys without their values.", ArgumentKind.Flag);

    private static readonly CommandArgument Limit =
        new("--limit", "Show at most this many keys; 0 for all. [default: 1000]", ArgumentKind.Number);

    public static CommandDefinition Definition(CommandArgument type, CommandArgument bucket) => new(
        "query",
        "Finds keys through an index, and shows them with their values in the order of the index. "
        + "Exit code 3: too few primaries answered, so the result may lack recent writes.",
        (run, cancel) => QueryAsync(run, PathOf(run, run.TextOf(type)!, run.TextOf(bucket)!), cancel),
        [type, bucket, Index, .. Conditions, Descending, KeysOnly, Limit])
    {
        IsStream = true,
    };

    private static async Task<int> QueryAsync(CommandRun run, string path, CancellationToken cancel)
    {
        var limit = run.NumberOf(Limit) ?? LimitStandard;
        if (limit < 0) throw new CommandException("--limit must be 0 or more.", ExitCode.Usage);

        var after = string.Empty;
        var isPartial = false;
        for (var left = limit == 0 ? long.MaxValue : limit; left > 0;)
        {
            var page = await run.Node.GetAsync($"{path}&limit={Math.Min(left, PageKeysMax)}{after}", cancel);
            var results = page.GetProperty("results");
            foreach (var result in results.EnumerateArray()) run.Output.Line(run.IsJson ? result.GetRawText() : TextOf(result));
            isPartial |= page.TryGetProperty("partial", out _);
            if (page.TextOf("next") is not { Length: > 0 } next) return End(run, isPartial);

            left -= results.GetArrayLength();
            after = $"&after={Uri.EscapeDataString(next)}";
        }

        if (!run.Has(Limit)) run.Output.Progress($"There may be more than {limit}. To show all: --limit 0");
        return End(run, isPartial);
    }

    private static int End(CommandRun run, bool isPartial)
    {
        if (isPartial) run.Output.Progress("Too few primaries answered, so the result may lack recent writes. To see why: gossip doctor");
        return isPartial ? ExitCode.WithFailures : ExitCode.Done;
    }

    private static string TextOf(JsonElement result) =>
        result.TryGetProperty("value", out var value) ? $"{result.TextOf("key")} = {value.GetRawText()}" : result.TextOf("key");

    private static string PathOf(CommandRun run, string type, string bucket)
    {
        List<string> query = [$"index={Uri.EscapeDataString(run.TextOf(Index)!)}"];
        foreach (var condition in Conditions.Where(run.Has))
            query.Add($"{condition.Name.TrimStart('-')}={Uri.EscapeDataString(run.TextOf(condition)!)}");
        if (run.Has(Descending)) query.Add("descending=true");
        if (run.Has(KeysOnly)) query.Add("values=false");
        return $"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}/query?{string.Join('&', query)}";
    }
}
