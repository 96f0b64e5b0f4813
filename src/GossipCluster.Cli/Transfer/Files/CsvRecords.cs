using System.Text;
using CsvHelper;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Splits a text into records and cells. An empty line is a record too.</summary>
internal sealed class CsvRecords : IDisposable
{
    // The parser accepts only separators from ASCII. Another one changes places with this character while the parser reads.
    private const char StandIn = '\u001F';

    private readonly CsvReader _reader;
    private readonly char _separator;

    /// <param name="text">It is disposed with this object.</param>
    /// <param name="separator">The character between cells.</param>
    /// <param name="options">The other options of the parser.</param>
    public CsvRecords(TextReader text, char separator, CsvReaderOptions options)
    {
        _separator = separator;
        var isAscii = char.IsAscii(separator);
        _reader = CsvReader.Create(
            isAscii ? text : new SwappedText(text, separator),
            options with { Separator = isAscii ? separator : StandIn, HasHeader = false, SkipEmptyLines = false });
    }

    public int CellCount => _reader.FieldCount;

    public bool Read() => _reader.Read();

    /// <summary>The cells of the current record, without their quotes.</summary>
    public string[] Cells() => Array.ConvertAll(_reader.Current.ToArray(), Restore);

    /// <summary>The current record as it was written, without the line break at its end.</summary>
    public string Written() => Restore(Encoding.UTF8.GetString(_reader.RawRecord));

    public void Dispose() => _reader.Dispose();

    private static void Swap(Span<char> text, char separator)
    {
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == separator) text[at] = StandIn;
            else if (text[at] == StandIn) text[at] = separator;
        }
    }

    private string Restore(string text)
    {
        if (char.IsAscii(_separator)) return text;

        var letters = text.ToCharArray();
        Swap(letters, _separator);
        return new string(letters);
    }

    /// <summary>The parser reads only blocks, and all reads of blocks reach this one method.</summary>
    private sealed class SwappedText(TextReader text, char separator) : TextReader
    {
        public override int Read(char[] buffer, int index, int count)
        {
            var length = text.Read(buffer, index, count);
            Swap(buffer.AsSpan(index, length), separator);
            return length;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) text.Dispose();
            base.Dispose(disposing);
        }
    }
}
