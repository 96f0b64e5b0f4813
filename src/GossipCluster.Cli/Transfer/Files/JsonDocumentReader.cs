using System.Text.Json;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads each object of JSON Lines or of a JSON array as a document. An object can have several lines.</summary>
internal sealed class JsonDocumentReader : KeyFileReader
{
    // The body of the largest operation, indented and in UTF-16.
    private const int ObjectBytesMax = 48 << 20;
    private const int StartLength = 64 << 10;

    private static readonly JsonDocumentOptions Options = new() { AllowDuplicateProperties = false };

    private readonly TextSource _source;
    private readonly StreamReader _text;
    private readonly JsonObjects _objects;
    private readonly JsonKey? _key;
    private readonly bool _keepsWrappers;
    private readonly bool _isOneLine;
    private string _object = string.Empty;
    private long _count;

    public JsonDocumentReader(TextSource source, string? type, string? bucket, DocumentLayout layout)
        : base(type, bucket)
    {
        _source = source;
        _key = layout.Key is null ? null : new JsonKey(new NameList(layout.Key));
        _keepsWrappers = layout.KeepsWrappers || layout.KeyLeadsIntoWrapper;
        _isOneLine = IsArrayOnOneLine(source);
        _text = source.Open(CheckSize);
        _objects = new JsonObjects(_text);
        if (_isOneLine) Unit = "object";
        if (_key is null) Note(DocumentKeys.NoteOnGenerated(source));
        if (layout is { KeyLeadsIntoWrapper: true, KeepsWrappers: false })
            Note("MongoDB's wrappers stay in the documents, because --key leads into one. For plain values, use a key such as _id.");
        if (layout is not { TextColumns: "", DecimalMark: null, NullText: null })
            Note("--text, --decimal and --null are ignored for JSON.");
    }

    public override bool MoveNext()
    {
        _source.BeginRecord();
        if (_count == 0 && _text.EndOfStream) throw new InvalidDataException("The file is empty.");
        if (!_objects.SkipSeparators()) return false;

        _count++;
        Line = _isOneLine ? _count : _objects.Line;
        _object = _objects.ReadObject();
        return true;
    }

    public override FileKey Parse()
    {
        try
        {
            var document = JsonElement.Parse(_object, Options);
            var names = document.EnumerateObject().Select(member => member.Name);
            if (_count == 1 && DocumentLayout.NoteOnCapitals(names) is { } capitals) Note(capitals);

            var key = _key?.Of(document, isFirst: _count == 1) ?? DocumentKeys.Generate(_source, _count);
            return new FileKey(Type!, Bucket!, key, DocumentLayout.Datatype, WithoutWrappers(document));
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            if (!_isOneLine) Line += (wrong as JsonException)?.LineNumber ?? 0;
            var cause = wrong.Message.Split([" LineNumber:", " which is not supported in this mode"], StringSplitOptions.None)[0];
            var isFromShell = _object.Contains("ObjectId(", StringComparison.Ordinal);
            var advice = isFromShell ? " MongoDB's shell does not print JSON. Use mongoexport, or EJSON.stringify." : null;
            throw new InvalidDataException($"This is not valid JSON: {cause}{advice}", wrong);
        }
    }

    public override void Dispose() => _text.Dispose();

    private static bool IsArrayOnOneLine(TextSource source)
    {
        using var text = source.Open(_ => { });
        var buffer = new char[StartLength];
        var start = buffer.AsSpan(0, text.ReadBlock(buffer)).Trim();
        return start is ['[', ..] && !start.ContainsAny('\r', '\n');
    }

    private static void CheckSize(long bytes)
    {
        if (bytes > ObjectBytesMax)
            throw new InvalidDataException($"The object has more than {ObjectBytesMax >> 20} MiB. Is a closing brace missing?");
    }

    private JsonElement WithoutWrappers(JsonElement document)
    {
        if (_keepsWrappers || !_object.Contains('$') || !ExtendedJson.HasWrappers(document)) return document;

        Note(ExtendedJson.Note);
        return ExtendedJson.Unwrap(document);
    }
}
