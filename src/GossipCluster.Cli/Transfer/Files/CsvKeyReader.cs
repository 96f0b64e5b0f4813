using System.Globalization;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads CSV as spreadsheets save it. Where a row could mean two things, it refuses the row.</summary>
internal sealed class CsvKeyReader(TextSource source, string? type, string? bucket) : CsvRowReader(source, type, bucket)
{
    private static readonly string[] Known = ["type", "bucket", "key", "datatype", "value", "encoding", "initial", "expires"];

    private Int128 _sum;
    private string[] _columns = [];

    public override FileKey Parse()
    {
        CheckShape();
        CheckTotal();
        var encoding = Cell("encoding")?.Trim().ToLowerInvariant();
        if (encoding is not (null or "" or "base64"))
            throw new InvalidDataException($"encoding is {FileKey.Quote(encoding)}. It must be base64, or empty for text.");
        var datatype = Cell("datatype")?.Trim().ToLowerInvariant();
        return new FileKey(
            Type ?? Name("type"),
            Bucket ?? Name("bucket"),
            Name("key"),
            datatype is "" ? null : datatype,
            Value: default)
        {
            Cell = new CsvValue(Cell("value")!, encoding == "base64"),
            Expires = Cell("expires") is { } expires ? FileKey.ExpiryOf(expires) : null,
            Initial = string.IsNullOrWhiteSpace(Cell("initial")) ? null : CsvValue.WholeOf(Cell("initial")!, "initial"),
        };
    }

    protected override void ReadHeader()
    {
        StartAt(FindHeader(["key", "value"]));
        _columns = Array.ConvertAll(Row, CsvHeader.ColumnOf);
        foreach (var column in _columns.Except(Known, StringComparer.Ordinal).Where(column => column.Length > 0))
            Note($"The column {FileKey.Quote(column)} is ignored.");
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
        if (Row.Length > _columns.Length || Row.Where((cell, at) => _columns[at].Length == 0 && !string.IsNullOrWhiteSpace(cell)).Any())
            throw TooManyCells();
        if (_columns.Skip(Row.Length).Intersect(Known, StringComparer.Ordinal).FirstOrDefault() is { } missing)
            throw new InvalidDataException($"The row ends before the column '{missing}'.");
        if (Row.Length == _columns.Length && Row.Select(CsvHeader.ColumnOf).SequenceEqual(_columns, StringComparer.Ordinal))
            throw new InvalidDataException("The row repeats the header. Delete it.");
    }

    /// <summary>Exports begin with the bucket type, so only a table that somebody has made can end in such a row.</summary>
    private void CheckTotal()
    {
        if (!long.TryParse(Cell("value"), CultureInfo.InvariantCulture, out var number)) return;
        if (number == _sum && number != 0 && _columns[0] == "key" && CsvHeader.ColumnOf(Row[0]) is "total" or "grand total" or "sum")
            throw new InvalidDataException("The row is the total of those above it. Delete it. If it is a key, move it to the top.");
        _sum += number;
    }

    private string? Cell(string column) => Array.IndexOf(_columns, column) is >= 0 and var place ? Row[place] : null;

    private string Name(string column) => NameOf(Cell(column)!, column);
}
