using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Transfer;

/// <summary>Which columns of a table the import takes for numbers, and which for text.</summary>
/// <remarks>An index tells 5 from "5". A wrong guess would therefore let a value pass that a stored document has.</remarks>
internal sealed class GuessedKinds
{
    private readonly Dictionary<string, JsonValueKind> _kinds = new(StringComparer.Ordinal);

    public void Observe(JsonElement row)
    {
        foreach (var member in row.EnumerateObject()) _kinds[member.Name] = member.Value.ValueKind;
    }

    /// <summary>The JSON that the import would make of a row with the values of a stored document; null if that is the same.</summary>
    public byte[]? AsRow(JsonElement stored)
    {
        if (!stored.EnumerateObject().Any(member => BecomesNumber(member) || BecomesText(member))) return null;

        var row = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(row);
        json.WriteStartObject();
        foreach (var member in stored.EnumerateObject())
        {
            json.WritePropertyName(member.Name);
            if (BecomesNumber(member)) json.WriteRawValue(member.Value.GetString()!);
            else if (BecomesText(member)) json.WriteStringValue(member.Value.GetRawText());
            else json.WriteRawValue(JsonMarshal.GetRawUtf8Value(member.Value), skipInputValidation: true);
        }

        json.WriteEndObject();
        json.Flush();
        return row.WrittenSpan.ToArray();
    }

    /// <summary>Says in which members a stored document differs from <see cref="AsRow"/>, and what to do.</summary>
    public string Explain(JsonElement stored)
    {
        var texts = stored.EnumerateObject().Where(BecomesNumber).Select(member => member.Name).ToList();
        if (texts.Count > 0) return $"It is a text there, but a number in the file. Add --text {Excerpt.Quote(string.Join(',', texts))}.";

        var number = stored.EnumerateObject().First(BecomesText).Name;
        return $"It is a number there, but the column {Excerpt.Quote(number)} is imported as text.";
    }

    private bool BecomesNumber(JsonProperty member) =>
        member.Value.ValueKind == JsonValueKind.String && _kinds.GetValueOrDefault(member.Name) == JsonValueKind.Number
        && CsvNumbers.JsonOf(member.Value.GetString()!, '.', out _) == member.Value.GetString();

    private bool BecomesText(JsonProperty member) =>
        member.Value.ValueKind == JsonValueKind.Number && _kinds.GetValueOrDefault(member.Name) == JsonValueKind.String;
}
