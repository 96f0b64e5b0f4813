using CsvHelper;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>The line on which the table of a CSV file begins. It also shows the separator.</summary>
/// <param name="Line">Its number.</param>
/// <param name="Separator">What stands between cells.</param>
/// <param name="IsPadded">True if spaces follow each separator, so that they are no part of the cells.</param>
internal sealed record CsvHeader(int Line, char Separator, bool IsPadded = false)
{
    /// <summary>How many lines are searched.</summary>
    public const int LinesMax = 50;

    /// <summary>How much of each line is searched.</summary>
    public const int LineLengthMax = 64 << 10;

    /// <summary>Finds the first line whose cells fit; null if there is none.</summary>
    public static CsvHeader? Find(IReadOnlyList<string> lines, Func<string[], bool> fits)
    {
        foreach (var (index, line) in lines.Index())
        {
            if (string.IsNullOrWhiteSpace(line) || SeparatorOf(line) is not null) continue;
            foreach (var separator in SeparatorsAt(lines, index))
            {
                if (fits(CellsOf(line, separator))) return new CsvHeader(index + 1, separator, ArePadded([line], separator));
            }
        }

        return null;
    }

    /// <summary>Finds a header of which no name is known. A title has only one cell, but so has the header of a single column.</summary>
    public static CsvHeader? FindAny(IReadOnlyList<string> lines)
    {
        var first = Find(lines, _ => true);
        var wide = Find(lines, cells => cells.Skip(1).Any(cell => cell.Length > 0));
        if (wide is null) return first;

        var below = lines.Skip(wide.Line).Where(line => !string.IsNullOrWhiteSpace(line)).ToList();
        var isTable = 2 * below.Count(line => line.Contains(wide.Separator)) > below.Count;
        return isTable ? wide : first;
    }

    /// <summary>For a file that has rows and no header. Its first line is a row even if it has the wrong number of cells.</summary>
    public static CsvHeader FindFirstRow(IReadOnlyList<string> lines, int width)
    {
        var first = Find(lines, _ => true)!;
        var fitting = Find(lines, cells => cells.Length == width) ?? first;

        // Unlike a name, a text can begin with a space, so the rows must agree.
        var rows = lines.Skip(first.Line - 1).Where(line => CellsOf(line, fitting.Separator).Length == width);
        return new CsvHeader(first.Line, fitting.Separator, ArePadded(rows, fitting.Separator));
    }

    /// <summary>The separator that a line such as <c>sep=;</c> names; null for other lines.</summary>
    public static char? SeparatorOf(string line) =>
        line.Trim('"') is [_, _, _, '=', var separator and not ('"' or ' ')] hint
        && hint.StartsWith("sep", StringComparison.OrdinalIgnoreCase) ? separator : null;

    /// <summary>The column that a cell of the header names.</summary>
    public static string ColumnOf(string cell) => cell.Trim().Trim('"', '\uFEFF').Trim().ToLowerInvariant();

    /// <summary>The cells of a line, each as <see cref="ColumnOf"/> gives it.</summary>
    public static string[] CellsOf(string line, char separator)
    {
        using var records = new CsvRecords(new StringReader(line), separator, new CsvReaderOptions { TrimWhitespace = true });
        return records.Read() ? Array.ConvertAll(records.Cells(), ColumnOf) : [];
    }

    private static bool ArePadded(IEnumerable<string> lines, char separator)
    {
        var later = lines.SelectMany(line => WithoutQuotedText(line).Split(separator).Skip(1)).Where(cell => cell.Length > 0).ToList();
        return later.Count > 0 && later.TrueForAll(cell => cell[0] == ' ');

        static string WithoutQuotedText(string line) => string.Join('"', line.Split('"').Where((_, index) => index % 2 == 0));
    }

    /// <summary>The separators that a line can have. First comes the one that gives most lines below it as many cells.</summary>
    private static IEnumerable<char> SeparatorsAt(IReadOnlyList<string> lines, int index)
    {
        if (SeparatorOf(lines[0]) is { } named) return [named];

        // Texts and numbers contain commas, so the comma loses a tie.
        return "\t;|,".Where(separator => CellsOf(lines[index], separator).Length > 1).OrderByDescending(LinesAsWide).DefaultIfEmpty(',');

        int LinesAsWide(char separator)
        {
            var width = CellsOf(lines[index], separator).Length;
            return lines.Skip(index).Count(line => CellsOf(line, separator).Length == width);
        }
    }
}
