using System.Collections;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>The functions that generated code calls.</summary>
public static class Samples
{
    private static readonly string[] Words = ["ann", "Ann", "İzmir", "Isparta", "a/b~c", "5"];
    private static readonly string[] Headings = ["2027-03-01 10 pallets", "2027-03-01 10:30", "2027-03-01T10:30", "2027-03-01 11:30"];

    public static string Word(int number) => Words[number % Words.Length];

    public static string Heading(int number) => Headings[number % Headings.Length];

    public static DateTimeOffset Moment(int number) => new DateTimeOffset(2027, 3, 1, 10, 0, 0, TimeSpan.Zero).AddHours(number % 3);

    /// <summary>A time that has passed before most queries, so that a stored comparison with the clock is stale.</summary>
    public static DateTimeOffset Soon() => DateTimeOffset.UtcNow.AddMilliseconds(1);

    public static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 4);

    /// <summary>Shows values by their public properties, so that no serializer takes part.</summary>
    public static string Show(params object?[] values) => string.Join(", ", values.Select(TextOf));

    private static string TextOf(object? value) => value switch
    {
        null => "null",
        string text => $"'{text}'",
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        IDictionary entries => $"{{{string.Join(", ", EntriesOf(entries).Order(StringComparer.Ordinal))}}}",
        IEnumerable elements => $"[{Show([.. elements])}]",
        ValueType => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        _ => $"({Show([.. value.GetType().GetProperties().Select(property => property.GetValue(value))])})",
    };

    private static IEnumerable<string> EntriesOf(IDictionary entries) =>
        entries.Keys.Cast<object>().Select(key => $"{TextOf(key)}: {TextOf(entries[key])}");
}
