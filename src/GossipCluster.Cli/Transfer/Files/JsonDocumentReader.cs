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
    private readonly string _keyName;
    private readonly bool _isOneLine;
    private string _object = string.Empty;
    private long _count;

    public JsonDocumentReader(TextSource source, string? type, string? bucket, DocumentLayout layout)
        : base(type, bucket)
    {
        _source = source;
        _keyName = layout.Key;
        _isOneLine = IsArrayOnOneLine(source);
        _text = source.Open(CheckSize);
        _objects = new JsonObjects(_text);
        if (_isOneLine) Unit = "object";
        if (layout.TextColumns.Count > 0 || layout.DecimalMark is not null) Note("--text and --decimal are ignored for JSON.");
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
            return new FileKey(Type!, Bucket!, KeyOf(document), DocumentLayout.Datatype, document);
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            if (!_isOneLine) Line += (wrong as JsonException)?.LineNumber ?? 0;
            var cause = wrong.Message.Split([" LineNumber:", " which is not supported in this mode"], StringSplitOptions.None)[0];
            throw new InvalidDataException($"This is not valid JSON: {cause}", wrong);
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

    private string KeyOf(JsonElement document)
    {
        var key = document;
        foreach (var name in KeyPath())
        {
            if (key.ValueKind != JsonValueKind.Object || !key.TryGetProperty(name, out var member)) throw NoKey(document);
            key = member;
        }

        if (key.ValueKind == JsonValueKind.String) return JsonValues.Text(key, "The key");
        if (key.ValueKind == JsonValueKind.Number) return key.GetRawText();

        var advice = key.ValueKind == JsonValueKind.Object ? " Name a member inside it with a pointer, such as --key '/_id/$oid'." : null;
        throw new InvalidDataException($"The key must be a string or a number, not {FileKey.Quote(key.GetRawText())}.{advice}");
    }

    private IEnumerable<string> KeyPath()
    {
        if (!_keyName.StartsWith('/')) return [_keyName];
        return _keyName[1..].Split('/')
            .Select(name => name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
    }

    private InvalidDataException NoKey(JsonElement document)
    {
        var members = document.EnumerateObject();
        var names = FileKey.Quote(string.Join(", ", members.Select(member => member.Name)));
        var mayBeEnvelope = _count == 1 && members.Any(member => member.Value.ValueKind == JsonValueKind.Array);
        var advice = mayBeEnvelope ? " If the documents are in an array inside it, save that array as a file: jq .MEMBER" : null;
        return new InvalidDataException($"The object has no member {FileKey.Quote(_keyName)} for its key. It has {names}.{advice}");
    }
}
