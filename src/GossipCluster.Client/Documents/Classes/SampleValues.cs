using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Makes up values of any type from a number, the seed.</summary>
internal sealed class SampleValues(JsonSerializerOptions options)
{
    public const int UsualSeed = 1;

    private const int DepthMax = 3;
    private const int EnumValuesMax = 16;

    public static IReadOnlyList<int> Seeds { get; } = [0, UsualSeed, 120];

    /// <summary>The seeds for a value that varies alone. If all varied together, a difference of two would look constant.</summary>
    public static IEnumerable<int> OtherSeedsOf(Type type) => (Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: true } named
        ? Enumerable.Range(0, Math.Min(Enum.GetNames(named).Length, EnumValuesMax))
        : Seeds.Where(seed => seed != UsualSeed);

    public JsonNode? JsonOf(Type type, int seed, int depth = 0)
    {
        var contract = options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        return contract.Kind switch
        {
            JsonTypeInfoKind.None => DocumentJson.NodeOf(ScalarOf(contract.Type, seed), contract),
            JsonTypeInfoKind.Enumerable => depth < DepthMax ? new JsonArray(JsonOf(contract.ElementType!, seed, depth + 1)) : [],
            _ => new JsonObject(contract.Properties
                .Where(property => depth < DepthMax && property is { Get: not null, CustomConverter: null })
                .Select(property => KeyValuePair.Create(property.Name, JsonOf(property.PropertyType, seed, depth + 1)))),
        };
    }

    private static object? ScalarOf(Type type, int seed)
    {
        var time = DateTime.MinValue.AddYears(seed);
        object[] known = [time, new DateTimeOffset(time, TimeSpan.Zero), DateOnly.FromDateTime(time), TimeSpan.FromDays(seed)];
        if (type == typeof(string)) return string.Create(CultureInfo.InvariantCulture, $"Sample{seed}");
        if (type.IsEnum && Enum.GetNames(type) is [_, ..] names) return Enum.Parse(type, names[seed % names.Length]);
        return Array.Find(known, type.IsInstanceOfType)
            ?? (typeof(IConvertible).IsAssignableFrom(type) ? Convert.ChangeType(seed, type, CultureInfo.InvariantCulture) : null)
            ?? ClassReflection.DefaultOf(type);
    }
}
