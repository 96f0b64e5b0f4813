using CsvHelper;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Finds the header of a CSV file, and reads the rows below it. A subclass says what their cells mean.</summary>
internal abstract class CsvRowReader(TextSource source, string? type, string? bucket, CsvOptions options) : KeyFileReader(type, bucket)
{
    /// <summary>As many as a spreadsheet has.</summary>
    public const int ColumnsMax = 16_384;

    protected const string NoHeaderAdvice = "If the file has no header, name its columns: --columns id,name";

    // The largest value in UTF-16 with every character quoted, and what the parser reads ahead.
    private const int RowBytesMax = 48 << 20;

    private CsvHeader _header = new(Line: 1, Separator: ',');
    private CsvQuoting _quoting;
    private CsvRecords? _records;
    private long _nextLine;
    private bool _hasJoinedRows;

    protected CsvCell[] Row { get; private set; } = [];

    protected char Separator => _header.Separator;

    protected bool HasHeader => options.Columns is null;

    public override bool MoveNext()
    {
        if (_records is null) ReadHeader();
        while (ReadRow())
        {
            if (Array.Exists(Row, cell => !string.IsNullOrWhiteSpace(cell.Text))) return true;
        }

        return false;
    }

    public override void Dispose() => _records?.Dispose();

    /// <summary>Runs before the first row, and must call <see cref="Start"/>.</summary>
    protected abstract void ReadHeader();

    /// <summary>Finds the header and the quoting. The header becomes the current row.</summary>
    /// <param name="needed">The columns that the header must have; null if any will do.</param>
    protected void Start(NameList? needed)
    {
        List<string> lines = [.. Lines().Take(CsvHeader.LinesMax).Select(line => line[..Math.Min(line.Length, CsvHeader.LineLengthMax)])];
        Line = 1;
        if (CsvHeader.Find(lines, _ => true) is null) throw new InvalidDataException("The file is empty.");

        _header = options.Columns is { } names ? CsvHeader.FindFirstRow(lines, names.Count) : FindHeader(lines, needed);
        _quoting = options.Quoting ?? DetectQuoting();
        Rewind();
    }

    /// <summary>Goes back to the header, which becomes the current row.</summary>
    protected void Rewind()
    {
        _records?.Dispose();
        _records = null;
        var text = source.Open(CheckSize);
        for (Line = 1; Line < _header.Line; Line++) text.ReadLine();
        _nextLine = _header.Line;
        _records = new CsvRecords(text, Separator, new CsvReaderOptions
        {
            Mode = _quoting == CsvQuoting.Quotes ? CsvMode.Rfc4180 : CsvMode.NoEscape,
            TrimWhitespace = _header.IsPadded,
        });
        if (options.Columns is { } names) Row = [.. names.Select(name => new CsvCell(name))];
        else ReadRow();
    }

    /// <summary>Says how the file is read.</summary>
    protected void NoteForm()
    {
        var separator = Separator == '\t' ? "tabs" : Excerpt.Quote($"{Separator}");
        var quoting = _quoting switch
        {
            CsvQuoting.Quotes => "Cells can be in quotes",
            CsvQuoting.None => "All quotes are text",
            _ => "All quotes are text, and backslashes begin escapes",
        };
        var option = _quoting.ToString().ToLowerInvariant();
        Note($"The file is read as {source.EncodingName}, with {separator} between cells. {quoting} (--quoting {option}).");
    }

    /// <summary>Without quotes, a space around a name is more often a slip than a part of it, and neither reading is safe.</summary>
    protected static void RequireNoOuterSpace(CsvCell cell, string column, string advice)
    {
        if (cell.IsQuoted || cell.Text.AsSpan().Trim().Length == cell.Text.Length) return;
        throw new InvalidDataException($"{column} {Excerpt.Quote(cell.Text)} begins or ends with a space. Remove the space, or {advice}.");
    }

    protected InvalidDataException TooManyCells() =>
        new($"The row has more cells than the header names. A text or number with {Excerpt.Quote($"{Separator}")} needs quotes.");

    private CsvHeader FindHeader(List<string> lines, NameList? needed)
    {
        var header = needed is null ? CsvHeader.FindAny(lines) : CsvHeader.Find(lines, cells => !needed.PlacesIn(cells).Contains(-1));
        if (header is null)
        {
            throw new InvalidDataException(
                $"There is no header with the {needed?.AsColumns}. The file begins with {Excerpt.Quote(lines[0])}. {NoHeaderAdvice}");
        }

        var places = needed?.PlacesIn(CsvHeader.CellsOf(lines[header.Line - 1], header.Separator)) ?? [];
        foreach (var (index, line) in lines.Take(header.Line - 1).Index())
        {
            Line = index + 1;
            var cells = CsvHeader.CellsOf(line, header.Separator);
            var hasKey = Array.TrueForAll(places, place => place < cells.Length && cells[place].Length > 0);
            if (hasKey && cells.Count(cell => cell.Length > 0) > 1)
            {
                throw new InvalidDataException($"This looks like a key, but the header is below, on line {header.Line}. "
                    + "If it is a title, delete it. Otherwise, move the header to the top.");
            }

            if (CsvHeader.SeparatorOf(line) is null && line.Any(char.IsLetterOrDigit))
                Note($"Line {Line} is above the header, and is ignored.");
        }

        return header;
    }

    private CsvQuoting DetectQuoting()
    {
        if (Separator is not ('\t' or '|')) return CsvQuoting.Quotes;

        var survey = new QuotingSurvey(Separator, HasHeader);
        foreach (var line in Lines().Skip(_header.Line - 1)) survey.Observe(line);
        if (survey is { MayHaveEscapes: true, Quoting: not CsvQuoting.Backslash })
            Note(@"Backslashes are text. If \n means a line break, as in files of PostgreSQL and MySQL, add --quoting backslash.");
        return survey.Quoting;
    }

    private IEnumerable<string> Lines()
    {
        using var text = source.Open(CheckSize);
        for (Line = 1; text.ReadLine() is { } line; Line++)
        {
            yield return line;
            source.BeginRecord();
        }
    }

    private bool ReadRow()
    {
        Line = _nextLine;
        source.BeginRecord();
        if (!_records!.Read()) return false;
        if (_records.CellCount > ColumnsMax) throw new InvalidDataException($"The row has more than {ColumnsMax} cells.");

        var texts = _records.Cells();
        var written = _records.Written();
        Row = _quoting switch
        {
            CsvQuoting.Quotes => CsvCell.OfQuoted(texts, written, Separator),
            CsvQuoting.None => Array.ConvertAll(texts, text => new CsvCell(text)),
            _ => Array.ConvertAll(texts, CsvCell.OfEscaped),
        };

        var lineBreaks = written.AsSpan().CountAny('\r', '\n') - written.AsSpan().Count("\r\n");
        _nextLine += lineBreaks + 1;
        if (lineBreaks > 0 && !_hasJoinedRows) NoteJoinedRows(written);
        return true;
    }

    /// <summary>Two stray quotes make one valid cell of all that is between them. Its first line then has the cells of a row.</summary>
    private void NoteJoinedRows(ReadOnlySpan<char> row)
    {
        var firstLine = row[..(row.IndexOfAny('\r', '\n') + 1)];
        var lastLine = row[(row.LastIndexOfAny('\r', '\n') + 1)..];
        _hasJoinedRows = firstLine.Count(Separator) == Row.Length - 1 && lastLine.Count(Separator) == Row.Length - 1;
        if (_hasJoinedRows) Note($"A cell in quotes joins line {Line} with lines that look like rows. If they are, add --quoting none.");
    }

    private static void CheckSize(long bytes)
    {
        if (bytes > RowBytesMax)
            throw new InvalidDataException($"The row has more than {RowBytesMax >> 20} MiB. Is a closing quote missing?");
    }
}
