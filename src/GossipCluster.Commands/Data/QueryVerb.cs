using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Commands.Data;

/// <summary>The command <c>query</c>: finds keys, and writes one on each line, or counts them.</summary>
internal static class QueryVerb
{
    private const long LimitStandard = 1000;
    private const long PageKeysMax = 1000;

    private static readonly CommandArgument Index =
        new("INDEX", "An index of the bucket type, such as /customer or '$key'. [default: the one that fits --where and --order]");

    // Each has the name of its query parameter.
    private static readonly CommandArgument[] Bounds =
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

    private static readonly CommandArgument Where =
        new("--where", """A condition as JSON, such as '{"/state":"open","/total":{"from":10}}'.""");

    private static readonly CommandArgument Scope = new("--scope", "A further condition, which needs no index.");
    private static readonly CommandArgument Order = new("--order", "The members to sort by, such as '/priority,desc(/created)'.");
    private static readonly CommandArgument Defaults = new("--defaults", """The values of missing members, such as '{"/priority":3}'.""");
    private static readonly CommandArgument Count = new("--count", "Show only the number of all matches.", ArgumentKind.Flag);
    private static readonly CommandArgument Sum = new("--sum", "Show only the exact sum of this member of all matches, such as /total.");
    private static readonly CommandArgument Group = new("--group", "Show the count or sum for each value of this member, such as /state.");
    private static readonly CommandArgument Skip = new("--skip", "Leave out so many keys, up to 10000.", ArgumentKind.Number);

    private static readonly CommandArgument Budget = new(
        "--budget", "Read at most so many documents if no index fits. [default: scan_budget of the bucket type]", ArgumentKind.Number);

    private static readonly CommandArgument Stats = new("--stats", "Also show the index, and how much the query read.", ArgumentKind.Flag);

    public static CommandDefinition Definition(CommandArgument type, CommandArgument bucket) => new(
        "query",
        "Finds keys by a condition or an index, and shows them with their values, or their count or sum. "
        + "Exit code 3: too few primaries answered, so the result may lack recent writes.",
        (run, cancel) => QueryAsync(run, new QueryPages(run.Node, run.TextOf(type)!, run.TextOf(bucket)!, ParametersOf(run)), cancel),
        [
            type, bucket, Index, Where, Order, Count, Sum, Group, Stats, Scope, Defaults, .. Bounds, Descending, KeysOnly, Limit, Skip,
            Budget,
        ])
    {
        IsStream = true,
    };

    private static async Task<int> QueryAsync(CommandRun run, QueryPages pages, CancellationToken cancel)
    {
        var isTotal = run.Has(Count) || run.Has(Sum) || run.Has(Group);
        if (isTotal && (run.Has(Limit) || run.Has(KeysOnly)))
            throw new CommandException("--count and --sum cover all matches. Leave out --limit and --keys-only.", ExitCode.Usage);

        if (run.Has(Group)) await ShowGroupsAsync(run, pages, cancel);
        else if (isTotal) await ShowTotalsAsync(run, pages, cancel);
        else await ShowKeysAsync(run, pages, cancel);

        if (run.Has(Stats) && !run.IsJson) run.Output.Progress(pages.StatsSentence);
        if (!pages.IsPartial) return ExitCode.Done;

        run.Output.Progress("Too few primaries answered, so the result may lack recent writes. To see why: gossip doctor");
        return ExitCode.WithFailures;
    }

    private static async Task ShowKeysAsync(CommandRun run, QueryPages pages, CancellationToken cancel)
    {
        var limit = run.NumberOf(Limit) ?? LimitStandard;
        if (limit < 0) throw new CommandException("--limit must be 0 or more.", ExitCode.Usage);

        var left = limit == 0 ? long.MaxValue : limit;
        while (left > 0 && pages.HasMore)
        {
            var results = (await pages.NextAsync(Math.Min(left, PageKeysMax), cancel)).GetProperty("results");
            foreach (var result in results.EnumerateArray()) run.Output.Line(run.IsJson ? result.GetRawText() : TextOf(result));
            left -= results.GetArrayLength();
        }

        if (pages.HasMore && !run.Has(Limit)) run.Output.Progress($"There may be more than {limit}. To show all: --limit 0");
        if (run.Has(Stats) && run.IsJson) run.JsonLine(new { stats = pages.Stats });
    }

    private static async Task ShowTotalsAsync(CommandRun run, QueryPages pages, CancellationToken cancel)
    {
        var count = 0L;
        var sum = new ExactSum();
        while (pages.HasMore)
        {
            var part = await pages.NextAsync(limit: null, cancel);
            if (run.Has(Count)) count += part.GetProperty("count").GetInt64();
            if (run.Has(Sum)) sum.Add(part.GetProperty("sum").GetRawText());
        }

        var totals = new JsonObject();
        if (run.Has(Count)) totals["count"] = count;
        if (run.Has(Sum)) totals["sum"] = JsonNode.Parse(sum.ToString());
        if (run.IsJson)
        {
            if (pages.IsPartial) totals["partial"] = true;
            if (run.Has(Stats)) totals["stats"] = pages.Stats;
            run.JsonLine(totals);
        }
        else
        {
            foreach (var (name, total) in totals) run.Output.Line(totals.Count == 1 ? $"{total}" : $"{name} = {total}");
        }
    }

    private static async Task ShowGroupsAsync(CommandRun run, QueryPages pages, CancellationToken cancel)
    {
        var answer = await pages.NextAsync(limit: null, cancel);
        foreach (var group in answer.GetProperty("groups").EnumerateArray())
        {
            var value = group.TryGetProperty("value", out var json) ? json.GetRawText() : "(missing)";
            var total = group.GetProperty(run.Has(Sum) ? "sum" : "count").GetRawText();
            if (run.Has(Sum) && run.Has(Count)) total = $"{group.GetProperty("count")} {total}";
            run.Output.Line(run.IsJson ? group.GetRawText() : $"{value} = {total}");
        }

        if (run.Has(Stats) && run.IsJson) run.JsonLine(new { stats = pages.Stats });
    }

    private static string TextOf(JsonElement result) =>
        result.TryGetProperty("value", out var value) ? $"{result.TextOf("key")} = {value.GetRawText()}" : result.TextOf("key");

    private static Dictionary<string, string> ParametersOf(CommandRun run)
    {
        if (!run.Has(Index) && Array.Find([.. Bounds, Descending], run.Has) is { } option)
            throw new CommandException($"{option.Name} needs an INDEX. Without one, use --where and --order.", ExitCode.Usage);
        if (!Array.Exists([Index, Where, Scope, Order, Count, Sum, Group], run.Has))
            throw new CommandException("Give an INDEX, or --where, --order, --count or --sum.", ExitCode.Usage);

        CommandArgument[] passedOn = [.. Bounds, Where, Scope, Order, Defaults, Sum, Group, Skip, Budget, Descending, Count, Stats];
        var parameters = passedOn.Where(run.Has)
            .ToDictionary(given => given.Name.TrimStart('-'), given => run.TextOf(given) ?? "true", StringComparer.Ordinal);
        if (run.TextOf(Index) is { } index) parameters["index"] = index;
        if (run.Has(KeysOnly)) parameters["values"] = "false";
        return parameters;
    }
}
