using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Parsing;

namespace GossipCluster.Cli.Palettes;

/// <summary>Turns a palette into commands of the command line and adds <c>--node</c> and <c>--output</c> to each.</summary>
internal static class PaletteCommand
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Creates one command with subcommands. For a top-level palette, it returns only the subcommands.</summary>
    /// <param name="palette">The palette.</param>
    /// <param name="node">The option that selects the node.</param>
    public static IEnumerable<Command> Of(CommandPalette palette, Option<Uri> node)
    {
        if (palette.IsTopLevel) return palette.Commands.Select(definition => Of(definition, node));
        var command = new Command(palette.Name, palette.Description);
        foreach (var definition in palette.Commands) command.Add(Of(definition, node));
        return [command];
    }

    private static Command Of(CommandDefinition definition, Option<Uri> node)
    {
        var output = OutputFormats.Option("Output format.");
        var command = new Command(definition.Name, definition.Description) { node, output };
        var read = definition.Arguments.Select(argument => Add(command, argument, node)).ToArray();
        command.SetAction(async (parsed, cancel) =>
        {
            var given = definition.Arguments.Zip(read, (argument, texts) => (argument.Name, Texts: texts(parsed))).Where(argument => argument.Texts is not null)
                .ToImmutableDictionary(argument => argument.Name, argument => argument.Texts!.ToImmutableArray(), StringComparer.Ordinal);
            using var client = AdminClient.Of(parsed.GetValue(node)!, RequestTimeout);
            var isJson = OutputFormats.Of(parsed.GetValue(output)) == OutputFormat.Json;
            var run = new CommandRun(client, new ConsoleOutput { IsJson = isJson }, isJson, given);

            // A command that changes something finishes, even if nobody reads its output.
            if (!definition.IsStream && !given.ContainsKey("--watch")) return await definition.Handler(run, cancel);
            return await OutputReader.WhileReadingAsync(stop => definition.Handler(run, stop), cancel);
        });
        return command;
    }

    /// <summary>Adds an argument to a command. Returns a function that reads its values; the function returns null if the argument was not given.</summary>
    private static Func<ParseResult, string[]?> Add(Command command, CommandArgument argument, Option<Uri> node)
    {
        if (argument.Kind == ArgumentKind.Flag)
        {
            var flag = new Option<bool>(argument.Name, [.. argument.Aliases]) { Description = argument.Description };
            command.Add(flag);
            return parsed => parsed.GetValue(flag) ? [] : null;
        }

        var arity = new ArgumentArity(argument.IsRequired || argument.HasSwitch ? 1 : 0, argument.IsRepeated ? 100_000 : 1);
        if (argument.HasSwitch)
        {
            var option = new Option<string[]>(argument.Name, [.. argument.Aliases]) { Description = argument.Description, Arity = arity, CustomParser = Read };
            option.CompletionSources.Add(_ => argument.Choices);
            option.CompletionSources.Add(context => NodeNames.Of(context.ParseResult.GetValue(node), argument.Names));
            command.Add(option);
            return parsed => parsed.GetValue(option) is { Length: > 0 } texts ? texts : null;
        }

        var description = argument.IsRequired ? argument.Description : $"Optional. {argument.Description}";
        var place = new Argument<string[]>(argument.Name) { Description = description, Arity = arity, CustomParser = Read };
        place.CompletionSources.Add(_ => argument.Choices);
        place.CompletionSources.Add(context => NodeNames.Of(context.ParseResult.GetValue(node), argument.Names));
        command.Add(place);
        return parsed => parsed.GetValue(place) is { Length: > 0 } texts ? texts : null;

        string[] Read(ArgumentResult result)
        {
            string[] texts = [.. result.Tokens.Select(token => token.Value)];
            foreach (var error in texts.Select(argument.ErrorOf).OfType<string>()) result.AddError(error);
            return texts;
        }
    }
}
