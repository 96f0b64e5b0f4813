using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace GossipCluster.Cli.Palettes;

/// <summary>Runs command lines, and turns failures into exit codes.</summary>
internal static class CommandRunner
{
    // Dev and bench handle signals themselves. The parser's limit of two seconds would end them too early.
    private static readonly InvocationConfiguration OwnTermination = new() { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false };

    // By default, a key or an element such as @alice would be replaced by the content of the file alice.
    private static readonly ParserConfiguration WordsAsTheyAre = new() { ResponseFileTokenReplacer = null };

    /// <summary>Runs one command. Error messages go to standard error.</summary>
    public static async Task<int> RunAsync(RootCommand root, IReadOnlyList<string> words, CancellationToken cancel)
    {
        try
        {
            TypedArguments.RequireIntact(words);
            var parsed = root.Parse(words, WordsAsTheyAre);
            if (parsed.Action is not ParseErrorAction wrong) return await parsed.InvokeAsync(OwnTermination, cancel);
            wrong.ShowHelp = false;
            await using var errors = new StringWriter();
            await parsed.InvokeAsync(new() { ProcessTerminationTimeout = null, Output = errors, Error = errors }, cancel);
            foreach (var line in errors.ToString().TrimEnd().Split(Environment.NewLine))
                await Console.Error.WriteLineAsync(Printable.Line(line));
            if (MissingArgumentsOf(parsed) is [_, ..] missing) await Console.Error.WriteLineAsync($"Missing: {string.Join(' ', missing)}");
            await Console.Error.WriteLineAsync("To see what is possible, add --help.");
            return ExitCode.Usage;
        }
        catch (Exception failed) when (failed is CommandException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"gossip: {Printable.Message(failed.Message)}");
            return failed is CommandException command ? command.ExitCode : ExitCode.Failed;
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
    }

    /// <summary>The parser's own message names only the command.</summary>
    private static List<string> MissingArgumentsOf(ParseResult parsed) => [.. parsed.Errors
        .Select(error => error.SymbolResult)
        .OfType<ArgumentResult>()
        .Where(result => result is { Parent: CommandResult, Tokens.Count: 0, Argument.Arity.MinimumNumberOfValues: > 0 })
        .Select(result => result.Argument.Name)];
}
