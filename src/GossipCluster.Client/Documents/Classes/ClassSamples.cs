using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Finds out what the initializers of a class do. No metadata says that, so it creates a few objects and compares them.</summary>
internal sealed class ClassSamples
{
    private const int Rounds = 4;
    private const int ArgumentDepthMax = 3;

    // Arguments are made from these numbers. With 0, they are those that an empty document gives.
    private static readonly int[] Seeds = [0, 1, 120];

    // The 3 of DateTime.Today.Month looks like any constant.
    private static readonly HashSet<string> CalendarParts =
        new(["year", "quarter", "month", "week", "day", "hour", "minute"], StringComparer.OrdinalIgnoreCase);

    private readonly JsonTypeInfo _contract;
    private readonly ConstructorInfo? _constructor;
    private readonly Lazy<object?> _first;
    private readonly Lazy<ILookup<int, object>> _bySeed;

    public ClassSamples(JsonTypeInfo contract, ConstructorInfo? constructor)
    {
        _contract = contract;
        _constructor = constructor;
        _first = new Lazy<object?>(Create);
        _bySeed = new Lazy<ILookup<int, object>>(CreateAll);
    }

    /// <summary>A new object; null if the class cannot be created, or refuses the arguments.</summary>
    public object? Create() => Seeds.Select(Create).FirstOrDefault(sample => sample is not null);

    /// <summary>What a member of one new object starts as.</summary>
    public bool TryGetInitial(Func<object, object?> member, out object? value)
    {
        var found = _first.Value is { } sample ? OrNull(() => Tuple.Create(member(sample))) : null;
        value = found?.Item1;
        return found is not null;
    }

    /// <summary>The JSON that a missing member always reads as; null if that can vary.</summary>
    public string? ConstantOf(JsonPropertyInfo property)
    {
        var samples = _bySeed.Value;
        if (_constructor?.GetParameters() is [] || property.AssociatedParameter is not { IsMemberInitializer: false } parameter)
            return SteadyTextOf(property, samples.SelectMany(group => group));
        if (samples.Contains(0)) return SteadyTextOf(property, samples[0]);
        return parameter.HasDefaultValue ? TextOf(property, () => parameter.DefaultValue) : null;
    }

    /// <summary>True if the constructor computes a member from its arguments, and from nothing else.</summary>
    public bool FollowsFromArguments(JsonPropertyInfo property)
    {
        if (_constructor?.GetParameters() is null or [] || ClassReflection.ConstructorsOf(_contract.Type).Skip(1).Any()) return false;

        var texts = _bySeed.Value.Select(group => SteadyTextOf(property, group)).ToHashSet(StringComparer.Ordinal);
        return texts.Count > 1 && !texts.Contains(null);
    }

    /// <summary>True if the same arguments give the same value of a member.</summary>
    public bool IsRepeatable(JsonPropertyInfo property) => _bySeed.Value.Any(group => SteadyTextOf(property, group) is not null);

    /// <summary>True if a getter gives several values for objects that <paramref name="read"/> makes from different JSON.</summary>
    public bool FollowsFromStored(JsonPropertyInfo property, Func<JsonNode?, object?> read)
    {
        var samples = Seeds.Select(seed => OrNull(() => read(JsonOf(_contract.Type, seed, depth: 0)))).OfType<object>();
        return samples.Select(sample => TextOf(property, () => property.Get!(sample))).Distinct(StringComparer.Ordinal).Skip(1).Any();
    }

    /// <summary>Runs code of the application on values that it may not expect.</summary>
    public static T? OrNull<T>(Func<T?> attempt)
        where T : class
    {
        try
        {
            return attempt();
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>All samples have the same <c>DateTime.Today</c> or id of the process, so only the value gives these away.</summary>
    private static bool MayVary(JsonNode? value, DateTimeOffset now) => value switch
    {
        JsonObject members => members.Any(member => MayVary(member.Key, now) || MayVary(member.Value, now)),
        JsonArray elements => elements.Any(element => MayVary(element, now)),
        JsonValue scalar when scalar.TryGetValue(out DateTime time) => Math.Abs(time.Year - now.Year) <= 200,
        JsonValue scalar when scalar.TryGetValue(out Guid id) => id != Guid.Empty,
        JsonValue scalar when scalar.TryGetValue(out double number) && IsTimestamp(number, now) => true,
        JsonValue scalar => scalar.ToString().Contains(now.Year.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal),
        _ => false,
    };

    private static bool IsTimestamp(double number, DateTimeOffset now) =>
        new[] { now.ToUnixTimeSeconds(), now.ToUnixTimeMilliseconds(), now.Ticks }.Any(time => Math.Abs((number / time) - 1) < 0.05);

    private static object? ScalarOf(Type type, int seed)
    {
        var time = DateTime.MinValue.AddYears(seed);
        object[] known = [time, new DateTimeOffset(time, TimeSpan.Zero), DateOnly.FromDateTime(time), TimeSpan.FromDays(seed)];
        if (type.IsEnum) return Enum.ToObject(type, Math.Min(seed, 1));
        return Array.Find(known, type.IsInstanceOfType)
            ?? (typeof(IConvertible).IsAssignableFrom(type) ? Convert.ChangeType(seed, type, CultureInfo.InvariantCulture) : null)
            ?? ClassReflection.DefaultOf(type);
    }

    private string? SteadyTextOf(JsonPropertyInfo property, IEnumerable<object> samples)
    {
        var texts = samples.Select(sample => TextOf(property, () => property.Get!(sample))).Distinct(StringComparer.Ordinal).ToList();
        if (texts is not [{ } text] || MayVary(JsonNode.Parse(text), DateTimeOffset.Now)) return null;

        var isCalendar = property.PropertyType == typeof(DayOfWeek) || CalendarParts.Contains(property.Name);
        return isCalendar && property.AssociatedParameter is null && text is not ("null" or "0") ? null : text;
    }

    private string? TextOf(JsonPropertyInfo property, Func<object?> value) =>
        OrNull(() => JsonSerializer.Serialize(value(), PropertyContract.Of(property, _contract)));

    private ILookup<int, object> CreateAll() => Enumerable.Repeat(Seeds, Rounds)
        .SelectMany(seeds => seeds)
        .Select(seed => (Seed: seed, Sample: Create(seed)))
        .Where(one => one.Sample is not null)
        .ToLookup(one => one.Seed, one => one.Sample!);

    private object? Create(int seed) => OrNull(() =>
    {
        var sample = _contract.CreateObject?.Invoke()
            ?? _constructor?.Invoke([.. _constructor.GetParameters().Select(parameter => ArgumentOf(parameter, seed))]);
        if (sample is not null) _contract.OnDeserialized?.Invoke(sample);
        return sample;
    });

    private object? ArgumentOf(ParameterInfo parameter, int seed)
    {
        if (seed == 0) return parameter.HasDefaultValue ? Type.Missing : null;

        var type = parameter.ParameterType;
        return OrNull(() => JsonOf(type, seed, depth: 0).Deserialize(_contract.Options.GetTypeInfo(type)));
    }

    private JsonNode? JsonOf(Type type, int seed, int depth)
    {
        var contract = _contract.Options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        return contract.Kind switch
        {
            JsonTypeInfoKind.None => DocumentJson.NodeOf(ScalarOf(contract.Type, seed), contract),
            JsonTypeInfoKind.Enumerable => depth < ArgumentDepthMax ? new JsonArray(JsonOf(contract.ElementType!, seed, depth + 1)) : [],
            _ => new JsonObject(contract.Properties
                .Where(property => depth < ArgumentDepthMax && property is { Get: not null, CustomConverter: null })
                .Select(property => KeyValuePair.Create(property.Name, JsonOf(property.PropertyType, seed, depth + 1)))),
        };
    }
}
