using Spectre.Console;

namespace GossipCluster.Cli.Palettes;

/// <summary>Writes to the console. Tables have borders in a terminal and are plain columns in pipes and logs. Progress goes to standard error.</summary>
internal sealed class ConsoleOutput : ICommandOutput
{
    /// <summary>True if the output is a terminal. Pipes and logs get plain lines without borders.</summary>
    public static bool IsInteractive => AnsiConsole.Profile.Capabilities.Interactive && !Console.IsOutputRedirected;

    private bool _isDrawn;

    /// <summary>Whether the lines of the result are JSON.</summary>
    public bool IsJson { get; init; }

    public bool IsWatched => !Console.IsInputRedirected && !Console.IsErrorRedirected;

    public void Line(string text) => Console.WriteLine(IsJson ? JsonOutput.Of(text) : text);

    public void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        if (!IsInteractive)
        {
            foreach (var line in PlainTable.Lines(headers, rows)) Console.WriteLine(line);
            return;
        }

        AnsiConsole.Write(TableOf(headers, rows));
    }

    /// <summary>The cells are text. As markup, even if it is escaped, <c>user:key:1</c> would show an emoji.</summary>
    public static Table TableOf(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        var table = new Table().Border(TableBorder.Rounded);
        foreach (var header in headers) table.AddColumn(new TableColumn(new Text(header)));
        foreach (var row in rows) table.AddRow([.. row.Select(cell => new Text(cell))]);
        return table;
    }

    public void Progress(string text) => Console.Error.WriteLine(text);

    public Task<string?> AskAsync(string question, CancellationToken cancel) => Confirmation.AskAsync(question, cancel);

    public bool TryRedraw()
    {
        if (!IsInteractive) return false;

        // Moves the cursor home and erases from there. Console.Clear would flicker.
        Console.Write(_isDrawn ? "\u001b[H\u001b[J" : "\u001b[2J\u001b[H");
        return _isDrawn = true;
    }
}
