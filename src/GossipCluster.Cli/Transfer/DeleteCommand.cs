using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Writing;
using GossipCluster.Commands.Data;

namespace GossipCluster.Cli.Transfer;

/// <summary>Lets <c>gossip delete</c> take many keys. That asks on this machine's terminal, so a node cannot run it.</summary>
internal static class DeleteCommand
{
    private const string KeyName = "KEY";

    private static readonly CommandArgument All =
        new("--all", "Instead of KEY: all keys of the bucket or Redis database.", ArgumentKind.Flag);

    private static readonly CommandArgument Prefix = new("--prefix", "Instead of KEY: all keys that start with this text.");
    private static readonly CommandArgument Where =
        new("--where", """Instead of KEY: all documents that meet a condition, such as '{"/state":"closed"}'.""");

    private static readonly CommandArgument Yes =
        new("--yes", "Do not ask for confirmation. Without a terminal, many keys need this option.", ArgumentKind.Flag);

    private static readonly CommandArgument DryRun =
        new("--dry-run", "Count the keys that --all, --prefix or --where selects, and delete nothing.", ArgumentKind.Flag);
    private static readonly CommandArgument[] ForMany = [All, Prefix, Where, Yes, DryRun];

    /// <summary>Extends the command <c>delete</c> if the palette has it.</summary>
    public static CommandPalette AddTo(CommandPalette palette) => palette.Commands.FirstOrDefault(one => one.Name == "delete") is { } delete
        ? Commands.Catalog.Palettes.WithAdvice(
            palette with { Commands = palette.Commands.Replace(delete, Extend(delete, Confirmation.AskAsync)) })
        : palette;

    /// <param name="one">The command that deletes one key.</param>
    /// <param name="ask">Returns the user's answer to a question; null if there is no terminal.</param>
    public static CommandDefinition Extend(CommandDefinition one, Func<string, CancellationToken, Task<string?>> ask) => one with
    {
        Description =
            $"{one.Description} With --all, --prefix or --where, it counts the keys, asks you to confirm, and deletes them. "
            + "If no key matches, it exits with 0.",
        Arguments = [.. one.Arguments.Select(given => given.Name == KeyName ? given with { IsRequired = false } : given), .. ForMany],
        Handler = (run, cancel) => IsForOneKey(run, one) ? one.Handler(run, cancel) : DeleteManyAsync(run, one, ask, cancel),
    };

    /// <summary>A variable without a value leaves a word out or makes it empty. Neither may select more keys.</summary>
    private static bool IsForOneKey(CommandRun run, CommandDefinition one)
    {
        var key = one.Arguments.Single(argument => argument.Name == KeyName);
        if (new[] { key, All, Prefix, Where }.Count(run.Has) != 1)
            throw Usage($"Name exactly one of {KeyName}, {Prefix.Name}, {Where.Name} and {All.Name}.");
        if (run.Has(Prefix) && string.IsNullOrEmpty(run.TextOf(Prefix)))
            throw Usage($"{Prefix.Name} must not be empty. To delete all keys of the bucket, use {All.Name}.");

        // Without quotes, an empty variable leaves the next option as the prefix.
        if (run.TextOf(Prefix) is ['-', '-', _, ..] option) throw Usage($"{Prefix.Name} needs a value, but is followed by {option}.");
        var others = run.Has(key) ? ForMany : one.Arguments.Where(argument => argument.HasSwitch);
        return others.FirstOrDefault(run.Has) is not { } wrong ? run.Has(key)
            : throw Usage($"{wrong.Name} works only with {(run.Has(key) ? $"{All.Name} or {Prefix.Name}" : $"a {KeyName}")}.");
    }

    private static Task<int> DeleteManyAsync(
        CommandRun run, CommandDefinition one, Func<string, CancellationToken, Task<string?>> ask, CancellationToken cancel)
    {
        var typeName = run.TextOf(one.Arguments[0])!;
        var bucket = run.TextOf(one.Arguments[1])!;
        var prefix = run.TextOf(Prefix);
        var scope = prefix is null ? $"in {typeName}/{bucket}" : $"with the prefix '{prefix}' in {typeName}/{bucket}";
        var where = run.Has(Where) ? ConditionOf(run.TextOf(Where)) : null;
        if (where is not null) scope = $"that meet the condition in {typeName}/{bucket}";
        var deleted = new KeyProgress("deleted", run.Output.Progress);
        return Interruption.RunAsync(run.Output, State, RunAsync, cancel);

        string? State() => deleted.Total is not { } total ? null
            : $"At least {KeyProgress.KeysAre(deleted.Count, total)} deleted. To delete the others, run the same command again.";

        async Task<int> RunAsync(CancellationToken stop)
        {
            await RedisDatabases.RequireRightTypeAsync(run.Node, typeName, bucket, stop);
            var type = await StoredType.FindAsync(run.Node, typeName, bucket, stop)
                ?? throw new CommandException($"There is no bucket type '{typeName}'. To list the bucket types: gossip types list");
            var delete = new DeleteRun(run.Node, type, bucket, prefix ?? string.Empty, deleted);
            var matches = where is null ? null : new DeleteMatches(run.Node, typeName, bucket, where, deleted);
            var count = await (matches?.CountAsync(stop) ?? delete.CountAsync(stop));
            if (count == 0 && await RedisDatabases.FindAtomicTwinAsync(run.Node, typeName, bucket, stop) is { } twin)
                run.Output.Progress(twin);
            if (count > 0 && !run.Has(DryRun))
            {
                run.Output.Progress($"Found {KeyProgress.KeysOf(count)} {scope}.");
                var answer = run.Has(Yes) ? "yes" : await ask($"Type yes to delete {(count == 1 ? "it" : "them")}: ", stop);
                Confirmation.RequireYes(answer, "Nothing was deleted.");
                deleted.Total = count;
                await (matches?.RunAsync(stop) ?? delete.RunAsync(stop));
                count = deleted.Count;
            }

            if (run.IsJson) run.JsonLine(new { type = typeName, bucket, prefix, keys = count, dry_run = run.Has(DryRun) });
            else run.Output.Line($"{(run.Has(DryRun) ? "Would delete" : "Deleted")} {KeyProgress.KeysOf(count)} {scope}.");
            return ExitCode.Done;
        }
    }

    private static JsonObject ConditionOf(string? text)
    {
        try
        {
            return JsonNode.Parse(text ?? string.Empty, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject
                ?? throw Usage($"{Where.Name} must be a JSON object.");
        }
        catch (JsonException invalid)
        {
            throw Usage($"{Where.Name} must be a JSON object. {invalid.Message}");
        }
    }

    private static CommandException Usage(string sentence) => new(sentence, ExitCode.Usage);
}
