using System.Globalization;
using System.Text;

namespace GossipCluster.Commands;

/// <summary>Escapes control characters, so that a name or a value cannot send commands to a terminal or look like another line.</summary>
public static class Printable
{
    /// <summary>The text on one line, with <c>\u001b</c> for an escape character.</summary>
    public static string Line(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (!text.Any(IsOrder)) return text;
        var safe = new StringBuilder(text.Length + 8);
        foreach (var letter in text)
        {
            if (IsOrder(letter)) safe.Append("\\u").Append(((int)letter).ToString("x4", CultureInfo.InvariantCulture));
            else safe.Append(letter);
        }

        return safe.ToString();
    }

    /// <summary>
    /// A message that may have several lines. Later lines are indented, so that they do not look like messages of their own.
    /// </summary>
    public static string Message(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return string.Join("\n        ", text.TrimEnd().Split(["\r\n", "\n"], StringSplitOptions.TrimEntries).Select(Line));
    }

    // Control characters, line separators, and characters that change the writing direction.
    private static bool IsOrder(char letter) =>
        char.IsControl(letter) || letter is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}

/// <summary>Makes all output of a command printable, wherever it goes.</summary>
/// <remarks>JSON keeps its meaning, because the escapes are those of JSON.</remarks>
internal sealed class PrintableOutput(ICommandOutput output) : ICommandOutput
{
    public bool IsWatched => output.IsWatched;

    public void Line(string text) => output.Line(Printable.Line(text));

    public void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows) =>
        output.Table(headers, [.. rows.Select(row => (IReadOnlyList<string>)[.. row.Select(Printable.Line)])]);

    public void Progress(string text) => output.Progress(Printable.Line(text));

    public Task<string?> AskAsync(string question, CancellationToken cancel) => output.AskAsync(Printable.Line(question), cancel);

    public bool TryRedraw() => output.TryRedraw();
}
