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

    // The 3 of DateTime.Today.Month looks like any constant.
    private static readonly HashSet<string> CalendarParts =
        new(["year", "quarter", "month", "week", "day", "hour", "minute"], StringComparer.OrdinalIgnoreCase);

    private readonly JsonTypeInfo _contract;
    private readonly ConstructorInfo? _constructor;
    private readonly Lazy<object?> _first;
    private readonly Lazy<ILookup<int, object>> _bySeed;
    private readonly Lazy<ILookup<int, object>> _byVariedArgument;
    private readonly SampleValues _values;

    public ClassSamples(JsonTypeInfo contract, ConstructorInfo? constructor)
    {
        _contract = contract;
        _constructor = constructor;
        _first = new Lazy<object?>(Create);
        _bySeed = new Lazy<ILookup<int, object>>(CreateAll);
        _byVariedArgument = new Lazy<ILookup<int, object>>(CreateVaried);
        _values = new SampleValues(contract.Options);
    }

    private IEnumerable<object> All => _bySeed.Value.Concat(_byVariedArgument.Value).SelectMany(group => group);

    /// <summary>A new object; null if the class cannot be created, or refuses the arguments.</summary>
    public object? Create() => SampleValues.Seeds.Select(seed => Create(_ => seed)).FirstOrDefault(sample => sample is not null);

    /// <summary>The initial value of a member in one new object.</summary>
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
            return SteadyTextOf(property, All);
        if (samples.Contains(0)) return SteadyTextOf(property, samples[0]);
        return parameter.HasDefaultValue ? TextOf(property, () => parameter.DefaultValue) : null;
    }

    /// <summary>True if the constructor computes a member from arguments that cannot change, and from nothing else.</summary>
    /// <remarks>Otherwise the member remembers how the object began, like an original price. So does a plain copy.</remarks>
    public bool FollowsFromArguments(JsonPropertyInfo property)
    {
        if (_constructor?.GetParameters() is null or [] || ClassReflection.ConstructorsOf(_contract.Type).Skip(1).Any()) return false;

        if (_bySeed.Value.Any(group => SteadyTextOf(property, group) is null) || !Varies(property, All)) return false;

        var arguments = _contract.Properties.Where(one => one.AssociatedParameter is { IsMemberInitializer: false });
        return !arguments.Any(argument => IsCopyOf(argument) || (ClassReflection.CanChange(argument.AttributeProvider) && Uses(argument)));

        bool IsCopyOf(JsonPropertyInfo argument) => All.All(sample => TextIn(sample, property) == TextIn(sample, argument));

        bool Uses(JsonPropertyInfo argument) =>
            Varies(property, _byVariedArgument.Value[argument.AssociatedParameter!.Position].Concat(_bySeed.Value[SampleValues.UsualSeed]));
    }

    /// <summary>True if the constructor changes even a value that it has made itself. Trimming or clamping does not.</summary>
    public bool ConvertsAgain(JsonPropertyInfo property)
    {
        if (_constructor is null || property.AssociatedParameter is not { Position: var position }) return false;

        var arguments = Array.ConvertAll(_constructor.GetParameters(), one => ArgumentOf(one, SampleValues.UsualSeed));
        if (Construct() is not { } once || once.Equals(arguments[position])) return false;

        arguments[position] = once;
        return Construct() is { } twice && !twice.Equals(once);

        object? Construct() => OrNull(() => property.Get!(_constructor.Invoke(arguments)));
    }

    /// <summary>True if the same arguments give the same value of a member.</summary>
    public bool IsRepeatable(JsonPropertyInfo property) => _bySeed.Value.Any(group => SteadyTextOf(property, group) is not null);

    /// <summary>True if a getter gives several values for objects that <paramref name="read"/> makes from different JSON.</summary>
    public bool FollowsFromStored(JsonPropertyInfo property, Func<JsonNode?, object?> read)
    {
        var together = SampleValues.Seeds.Select(seed => OrNull(() => read(_values.JsonOf(_contract.Type, seed))));
        var alone = _contract.Properties.SelectMany(one => SampleValues.OtherSeedsOf(one.PropertyType), With);
        return Varies(property, together.Concat(alone).OfType<object>());

        object? With(JsonPropertyInfo varied, int seed) => OrNull(() =>
        {
            var stored = _values.JsonOf(_contract.Type, SampleValues.UsualSeed)!;
            stored[varied.Name] = varied.CustomConverter is null
                ? _values.JsonOf(varied.PropertyType, seed)
                : DocumentJson.NodeOf(ValueOf(varied.PropertyType, seed), PropertyContract.Of(varied, _contract));
            return read(stored);
        });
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

    private string? SteadyTextOf(JsonPropertyInfo property, IEnumerable<object> samples)
    {
        var texts = samples.Select(sample => TextIn(sample, property)).Distinct(StringComparer.Ordinal).ToList();
        if (texts is not [{ } text] || MayVary(JsonNode.Parse(text), DateTimeOffset.Now)) return null;

        var isCalendar = property.PropertyType == typeof(DayOfWeek) || CalendarParts.Contains(property.Name);
        return isCalendar && property.AssociatedParameter is null && text is not ("null" or "0") ? null : text;
    }

    private bool Varies(JsonPropertyInfo property, IEnumerable<object> samples) =>
        samples.Select(sample => TextIn(sample, property)).Distinct(StringComparer.Ordinal).Skip(1).Any();

    private string? TextIn(object sample, JsonPropertyInfo property) => TextOf(property, () => property.Get!(sample));

    private string? TextOf(JsonPropertyInfo property, Func<object?> value) =>
        OrNull(() => JsonSerializer.Serialize(value(), PropertyContract.Of(property, _contract)));

    private ILookup<int, object> CreateAll() => Enumerable.Repeat(SampleValues.Seeds, Rounds)
        .SelectMany(seeds => seeds)
        .Select(seed => (Seed: seed, Sample: Create(_ => seed)))
        .Where(one => one.Sample is not null)
        .ToLookup(one => one.Seed, one => one.Sample!);

    private ILookup<int, object> CreateVaried()
    {
        var samples =
            from varied in _constructor?.GetParameters() ?? []
            from seed in SampleValues.OtherSeedsOf(varied.ParameterType)
            select (varied.Position, Sample: Create(position => position == varied.Position ? seed : SampleValues.UsualSeed));
        return samples.Where(one => one.Sample is not null).ToLookup(one => one.Position, one => one.Sample!);
    }

    private object? Create(Func<int, int> seedAt) => OrNull(() =>
    {
        var sample = _contract.CreateObject?.Invoke()
            ?? _constructor?.Invoke([.. _constructor.GetParameters().Select(one => ArgumentOf(one, seedAt(one.Position)))]);
        if (sample is not null) _contract.OnDeserialized?.Invoke(sample);
        return sample;
    });

    /// <summary>With the seed 0, it is the argument that an empty document gives.</summary>
    private object? ArgumentOf(ParameterInfo parameter, int seed)
    {
        if (seed == 0) return parameter.HasDefaultValue ? Type.Missing : null;
        return OrNull(() => ValueOf(parameter.ParameterType, seed));
    }

    private object? ValueOf(Type type, int seed) => _values.JsonOf(type, seed).Deserialize(_contract.Options.GetTypeInfo(type));
}
