using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads each row of a table as a document. A first pass over the file finds the kind of each column.</summary>
internal sealed class CsvDocumentReader(TextSource source, string? type, string? bucket, CsvOptions options, DocumentLayout layout)
    : CsvRowReader(source, type, bucket, options)
{
    private static readonly JsonWriterOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly TextSource _source = source;
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private string[] _header = [];
    private CsvColumn[] _columns = [];
    private int[] _keyPlaces = [];
    private bool _isHeaderQuoted;
    private bool _hasRowNumbers;
    private char? _markOfFile;
    private long? _lineOfTotal;
    private long _count;

    public override FileKey Parse()
    {
        _count++;
        CheckShape();
        var key = layout.Key is null ? DocumentKeys.Generate(_source, _count) : KeyOfRow();
        return new FileKey(Type!, Bucket!, key, DocumentLayout.Datatype, DocumentOfRow());
    }

    protected override void ReadHeader()
    {
        var keyNames = layout.Key is null ? null : new NameList(layout.Key);
        Start(keyNames);
        NoteForm();
        _header = Array.ConvertAll(Row, cell => cell.Text.Trim());
        _isHeaderQuoted = Array.TrueForAll(Row, cell => cell.IsQuoted || cell.Text.Length == 0);
        _keyPlaces = keyNames?.RequireIn(_header) ?? [];
        if (keyNames is null) CheckGuessedHeader();

        _columns = [.. ColumnsOfHeader()];
        CheckNames();
        ObserveRows();
        ChooseKinds();
        NoteKinds();
        Rewind();
    }

    /// <summary>No name of a key has confirmed the header, so it could be the first row.</summary>
    private void CheckGuessedHeader()
    {
        var names = Excerpt.Quote(string.Join(", ", _header));
        if (_header[0].Any(char.IsDigit) && !_header[0].Any(char.IsLetter))
            throw new InvalidDataException($"{names} looks like a row. {NoHeaderAdvice}");

        Note($"The columns are {names}.");
        Note(DocumentKeys.NoteOnGenerated(_source));
    }

    private IEnumerable<CsvColumn> ColumnsOfHeader()
    {
        var textPlaces = new NameList(layout.TextColumns).RequireIn(_header);
        foreach (var (place, name) in _header.Index())
        {
            var isUnnamed = place == 0 && name.Length == 0 && !_header.Contains(NameList.UnnamedColumn, StringComparer.OrdinalIgnoreCase);
            yield return new CsvColumn(new CsvCell(isUnnamed ? NameList.UnnamedColumn : name, _isHeaderQuoted), layout)
            {
                IsVerbatim = textPlaces.Contains(place),
                IsKey = _keyPlaces is [var only] && only == place,
            };
        }
    }

    private void CheckNames()
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in _header.Where(name => name.Length > 0))
        {
            if (!names.Add(name)) throw new InvalidDataException($"The header has the column {Excerpt.Quote(name)} twice.");
        }
    }

    private void ObserveRows()
    {
        var totals = new TotalRows(_keyPlaces);
        while (MoveNext())
        {
            _lineOfTotal = totals.Observe(Row) ? Line : null;
            foreach (var (column, cell) in _columns.Zip(Row)) column.Observe(cell, Line, Separator);
        }
    }

    private void ChooseKinds()
    {
        var quotesMarkTexts = (_isHeaderQuoted || !HasHeader) && Array.Exists(_columns, column => column.HasBareNumbers);

        // R also quotes the numbers of its rows, whose column has no name.
        foreach (var (column, name) in _columns.Zip(_header)) column.ChooseKind(quotesMarkTexts && name.Length > 0);

        var usesNull = _columns.SelectMany(column => column.DroppedWords).Contains(CsvColumn.NullKeyword, StringComparer.Ordinal);
        foreach (var column in _columns) column.FileUsesNullKeyword = usesNull;

        // pandas and R write the numbers of the rows into a first column without a name, or else their labels.
        _hasRowNumbers = _header[0].Length == 0 && _columns[0] is { IsNumber: true, Numbers.ArePlain: true } && !_keyPlaces.Contains(0);

        // Semicolons suggest a decimal comma, so a column such as a size of 1.5 proves nothing about 1.250 in another.
        char?[] marks = [.. _columns.Where(column => column.IsNumber).Select(column => column.Numbers.Mark).OfType<char>().Distinct()];
        _markOfFile = (Separator, marks) is (';', [',']) or ('\t' or '|', ['.']) ? marks[0] : null;
    }

    private void NoteKinds()
    {
        if (_hasRowNumbers) Note($"The first column has no name, and is ignored. To keep it, add --text {NameList.UnnamedColumn}.");
        else if (_columns[0].Name != _header[0]) Note($"The first column has no name, and becomes '{NameList.UnnamedColumn}'.");

        foreach (var note in ColumnNotes.Of([.. _columns.Where((_, place) => IsMember(place))])) Note(note);
    }

    private bool IsMember(int place) => _columns[place].Name.Length > 0 && !(place == 0 && _hasRowNumbers);

    private void CheckShape()
    {
        for (var place = _hasRowNumbers ? 1 : 0; place < Row.Length; place++)
        {
            if (place >= _columns.Length) throw TooManyCells();
            if (_columns[place].Name.Length == 0 && !string.IsNullOrWhiteSpace(Row[place].Text)) throw TooManyCells();
        }

        if (_header.Skip(Row.Length).FirstOrDefault(name => name.Length > 0) is { } missing)
            throw new InvalidDataException($"The row ends before the column {Excerpt.Quote(missing)}.");
        if (_header.Zip(Row).All(pair => CsvHeader.ColumnOf(pair.First) == CsvHeader.ColumnOf(pair.Second.Text)))
            throw new InvalidDataException("The row repeats the header. Delete it.");
        if (Line == _lineOfTotal)
            throw new InvalidDataException("The last row looks like a total. Delete it. If it is a document, move it to the top.");
    }

    /// <summary>Some parts of a combined key can be empty, such as the state of a country that has none.</summary>
    private string KeyOfRow()
    {
        var parts = Array.ConvertAll(_keyPlaces, place => KeyPartOf(_columns[place], Row[place]));
        if (Array.TrueForAll(parts, part => part.Length == 0))
            throw new InvalidDataException($"The row has no key: {Excerpt.Quote(layout.Key!)} is empty.");
        return DocumentKeys.Combine(parts);
    }

    private static string KeyPartOf(CsvColumn column, CsvCell cell)
    {
        if (column.IsMissing(cell) || string.IsNullOrWhiteSpace(cell.Text)) return string.Empty;
        if (!column.IsVerbatim) RequireNoOuterSpace(cell, column.Name, "name the column in --text");
        return column.TextOf(cell);
    }

    private JsonElement DocumentOfRow()
    {
        _buffer.ResetWrittenCount();
        using var json = new Utf8JsonWriter(_buffer, Relaxed);
        json.WriteStartObject();
        for (var place = 0; place < Row.Length; place++)
        {
            if (IsMember(place)) _columns[place].Write(json, Row[place], Separator, _markOfFile);
        }

        json.WriteEndObject();
        json.Flush();
        return JsonElement.Parse(_buffer.WrittenSpan);
    }
}
