using System.Buffers;
using System.Globalization;
using CsvHelper;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Writes keys with flat values as CSV by RFC 4180.</summary>
internal sealed class CsvKeyWriter : IDisposable
{
    private static readonly SearchValues<char> Special = SearchValues.Create(",;\t\r\n\"");

    private readonly CsvWriter _csv;
    private readonly string[] _columns;

    /// <summary>Writes the header, with the columns that keys of this data type need, and some <see cref="SchemaMembers"/>.</summary>
    public CsvKeyWriter(TextWriter text, string datatype, params IEnumerable<string> schemaColumns)
    {
        // Without a byte order mark, Excel does not read the file as UTF-8.
        text.Write('\uFEFF');
        _csv = CsvWriter.Create(text, CsvWriterOptions.Default, leaveOpen: true);
        string[] ofDatatype = datatype switch { "limit" => ["initial"], "register" or "string" => ["encoding"], _ => [] };
        _columns = ["type", "bucket", "key", "datatype", "value", .. ofDatatype, "expires", .. schemaColumns];
        WriteRow(_columns);
    }

    /// <exception cref="CommandException">The value is not flat.</exception>
    public void Write(FileKey key)
    {
        if (!CsvValue.IsFlat(key.Datatype!))
            throw new CommandException($"{key.Name} is a {key.Datatype}, which does not fit into a cell. Use JSON Lines, or --prefix.");
        var value = CsvValue.Of(key.Value);
        WriteRow(_columns.Select(column => column switch
        {
            "type" => CsvText.Protect(key.Type),
            "bucket" => CsvText.Protect(key.Bucket),
            "key" => CsvText.Protect(key.Key),
            "datatype" => key.Datatype,
            "value" => value.Text,
            "initial" => key.Initial?.ToString(CultureInfo.InvariantCulture),
            "encoding" => value.IsBase64 ? "base64" : null,
            "expires" => key.ExpiresText,
            _ => CsvText.Protect(SchemaMembers.JsonOf(key, column) ?? string.Empty),
        }));
    }

    public void Dispose() => _csv.Dispose();

    private void WriteRow(IEnumerable<string?> cells)
    {
        // LibreOffice also splits at semicolons and tabs, unless they are in quotes.
        foreach (var cell in cells)
        {
            var needsQuotes = cell.AsSpan().ContainsAny(Special) || cell is [.., ' '];
            _csv.WriteField(cell, needsQuotes ? CsvHelper.CsvQuoting.Always : CsvHelper.CsvQuoting.WhenNeeded);
        }

        _csv.EndRecord();
    }
}
