using System.Globalization;
using System.Text.Json;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads CSV as spreadsheets save it. Where a row could mean two things, it refuses the row.</summary>
internal sealed class CsvKeyReader(TextSource source, string? type, string? bucket, CsvOptions options)
    : CsvRowReader(source, type, bucket, options)
{
    private static readonly string[] Known = ["type", "bucket", "key", "datatype", "value", "encoding", "initial", "expires"];

    private Int128 _sum;
    private string[] _columns = [];
    private bool _isExport;

    public override FileKey Parse()
    {
        CheckShape();
        CheckTotal();
        var encoding = Cell("encoding")?.Trim().ToLowerInvariant();
        if (encoding is not (null or "" or "base64"))
            throw new InvalidDataException($"encoding is {Excerpt.Quote(encoding)}. It must be base64, or empty for text.");
        var datatype = Cell("datatype")?.Trim().ToLowerInvariant();
        if (!_isExport && (Cell("key") is ['\'', ..] || Cell("value") is ['\'', ..]))
            Note("Apostrophes are part of the texts. Only an export, which has the column 'datatype', loses those that it has added.");

        var key = new FileKey(
            Type ?? Name("type"),
            Bucket ?? Name("bucket"),
            Name("key"),
            datatype is "" ? null : datatype,
            Value: default)
        {
            Cell = new CsvValue(Cell("value")!, encoding == "base64") { IsProtected = _isExport },
            Expires = Cell("expires") is { } expires ? FileKey.ExpiryOf(expires) : null,
            Initial = string.IsNullOrWhiteSpace(Cell("initial")) ? null : CsvValue.WholeOf(Cell("initial")!, "initial"),
        };
        return _isExport ? WithSchema(key) : key;
    }

    protected override void ReadHeader()
    {
        Start(new NameList("key,value"));
        _columns = Array.ConvertAll(Row, cell => CsvHeader.ColumnOf(cell.Text));
        _isExport = Cell("datatype") is not null;
        if (!_isExport) NoteForm();

        string[] used = _isExport ? [.. Known, .. SchemaMembers.Names] : Known;
        foreach (var column in _columns.Except(used, StringComparer.Ordinal).Where(column => column.Length > 0))
            Note($"The column {Excerpt.Quote(column)} is ignored.");
        if (Array.Find(Known, column => Array.IndexOf(_columns, column) != Array.LastIndexOf(_columns, column)) is { } twice)
            throw new InvalidDataException($"The header has the column '{twice}' twice.");
        foreach (var (column, given) in ((string, string?)[])[("key", null), ("value", null), ("type", Type), ("bucket", Bucket)])
        {
            if (given is not null || Cell(column) is not null) continue;
            var option = column is "type" or "bucket" ? $" Add it, or use --{column}." : string.Empty;
            throw new InvalidDataException($"The header has no column '{column}'.{option}");
        }
    }

    private void CheckShape()
    {
        if (Row.Length > _columns.Length) throw TooManyCells();
        if (Row.Where((cell, at) => _columns[at].Length == 0 && !string.IsNullOrWhiteSpace(cell.Text)).Any()) throw TooManyCells();
        if (_columns.Skip(Row.Length).Intersect(Known, StringComparer.Ordinal).FirstOrDefault() is { } missing)
            throw new InvalidDataException($"The row ends before the column '{missing}'.");
        if (Row.Select(cell => CsvHeader.ColumnOf(cell.Text)).SequenceEqual(_columns, StringComparer.Ordinal))
            throw new InvalidDataException("The row repeats the header. Delete it.");
    }

    /// <summary>Exports begin with the bucket type, so only a table that somebody has made can end in such a row.</summary>
    private void CheckTotal()
    {
        if (!long.TryParse(Cell("value"), CultureInfo.InvariantCulture, out var number)) return;
        if (number == _sum && number != 0 && _columns[0] == "key" && CsvHeader.ColumnOf(Row[0].Text) is "total" or "grand total" or "sum")
            throw new InvalidDataException("The row is the total of those above it. Delete it. If it is a key, move it to the top.");
        _sum += number;
    }

    private FileKey WithSchema(FileKey key)
    {
        foreach (var name in SchemaMembers.Names.Where(name => !string.IsNullOrWhiteSpace(Cell(name))))
        {
            var text = CsvText.Restore(Cell(name)!, name);
            try
            {
                // A spreadsheet writes TRUE.
                var json = bool.TryParse(text, out var flag) ? JsonSerializer.SerializeToElement(flag) : JsonElement.Parse(text);
                key = SchemaMembers.Read(key, name, json);
            }
            catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
            {
                throw new InvalidDataException($"{name} is {Excerpt.Quote(text)}, which is not valid JSON.", wrong);
            }
        }

        return key;
    }

    private string? Cell(string column) => Array.IndexOf(_columns, column) is >= 0 and var at && at < Row.Length ? Row[at].Text : null;

    private string Name(string column)
    {
        var cell = Row[Array.IndexOf(_columns, column)];
        var hasProtectedSpace = cell.Text is ['\'', .. var rest] && rest.Trim() != rest;
        if (!hasProtectedSpace) RequireNoOuterSpace(cell, column, CsvText.ApostropheAdvice);
        return _isExport || hasProtectedSpace ? CsvText.Restore(cell.Text, column) : CsvText.Keep(cell.Text, column);
    }
}
