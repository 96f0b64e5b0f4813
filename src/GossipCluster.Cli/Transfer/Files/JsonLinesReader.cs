using System.Text.Json;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Reads one JSON object on each line.</summary>
internal sealed class JsonLinesReader : KeyFileReader
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };
    private static readonly string[] Members =
        ["type", "bucket", "key", "datatype", "value", "expires", "initial", "registers", "hash_function", .. SchemaMembers.Names];

    private readonly TextSource _source;
    private readonly StreamReader _text;
    private string _line = string.Empty;

    public JsonLinesReader(TextSource source, string? type, string? bucket)
        : base(type, bucket) => (_source, _text, Line) = (source, source.Open(CheckLength), 0);

    /// <summary>A key takes several times its size while it is parsed and sent.</summary>
    public long LineBytesMax { get; init; } = Math.Min(512 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    public override bool MoveNext()
    {
        do
        {
            Line++;
            _source.BeginRecord();
            if (_text.ReadLine() is not { } line) return false;

            // Files that were joined have a byte order mark in the middle.
            _line = line.TrimStart('\uFEFF');
        }
        while (string.IsNullOrWhiteSpace(_line));
        return true;
    }

    public override FileKey Parse()
    {
        if (_line.StartsWith(JsonLinesWriter.Incomplete, StringComparison.Ordinal))
            throw new InvalidDataException("The export that wrote this file has failed, so keys are missing.");
        if (!_line.AsSpan().TrimStart().StartsWith('{'))
            throw new InvalidDataException("Each line must be one JSON object. To convert an array: jq -c '.[]'");
        try
        {
            return Parse(JsonElement.Parse(_line, Strict));
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            var position = (wrong as JsonException)?.BytePositionInLine is { } at ? $" at byte {at + 1}" : string.Empty;
            throw new InvalidDataException($"This is not valid JSON{position}: {wrong.Message.Split(" LineNumber:")[0]}", wrong);
        }
    }

    public override void Dispose() => _text.Dispose();

    private FileKey Parse(JsonElement json)
    {
        foreach (var member in json.EnumerateObject().Where(member => !Array.Exists(Members, member.NameEquals)))
        {
            if (Members.Contains(member.Name, StringComparer.OrdinalIgnoreCase))
                throw new InvalidDataException($"Write the member {Excerpt.Quote(member.Name)} in lower case.");
            Note($"The member {Excerpt.Quote(member.Name)} is ignored.");
        }

        var key = new FileKey(
            Type ?? TextOf(json, "type") ?? throw new InvalidDataException("The member 'type' is missing. Add it, or use --type."),
            Bucket ?? TextOf(json, "bucket") ?? throw new InvalidDataException("The member 'bucket' is missing. Add it, or use --bucket."),
            TextOf(json, "key") ?? throw new InvalidDataException("The member 'key' is missing."),
            TextOf(json, "datatype"),
            json.TryGetProperty("value", out var value) ? value : throw new InvalidDataException("The member 'value' is missing."))
        {
            Expires = json.TryGetProperty("expires", out _) ? FileKey.ExpiryOf(TextOf(json, "expires")) : null,
            Initial = json.TryGetProperty("initial", out var initial) ? JsonValues.Whole(initial, "initial") : null,
            Registers = TextOf(json, "registers"),
            HashFunction = TextOf(json, "hash_function"),
        };
        foreach (var name in SchemaMembers.Names)
        {
            if (json.TryGetProperty(name, out var member)) key = SchemaMembers.Read(key, name, member);
        }

        return key;
    }

    private static string? TextOf(JsonElement json, string name) =>
        json.TryGetProperty(name, out var text) && text.ValueKind != JsonValueKind.Null ? JsonValues.Text(text, name) : null;

    private void CheckLength(long bytes)
    {
        if (bytes > LineBytesMax)
            throw new InvalidDataException($"The line has more than {LineBytesMax} bytes, too many for this process.");
    }
}
