using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads each row of a table as a document. A first pass over the file finds the kind of each column.</summary>
internal sealed class CsvDocumentReader(TextSource source, string? type, string? bucket, DocumentLayout layout)
    : CsvRowReader(source, type, bucket)
{
    private static readonly JsonWriterOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly ArrayBufferWriter<byte> _buffer = new();
    private CsvColumn[] _columns = [];
    private int _keyPlace;
    private long _lastLine;

    public override FileKey Parse()
    {
        CheckShape();
        var column = _columns[_keyPlace];
        var cell = Row[_keyPlace];
        if (string.IsNullOrWhiteSpace(cell)) throw new InvalidDataException($"The row has no key: {FileKey.Quote(column.Name)} is empty.");

        var key = column.IsVerbatim ? cell : NameOf(cell, column.Name);
        if (column.IsNumber && key.EndsWith(".0", StringComparison.Ordinal)) key = key[..^2];
        return new FileKey(Type!, Bucket!, key, DocumentLayout.Datatype, DocumentOfRow());
    }

    protected override void ReadHeader()
    {
        var header = FindHeader([layout.Key]);
        StartAt(header);
        _columns = Array.ConvertAll(Row, cell => ColumnOf(cell.Trim(), header.Separator));
        _keyPlace = PlaceOf(layout.Key);
        CheckNames();
        while (MoveNext())
        {
            _lastLine = Line;
            foreach (var (column, cell) in _columns.Zip(Row)) column.Observe(cell, Line);
        }

        NoteKinds();
        StartAt(header);
    }

    private static bool IsSameName(string one, string other) => CsvHeader.ColumnOf(one) == CsvHeader.ColumnOf(other);

    private CsvColumn ColumnOf(string name, char separator) =>
        new(name, separator, layout.DecimalMark) { IsVerbatim = layout.TextColumns.Any(text => IsSameName(text, name)) };

    private int PlaceOf(string name) => Array.FindIndex(_columns, column => IsSameName(column.Name, name));

    private void CheckNames()
    {
        if (layout.TextColumns.Prepend(layout.Key).FirstOrDefault(name => PlaceOf(name) < 0) is { } missing)
            throw new InvalidDataException($"The header has no column {FileKey.Quote(missing)}.");

        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var column in _columns.Where(column => column.Name.Length > 0))
        {
            if (!names.Add(column.Name)) throw new InvalidDataException($"The header has the column {FileKey.Quote(column.Name)} twice.");
        }
    }

    private void NoteKinds()
    {
        if (_columns[0].Name.Length == 0) Note("The first column has no name, and is ignored.");

        var named = Array.FindAll(_columns, column => column.Name.Length > 0);
        if (DocumentLayout.NoteOnCapitals(named.Select(column => column.Name)) is { } capitals) Note(capitals);

        var numbers = string.Join(", ", named.Where(column => column.IsNumber).Select(column => FileKey.Quote(column.Name)));
        if (numbers.Length > 0) Note($"Columns with numbers: {numbers}.");
        foreach (var surprise in named.Select(column => column.Surprise).OfType<string>()) Note(surprise);
    }

    private void CheckShape()
    {
        // pandas and R write the numbers of the rows into a first column without a name.
        for (var place = 1; place < Row.Length; place++)
        {
            if (place >= _columns.Length) throw TooManyCells();
            if (_columns[place].Name.Length == 0 && !string.IsNullOrWhiteSpace(Row[place])) throw TooManyCells();
        }

        if (_columns.Skip(Row.Length).FirstOrDefault(column => column.Name.Length > 0) is { } missing)
            throw new InvalidDataException($"The row ends before the column {FileKey.Quote(missing.Name)}.");
        if (_columns.Zip(Row).All(pair => IsSameName(pair.First.Name, pair.Second)))
            throw new InvalidDataException("The row repeats the header. Delete it.");
        if (Line == _lastLine && CsvHeader.ColumnOf(Row[_keyPlace]) is "total" or "grand total" or "sum")
            throw new InvalidDataException("The last row looks like a total. Delete it. If it is a document, move it to the top.");
    }

    private JsonElement DocumentOfRow()
    {
        _buffer.ResetWrittenCount();
        using var json = new Utf8JsonWriter(_buffer, Relaxed);
        json.WriteStartObject();
        foreach (var (column, cell) in _columns.Zip(Row))
        {
            if (column.Name.Length > 0) column.Write(json, cell);
        }

        json.WriteEndObject();
        json.Flush();
        return JsonElement.Parse(_buffer.WrittenSpan);
    }
}
