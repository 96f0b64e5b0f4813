namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads the keys of a file, one at a time.</summary>
/// <remarks>Bad input throws <see cref="InvalidDataException"/>. Its message is the cause, and <see cref="Line"/> is the place.</remarks>
/// <param name="type">The bucket type of all keys; null if the file names it.</param>
/// <param name="bucket">The same for the bucket.</param>
internal abstract class KeyFileReader(string? type, string? bucket) : IDisposable
{
    private const int NotesMax = 100;

    private readonly List<string> _notes = [];

    /// <summary>The line on which the current key begins.</summary>
    public long Line { get; protected set; } = 1;

    /// <summary>What <see cref="Line"/> counts. In a file that has all its keys on one line, that is something else.</summary>
    public string Unit { get; protected set; } = "line";

    /// <summary>Sentences about what the reader has guessed, and what it ignores.</summary>
    public IReadOnlyList<string> Notes => _notes;

    protected string? Type => type;

    protected string? Bucket => bucket;

    /// <summary>Chooses the format by the first character, and then by the name of the file.</summary>
    public static KeyFileReader Of(TextSource source, string? type, string? bucket, CsvOptions csv, DocumentLayout? documents)
    {
        using var start = source.Open(_ => { });
        var first = start.Read();
        while (first is ' ' or '\t' or '\r' or '\n') first = start.Read();
        var isJson = first == '{' || Path.GetExtension(source.Path).ToUpperInvariant() is ".JSON" or ".JSONL" or ".NDJSON";
        if (documents is null) return isJson ? new JsonLinesReader(source, type, bucket) : new CsvKeyReader(source, type, bucket, csv);

        // The name of a column can begin with a bracket too.
        var isArray = first == '[' && !char.IsLetter((char)start.Peek());
        return isJson || isArray
            ? new JsonDocumentReader(source, type, bucket, documents)
            : new CsvDocumentReader(source, type, bucket, csv, documents);
    }

    /// <summary>Moves to the next key. If it throws, the rest of the file cannot be read.</summary>
    public abstract bool MoveNext();

    /// <summary>Parses the current key. If it throws, later keys can still be read.</summary>
    public abstract FileKey Parse();

    public abstract void Dispose();

    protected void Note(string sentence)
    {
        if (_notes.Count < NotesMax && !_notes.Contains(sentence, StringComparer.Ordinal)) _notes.Add(sentence);
    }
}
