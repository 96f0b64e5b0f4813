namespace GossipCluster.Cli.Transfer.Files;

/// <summary>The first line of a CSV file that names the columns which an import needs. It also shows the separator.</summary>
/// <param name="Line">Its number.</param>
/// <param name="Separator">What stands between cells.</param>
/// <param name="IsPadded">True if spaces follow each separator, so that they are no part of the cells.</param>
internal sealed record CsvHeader(int Line, char Separator, bool IsPadded)
{
    /// <summary>How many lines are searched.</summary>
    public const int LinesMax = 50;

    private const int LineLengthMax = 64 << 10;

    /// <summary>Returns null if the last of these lines is no header. The first line may name the separator, as in <c>sep=;</c>.</summary>
    public static CsvHeader? EndOf(IReadOnlyList<string> lines, string[] columns)
    {
        foreach (var separator in SeparatorOf(lines[0]) is { } named ? [named] : (char[])[',', ';', '\t', '|'])
        {
            var header = new CsvHeader(lines.Count, separator, IsPadded: false);
            if (header.PlacesIn(lines[^1], columns).Contains(-1)) continue;
            return header with { IsPadded = lines[^1].Split(separator).Skip(1).All(cell => cell is [] or [' ', ..]) };
        }

        return null;
    }

    /// <summary>The separator that a line such as <c>sep=;</c> names; null for other lines.</summary>
    public static char? SeparatorOf(string line) =>
        line.Trim('"') is [_, _, _, '=', var separator and not ('"' or ' ')] hint
        && hint.StartsWith("sep", StringComparison.OrdinalIgnoreCase) ? separator : null;

    /// <summary>The column that a cell of the header names.</summary>
    public static string ColumnOf(string cell) => cell.Trim().Trim('"', '\uFEFF').Trim().ToLowerInvariant();

    /// <summary>True if a line above the header has a key and a value, as after a sort that has moved the header.</summary>
    public bool IsData(string line, string header, string[] columns)
    {
        var cells = CellsOf(line);
        var hasColumns = PlacesIn(header, columns).All(place => place < cells.Length && cells[place].Length > 0);
        return hasColumns && cells.Count(cell => cell.Length > 0) > 1;
    }

    private IEnumerable<int> PlacesIn(string line, string[] columns) =>
        columns.Select(column => Array.IndexOf(CellsOf(line), ColumnOf(column)));

    private string[] CellsOf(string line) => Array.ConvertAll(line[..Math.Min(line.Length, LineLengthMax)].Split(Separator), ColumnOf);
}
