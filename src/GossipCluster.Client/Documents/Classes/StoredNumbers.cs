using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>What an increment must know of the type of its member.</summary>
internal static class StoredNumbers
{
    /// <summary>True if the application writes these numbers itself, so that a stored one can mean another.</summary>
    public static bool AreConverted(JsonTypeInfo contract) =>
        HasOwnConverter(contract) || (contract.Options.TryGetTypeInfo(TypeOf(contract), out var plain) && HasOwnConverter(plain));

    /// <summary>The last value of the type in the direction of an amount; null if a node's 64 bits end first.</summary>
    public static decimal? LimitOf(JsonTypeInfo contract, decimal by)
    {
        (decimal? Least, decimal? Greatest) range = Type.GetTypeCode(TypeOf(contract)) switch
        {
            TypeCode.SByte => (sbyte.MinValue, sbyte.MaxValue),
            TypeCode.Byte => (byte.MinValue, byte.MaxValue),
            TypeCode.Int16 => (short.MinValue, short.MaxValue),
            TypeCode.UInt16 => (ushort.MinValue, ushort.MaxValue),
            TypeCode.Int32 => (int.MinValue, int.MaxValue),
            TypeCode.UInt32 => (uint.MinValue, uint.MaxValue),
            TypeCode.UInt64 => (ulong.MinValue, null),
            _ => (null, null),
        };
        if (AreConverted(contract)) return null;

        return by < 0 ? range.Least : range.Greatest;
    }

    /// <summary>Adds in the type of a member. Null counts as 0.</summary>
    /// <exception cref="OverflowException">The type cannot hold the sum.</exception>
    public static object Add(object? value, decimal by, JsonTypeInfo contract) => ChangeType(ToDecimal(value) + by, TypeOf(contract));

    /// <summary>Converts a number. A double or a float becomes the decimal that JSON shows, such as 0.1, and not its exact value.</summary>
    /// <exception cref="OverflowException">The type cannot hold the number.</exception>
    public static object ChangeType(object value, Type type) =>
        type == typeof(decimal) ? ToDecimal(value) : Convert.ChangeType(value, type, CultureInfo.InvariantCulture);

    /// <summary>Converts like <see cref="ChangeType"/>. Null counts as 0.</summary>
    public static decimal ToDecimal(object? value)
    {
        var text = value is double or float ? Convert.ToString(value, CultureInfo.InvariantCulture) : null;
        return decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var shown)
            ? shown
            : Convert.ToDecimal(value, CultureInfo.InvariantCulture);
    }

    /// <summary>Null unless the JSON is a number.</summary>
    public static decimal? NumberIn(JsonNode? json) =>
        json?.GetValueKind() == JsonValueKind.Number && json.AsValue().TryGetValue(out decimal number) ? number : null;

    private static Type TypeOf(JsonTypeInfo contract) => Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;

    private static bool HasOwnConverter(JsonTypeInfo contract) =>
        contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly
        || contract.Options.Converters.Any(converter => converter.CanConvert(contract.Type));
}
