namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Finds the quoting of a table with tabs or bars. Spreadsheets quote its cells, but most other programs do not.</summary>
/// <param name="separator">What stands between cells.</param>
/// <param name="hasHeader">False if the first line is a row.</param>
internal sealed class QuotingSurvey(char separator, bool hasHeader)
{
    private readonly HashSet<int> _columnsWithQuotedCells = [];
    private readonly HashSet<int> _columnsWithBareCells = [];
    private int? _width;
    private bool _beginsQuoted;
    private bool _hasOtherWidth;
    private long _cellsWithPlainQuotes;
    private long _cellsWithDoubledQuotes;
    private bool _hasSqlNull;
    private bool _hasBackslash;
    private bool _hasPlainBackslash;

    /// <summary>True if the file has backslashes, and each could begin an escape.</summary>
    public bool MayHaveEscapes => _hasBackslash && !_hasPlainBackslash;

    public CsvQuoting Quoting
    {
        get
        {
            // Without quotes, a cell cannot hide a separator or a line break, so all lines have the same number of cells.
            if (_hasOtherWidth || _beginsQuoted) return CsvQuoting.Quotes;

            // With OPTIONALLY ENCLOSED BY, MySQL quotes all cells of a text column, and still writes \N.
            var hasQuotedColumn = !_columnsWithQuotedCells.IsSubsetOf(_columnsWithBareCells);
            if (hasQuotedColumn && _cellsWithPlainQuotes == 0) return CsvQuoting.Quotes;

            var isFromDatabase = _hasSqlNull && _cellsWithDoubledQuotes == 0;
            if (!isFromDatabase && _cellsWithPlainQuotes <= _cellsWithDoubledQuotes) return CsvQuoting.Quotes;
            return _hasSqlNull && MayHaveEscapes ? CsvQuoting.Backslash : CsvQuoting.None;
        }
    }

    /// <summary>Call it for each line, beginning with the header.</summary>
    public void Observe(ReadOnlySpan<char> line)
    {
        if (line.IsWhiteSpace()) return;

        var isHeader = hasHeader && _width is null;
        if (!isHeader) ObserveColumns(line);

        var width = line.Count(separator) + 1;
        if (_width is null) _beginsQuoted = line is ['"', .., '"'];
        _width ??= width;
        _hasOtherWidth |= width != _width;
        if (!line.ContainsAny('"', '\\')) return;

        foreach (var cell in line.Split(separator))
        {
            ObserveQuotes(line[cell].Trim(' '));
            ObserveBackslashes(line[cell]);
        }
    }

    private void ObserveColumns(ReadOnlySpan<char> row)
    {
        var place = 0;
        foreach (var range in row.Split(separator))
        {
            var cell = row[range].Trim(' ');
            if (cell.StartsWith('"')) _columnsWithQuotedCells.Add(place);
            else if (cell is not ("" or CsvCell.SqlNull)) _columnsWithBareCells.Add(place);

            place++;
            if (place == CsvRowReader.ColumnsMax) return;
        }
    }

    private void ObserveQuotes(ReadOnlySpan<char> cell)
    {
        var quotes = cell.Count('"');
        if (quotes == 0) return;

        var isWellFormed = cell is ['"', .. var inside, '"'] && quotes == 2 + (2 * inside.Count("\"\""));
        if (!isWellFormed) _cellsWithPlainQuotes++;
        else if (quotes > 2) _cellsWithDoubledQuotes++;
    }

    private void ObserveBackslashes(ReadOnlySpan<char> cell)
    {
        if (cell is CsvCell.SqlNull)
        {
            _hasSqlNull = true;
        }
        else if (cell.Contains('\\'))
        {
            _hasBackslash = true;
            _hasPlainBackslash |= CsvCell.HasPlainBackslash(cell.ToString());
        }
    }
}
