using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A cell of a table.</summary>
/// <param name="Text">Its content, without the quotes around it and without escapes.</param>
/// <param name="IsQuoted">True if it had quotes or escapes. That is how databases tell the text NULL from a missing value.</param>
internal readonly partial record struct CsvCell(string Text, bool IsQuoted = false)
{
    /// <summary>What PostgreSQL and MySQL write for a missing value.</summary>
    public const string SqlNull = @"\N";

    /// <summary>Finds out which cells of a parsed row were in quotes. The parser does not say.</summary>
    public static CsvCell[] OfQuoted(string[] texts, ReadOnlySpan<char> row, char separator)
    {
        var cells = new CsvCell[texts.Length];
        foreach (var (place, text) in texts.Index())
        {
            row = row.TrimStart(' ');
            var isQuoted = row.StartsWith('"');
            if (isQuoted)
            {
                // The parser accepts a quote that is not closed, and text after a closing quote.
                var written = $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
                if (!row.StartsWith(written, StringComparison.Ordinal)) throw BadQuotes();
                row = row[written.Length..];
                if (row.TrimStart(' ') is [var next, ..] && next != separator) throw BadQuotes();
            }

            row = row[(row.IndexOf(separator) + 1)..];
            cells[place] = new CsvCell(text, isQuoted);
        }

        return cells;
    }

    /// <summary>Resolves the escapes of <see cref="CsvQuoting.Backslash"/>.</summary>
    public static CsvCell OfEscaped(string escaped)
    {
        var text = Escape().Replace(escaped, escape => Regex.Unescape(escape.Value));
        return new CsvCell(text, IsQuoted: text.Length < escaped.Length);
    }

    /// <summary>True if a backslash begins no escape, as in a path of Windows.</summary>
    public static bool HasPlainBackslash(string text) => Escape().Replace(text, string.Empty).Contains('\\');

    private static InvalidDataException BadQuotes() => new(
        "A quote is not closed, or is in the wrong place. Put the whole cell in quotes, and double the quotes inside it. "
        + "If all quotes of the file are text, add --quoting none.");

    [GeneratedRegex(@"\\[\\bfnrtv]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Escape();
}
