using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using GossipCluster.Cli.Palettes;
using PrettyPrompt;
using PrettyPrompt.Consoles;

namespace GossipCluster.Cli.Shell;

/// <summary>The shell that <c>gossip</c> starts without a command. It reads commands from a terminal or from standard input.</summary>
internal sealed class NodeShell(Uri node, Func<Uri, RootCommand> commandsFor)
{
    private Uri _node = node;
    private bool _isOver;
    private long _linesRun;

    /// <summary>Runs the shell until the user leaves it or the input ends.</summary>
    public static Task<int> RunAsync(Uri node, Func<Uri, RootCommand> commandsFor)
    {
        var shell = new NodeShell(node, commandsFor);
        if (Console.IsInputRedirected) return shell.ReadScriptAsync();
        return Console.IsOutputRedirected ? shell.ReadLinesAsync(Console.In) : shell.PromptAsync();
    }

    /// <summary>Reads UTF-8, or UTF-16 with a byte order mark. It never guesses, because a wrong character would be stored.</summary>
    private async Task<int> ReadScriptAsync()
    {
        var strict = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);
        using var script = new StreamReader(Console.OpenStandardInput(), strict);
        try
        {
            return await ReadLinesAsync(script);
        }
        catch (DecoderFallbackException)
        {
            throw new CommandException($"The input is not a text in UTF-8. Nothing was run from line {_linesRun + 1} on.");
        }
    }

    /// <summary>Runs the lines of a script. It stops at the first command that fails and returns its exit code.</summary>
    private async Task<int> ReadLinesAsync(TextReader lines)
    {
        while (!_isOver && await lines.ReadLineAsync() is { } line)
        {
            // Editors on Windows start a file with a byte order mark.
            if (await RunLineAsync(line.TrimStart('\uFEFF'), CancellationToken.None) is not ExitCode.Done and var code) return code;
            _linesRun++;
        }

        return ExitCode.Done;
    }

    private async Task<int> PromptAsync()
    {
        Console.WriteLine("Tab completes a word, the arrow keys show earlier commands, and Ctrl-C stops a command. Type help for a list of commands, or exit to leave.");
        while (!_isOver)
        {
            // A new prompt for each node, because the text of a prompt cannot change.
            await using var prompt = new Prompt(StateFolder.History(), new ShellCallbacks(CreateRoot()), configuration: new PromptConfiguration(
                prompt: $"{_node.Authority}> ",
                keyBindings: new KeyBindings(
                    commitCompletion: new KeyPressPatterns(new KeyPressPattern(ConsoleKey.Enter)),
                    triggerCompletionList: new KeyPressPatterns(new KeyPressPattern(ConsoleKey.Tab)))));
            var asked = _node;
            while (asked == _node && !_isOver)
            {
                var read = await prompt.ReadLineAsync();
                if (!read.IsSuccess) continue;

                // Pasted text may have several lines.
                foreach (var line in read.Text.Split('\n'))
                {
                    if (await RunLineAsync(line, read.CancellationToken) != ExitCode.Done || _isOver) break;
                }
            }
        }

        return ExitCode.Done;
    }

    private async Task<int> RunLineAsync(string line, CancellationToken cancel) => CommandLineParser.SplitCommandLine(line).ToArray() switch
    {
        [] or [['#', ..], ..] => ExitCode.Done,
        ["help", .. var command] => await CommandRunner.RunAsync(CreateRoot(), [.. command, "--help"], cancel),
        var words => await CommandRunner.RunAsync(CreateRoot(), words, cancel),
    };

    /// <summary>The commands for a node, and those of the shell itself.</summary>
    private RootCommand CreateRoot()
    {
        var root = commandsFor(_node);
        var address = new Argument<Uri>("HOST:PORT") { Description = "The address of the node.", CustomParser = NodeOption.Parse };
        var change = new Command("node", "Sends the next commands to another node.") { address };
        change.SetAction(parsed => _node = parsed.GetValue(address)!);
        var exit = new Command("exit", "Leaves the shell. Ctrl-D does the same.");
        exit.SetAction(_ => _isOver = true);
        root.Add(change);
        root.Add(exit);
        root.Add(new Command("help", "Lists all commands, or shows the help of one command."));
        return root;
    }
}
