using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>The value of a key in a CSV file.</summary>
/// <param name="Text">The cell.</param>
/// <param name="IsBase64">True if the cell has bytes in base64.</param>
internal sealed partial record CsvValue(string Text, bool IsBase64 = false)
{
    /// <summary>True if an export has written the cell, with apostrophes that protect it from spreadsheets.</summary>
    public bool IsProtected { get; init; } = true;

    /// <summary>True if a value of this data type or Redis type fits into a cell.</summary>
    public static bool IsFlat(string datatype) => datatype is "counter" or "limit" or "flag" or "register" or "string";

    /// <summary>The cell for a flat value. Spreadsheets drop control characters, so text with those is in base64 too.</summary>
    public static CsvValue Of(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String when value.GetString() is { } text && !Control().IsMatch(text) => new(CsvText.Protect(text)),
        JsonValueKind.String or JsonValueKind.Object =>
            new(CsvText.Protect(Convert.ToBase64String(JsonValues.Bytes(value, "value"))), IsBase64: true),
        _ => new(value.GetRawText()),
    };

    /// <summary>Parses a whole number. <c>1,000</c> and <c>1.000</c> are refused: they are 1 or 1000, depending on the country.</summary>
    /// <exception cref="InvalidDataException">The cell has something else.</exception>
    public static long WholeOf(string cell, string column)
    {
        var text = cell.Trim().Replace('\u2212', '-');
        var digits = Whole().Match(text).Groups["digits"].ValueSpan;
        if (long.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)) return number;
        var cause = !digits.IsEmpty ? "It has more than 64 bits."
            : Exponent().IsMatch(text) ? "A spreadsheet has shortened it, and digits may be lost. Format the column as a number."
            : Grouped().IsMatch(text) ? "Write a whole number without thousands separators, which mean decimals in other countries."
            : "It must be a whole number.";
        throw new InvalidDataException($"{column} is {(text.Length == 0 ? "empty" : Excerpt.Quote(text))}. {cause}");
    }

    /// <summary>The value as JSON.</summary>
    /// <exception cref="InvalidDataException">The cell has no value of this data type.</exception>
    public JsonElement ToJson(string datatype) => datatype switch
    {
        "register" or "string" when IsBase64 => Decode(CsvText.Restore(Text.Trim(), "value")),
        "register" or "string" when IsProtected => JsonSerializer.SerializeToElement(CsvText.Restore(Text, "value")),
        "register" or "string" => JsonSerializer.SerializeToElement(CsvText.Keep(Text, "value")),
        _ when !IsFlat(datatype) => throw new InvalidDataException($"A {datatype} does not fit into a cell. Use JSON Lines."),
        _ when IsBase64 => throw new InvalidDataException($"A {datatype} cannot be in base64."),
        "flag" => JsonSerializer.SerializeToElement(Text.Trim().ToUpperInvariant() switch
        {
            "TRUE" or "1" => true,
            "FALSE" or "0" => false,
            _ => throw new InvalidDataException($"value is {Excerpt.Quote(Text)}. A flag must be true or false."),
        }),
        _ => JsonSerializer.SerializeToElement(WholeOf(Text, "value")),
    };

    private static JsonElement Decode(string base64)
    {
        if (!Base64.IsValid(base64)) throw new InvalidDataException($"encoding is base64, but value is {Excerpt.Quote(base64)}.");
        var bytes = Convert.FromBase64String(base64);
        return JsonSerializer.SerializeToElement<object>(Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : new { base64 = bytes });
    }

    [GeneratedRegex(@"[\p{Cc}-[\t\r\n]]", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Control();

    [GeneratedRegex(@"\A'?(?<digits>[+-]?[0-9]+)([.,](0{1,2}|0{4,}))?\z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Whole();

    [GeneratedRegex(@"\A[+-]?[0-9.,]+[eE][+-]?[0-9]+\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Exponent();

    [GeneratedRegex(@"\A[+-]?[0-9]{1,3}[.,'\u2019\s][0-9]{3}(?![0-9])", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Grouped();
}
