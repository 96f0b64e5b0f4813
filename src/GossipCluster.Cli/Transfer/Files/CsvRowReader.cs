using System.Globalization;
using CsvHelper;
using CsvHelper.Configuration;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Finds the header of a CSV file, and reads the rows below it. A subclass says what their cells mean.</summary>
internal abstract class CsvRowReader : KeyFileReader
{
    // The largest value in UTF-16 with every character quoted, and what the parser reads ahead.
    private const int RowBytesMax = 48 << 20;

    // As many as a spreadsheet has.
    private const int ColumnsMax = 16_384;

    private readonly TextSource _source;
    private StreamReader _text;
    private CsvParser? _parser;
    private long _linesAbove;

    protected CsvRowReader(TextSource source, string? type, string? bucket)
        : base(type, bucket) => (_source, _text) = (source, source.Open(CheckSize));

    protected string[] Row { get; private set; } = [];

    public override bool MoveNext()
    {
        if (_parser is null) ReadHeader();
        while (ReadRow())
        {
            if (!Array.TrueForAll(Row, string.IsNullOrWhiteSpace)) return true;
        }

        return false;
    }

    public override void Dispose()
    {
        _parser?.Dispose();
        _text.Dispose();
    }

    /// <summary>Runs before the first row, and must call <see cref="StartAt"/>.</summary>
    protected abstract void ReadHeader();

    /// <summary>Finds the first line that names all these columns.</summary>
    protected CsvHeader FindHeader(string[] columns)
    {
        var lines = new List<string>();
        while (lines.Count < CsvHeader.LinesMax && _text.ReadLine() is { } next)
        {
            lines.Add(next);
            if (CsvHeader.EndOf(lines, columns) is not { } header) continue;
            foreach (var (index, line) in lines.SkipLast(1).Index())
            {
                Line = index + 1;
                if (header.IsData(line, next, columns))
                {
                    throw new InvalidDataException($"This looks like a key, but the header is below, on line {header.Line}. "
                        + "If it is a title, delete it. Otherwise, move the header to the top.");
                }

                if (CsvHeader.SeparatorOf(line) is null && line.Any(char.IsLetterOrDigit))
                    Note($"Line {Line} is above the header, and is ignored.");
            }

            return header;
        }

        var names = $"{(columns.Length == 1 ? "column" : "columns")} {string.Join(" and ", columns.Select(FileKey.Quote))}";
        throw new InvalidDataException(lines.Count == 0 ? "The file is empty."
            : $"There is no header with the {names}. The file begins with {FileKey.Quote(lines[0])}.");
    }

    /// <summary>Goes to the header, which becomes the current row.</summary>
    protected void StartAt(CsvHeader header)
    {
        (_linesAbove, Line) = (header.Line - 1, header.Line);
        _parser?.Dispose();
        _text.Dispose();
        _text = _source.Open(CheckSize);
        for (var line = 1; line < header.Line; line++) _text.ReadLine();
        _parser = new CsvParser(_text, new CsvConfiguration(CultureInfo.InvariantCulture)
        {
            Delimiter = $"{header.Separator}",
            IgnoreBlankLines = false,
            TrimOptions = header.IsPadded ? TrimOptions.Trim : TrimOptions.None,
            BadDataFound = _ => throw BadQuotes(),
        });
        ReadRow();
    }

    /// <summary>A space around a name is more often a slip than a part of it, and neither reading is safe.</summary>
    protected static string NameOf(string cell, string column)
    {
        return cell.StartsWith('\'') || cell.AsSpan().Trim().Length == cell.Length ? CsvText.Restore(cell, column)
            : throw new InvalidDataException(
                $"{column} {FileKey.Quote(cell)} begins or ends with a space. Remove the space, or put an apostrophe before the {column}.");
    }

    protected InvalidDataException TooManyCells() =>
        new($"The row has more cells than the header names. A text or number with {FileKey.Quote(_parser!.Delimiter)} needs quotes.");

    private bool ReadRow()
    {
        Line = _linesAbove + _parser!.RawRow + 1;
        _source.BeginRecord();
        if (!_parser.Read()) return false;

        // The parser accepts a file that ends inside quotes, if its last character is a quote.
        if (_parser.RawRecord.AsSpan().Count('"') % 2 != 0) throw BadQuotes();
        Row = _parser.Record!;
        return true;
    }

    private void CheckSize(long bytes)
    {
        if (bytes > RowBytesMax)
            throw new InvalidDataException($"The row has more than {RowBytesMax >> 20} MiB. Is a closing quote missing?");
        if (_parser?.Count > ColumnsMax) throw new InvalidDataException($"The row has more than {ColumnsMax} cells.");
    }

    private static InvalidDataException BadQuotes() =>
        new("A quote is not closed, or is in the wrong place. Put the whole cell in quotes, and double the quotes inside it.");
}
