using System.CommandLine;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using GossipCluster.Cli.Palettes;
using GossipCluster.Commands.Doctor;

namespace GossipCluster.Cli.Tests.Reference;

/// <summary>docs/reference/cli.md. The commands come from the real command tree, and the examples from a real cluster.</summary>
internal static partial class ReferencePage
{
    /// <summary>If this variable is 1, the tests write the page instead of comparing it.</summary>
    public const string Variable = "GOSSIPCLUSTER_WRITE_DOCS";

    private const string Intro =
        """
        # gossip: every command

        This page lists every command with its options and an example. For an introduction and the exit codes, see [cli.md](../operate/cli.md). For operation, see [operating.md](../operate/operating.md).

        `--node URL` selects the node that receives the command. The default is the environment variable `GOSSIPCLUSTER_NODE`, then `http://127.0.0.1:8091`. You can use any node of the cluster.
        Commands that concern several nodes also contact the other nodes, at the addresses given by their `--http` option.

        `--output json` writes one JSON object on one line. Commands that keep running write one object for each event. New versions may add members, but do not change or remove them. The
        examples show only the first entry of each list. Errors always go to standard error as text.

        Write durations as `250ms`, `30s`, `5m` or `1h`. A number without a unit is in seconds.

        A test generates this page from the commands and compares it. To update the page, run the test with `GOSSIPCLUSTER_WRITE_DOCS=1`.

        """;

    /// <summary>Whether the tests write the page.</summary>
    public static bool IsWritten => Environment.GetEnvironmentVariable(Variable) == "1";

    private static string File => typeof(ReferencePage).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "Reference").Value!;

    /// <summary>The page in the repository; empty if there is none.</summary>
    public static string Read() => System.IO.File.Exists(File) ? System.IO.File.ReadAllText(File).ReplaceLineEndings("\n") : string.Empty;

    /// <summary>Writes the page to the repository.</summary>
    public static void Write(string page)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(File)!);
        System.IO.File.WriteAllText(File, page);
    }

    /// <summary>All commands that have an action, with their full names.</summary>
    public static IEnumerable<(string Name, Command Command)> Commands(Command parent, string prefix = "") => parent.Subcommands
        .SelectMany(command => Commands(command, $"{prefix}{command.Name} ").Prepend((Name: prefix + command.Name, Command: command)))
        .Where(entry => entry.Command.Action is not null);

    /// <summary>The examples on the page, by the names of their commands.</summary>
    public static Dictionary<string, string> ExamplesIn(string page) => Example().Matches(page).ToDictionary(match => match.Groups["name"].Value, match => match.Groups["example"].Value, StringComparer.Ordinal);

    /// <summary>Renders the whole page.</summary>
    public static string Render(IReadOnlyDictionary<string, string> examples)
    {
        var root = GossipCommand.Create();
        var page = new StringBuilder(Intro.ReplaceLineEndings("\n"));
        foreach (var (name, command) in Commands(root)) Append(page, name, command, examples.GetValueOrDefault(name));
        page.Append("\n## What doctor checks\n\n| finding | what should be true |\n| --- | --- |\n");
        foreach (var check in Check.All) page.Append(CultureInfo.InvariantCulture, $"| `{check.Id}` | {Cell(check.Invariant)} |\n");
        return page.ToString();
    }

    private static void Append(StringBuilder page, string name, Command command, string? example)
    {
        var usage = string.Concat(command.Arguments.Select(argument => argument.Arity.MinimumNumberOfValues > 0 ? $" {Repeated(argument)}" : $" [{Repeated(argument)}]"));
        page.Append(CultureInfo.InvariantCulture, $"\n## gossip {name}\n\n{command.Description}\n\n    gossip {name}{usage}\n");
        var rows = command.Arguments.Select(argument => (argument.Name, argument.Description, Default: (string?)null))
            .Concat(command.Options.Where(option => !IsCommon(option)).Select(option => (string.Join(", ", option.Aliases.Prepend(option.Name)), option.Description, DefaultOf(option))))
            .ToArray();
        if (rows.Length > 0) page.Append("\n| | |\n| --- | --- |\n");
        foreach (var (title, description, standard) in rows)
        {
            page.Append(CultureInfo.InvariantCulture, $"| `{title}` | {Cell(description ?? string.Empty)}{(standard is null ? string.Empty : $" [default: {standard}]")} |\n");
        }

        if (example is not null) page.Append('\n').Append(example);
    }

    private static string Repeated(Argument argument) => argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;

    private static bool IsCommon(Option option) => option.Name is "--output" or "--help" || (option.Name == "--node" && option.Description == NodeOption.Create(null).Description);

    /// <summary>The default data directory depends on the user and the system.</summary>
    private static string? DefaultOf(Option option) => option.Name == "--data" ? "gossip-cluster/dev in the user's local application data" : option is { HasDefaultValue: true } && option.GetDefaultValue() is { } value and not false && Convert.ToString(value, CultureInfo.InvariantCulture) is { Length: > 0 } text ? text : null;

    private static string Cell(string text) => text.Replace("|", "\\|", StringComparison.Ordinal);

    [GeneratedRegex(@"^## gossip (?<name>.+)\n(?:(?!## ).*\n)*?(?<example>    \$ gossip .*\n(?:    .*\n)+)", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Example();
}
