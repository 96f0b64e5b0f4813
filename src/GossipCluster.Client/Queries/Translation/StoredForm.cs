using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>What the JSON of a type keeps of its values. No metadata says that for a converter, so this writes some samples.</summary>
internal sealed class StoredForm
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, StoredForm> Known = [];
    private static readonly int[] Numbers = [-1_000_000, -100, -9, 0, 2, 10, 100, 1_000_000];

    private static readonly DateTimeOffset[] Moments =
    [
        new(1999, 12, 31, 23, 0, 0, TimeSpan.Zero), new(2000, 1, 9, 9, 0, 0, TimeSpan.Zero), new(2000, 1, 9, 13, 0, 0, TimeSpan.Zero),
        new(2000, 1, 10, 0, 0, 0, TimeSpan.Zero), new(2000, 2, 1, 0, 0, 0, TimeSpan.Zero), new(2000, 10, 1, 0, 0, 0, TimeSpan.Zero),
        new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero),
    ];

    private readonly JsonTypeInfo _contract;
    private readonly Type _type;

    private StoredForm(JsonTypeInfo contract)
    {
        _contract = contract;
        _type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        var canBeNull = !contract.Type.IsValueType || _type != contract.Type;
        Null = canBeNull ? TryWrite(null) ?? Scalars.Null : Scalars.Null;

        var samples = Samples().Select(value => (Value: value, Json: TryWrite(value))).Where(one => one.Json is not null).ToList();
        var written = samples.ConvertAll(one => one.Json!.Value);
        var steps = written.Zip(written.Skip(1), (one, next) => Scalars.Compare(one, next)).ToList();
        var isRegular = Null.ValueKind == JsonValueKind.Null && samples.Count > 0 && !HasNamedNumbers();
        IsVerbatim = isRegular && samples.TrueForAll(one => IsWrittenAs(one.Value, one.Json!.Value));
        HasOneSpelling = Twins().All(pair => AreSpelledAlike(pair.One, pair.Other));

        IsTimeText = isRegular && samples.TrueForAll(one => HasDateOf(one.Value, one.Json!.Value));
        var ascends = isRegular && HasOneSpelling && steps.TrueForAll(step => step <= 0) && steps.Exists(step => step < 0);
        KeepsOrder = IsVerbatim || (ascends && !_type.IsEnum && _type != typeof(string));
    }

    /// <summary>How null is written.</summary>
    public JsonElement Null { get; }

    /// <summary>True if a number or enum is stored as that number, or a string as that string.</summary>
    public bool IsVerbatim { get; }

    /// <summary>False if equal values can be stored differently, as in <c>"1.0"</c> and <c>"1.00"</c>.</summary>
    public bool HasOneSpelling { get; }

    public bool KeepsOrder { get; }

    /// <summary>True if a time is stored as a text in which nodes find its date.</summary>
    public bool IsTimeText { get; }

    public static StoredForm Of(QueryMember member) => Known.GetOrAdd(member.Contract, static contract => new StoredForm(contract));

    /// <summary>Also true for an enum.</summary>
    public static bool IsNumber(Type type) => Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal;

    public static JsonElement NumberOf(object number) =>
        JsonElement.Parse(((IFormattable)number).ToString(number is Enum ? "D" : null, CultureInfo.InvariantCulture));

    public IEnumerable<object> EnumValues() =>
        Enum.GetValuesAsUnderlyingType(_type).Cast<object>().Select(number => Enum.ToObject(_type, number));

    /// <summary>True if another contract of the same type writes the same JSON.</summary>
    public bool WritesLike(StoredForm other) => Samples().Any()
        ? Samples().All(value => TryWrite(value) is { } own && other.TryWrite(value) is { } json && Scalars.Compare(own, json) == 0)
        : _contract.Type != other._contract.Type || _contract.Converter.GetType() == other._contract.Converter.GetType();

    public JsonElement Write(object? value) => JsonSerializer.SerializeToElement(value, _contract);

    /// <summary>Null if the converter refuses the JSON.</summary>
    public object? TryRead(JsonElement json) => ClassSamples.OrNull(() => json.Deserialize(_contract));

    private static bool IsWrittenAs(object value, JsonElement json) => value is string text
        ? json.ValueKind == JsonValueKind.String && json.ValueEquals(text)
        : IsNumber(value.GetType()) && Scalars.Compare(NumberOf(value), json) == 0;

    private static bool HasDateOf(object value, JsonElement json) => value is DateTime or DateTimeOffset
        && json.ValueKind == JsonValueKind.String
        && TimeSpellings.DateOf(json.GetString()!) is { } date
        && Encoding.ASCII.GetString(date) == ((IFormattable)value).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private JsonElement? TryWrite(object? value) => (JsonElement?)ClassSamples.OrNull<object>(() => Write(value));

    private bool HasNamedNumbers() => (_type == typeof(double) || _type == typeof(float))
        && _contract.Options.NumberHandling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals);

    private bool AreSpelledAlike(object one, object other) => TryWrite(one) is not { } first || TryWrite(other) is not { } second
        || Scalars.Compare(first, second) == 0 || !Equals(TryRead(first), TryRead(second));

    private IEnumerable<(object One, object Other)> Twins()
    {
        if (_type == typeof(decimal)) return [(1.0m, 1.00m)];
        if (_type == typeof(DateTimeOffset)) return [(Moments[1], Moments[1].ToOffset(TimeSpan.FromHours(2)))];
        return Samples().Take(1).Select(value => (value, value));
    }

    /// <summary>In ascending order, except for an enum. Other types than these have no known order.</summary>
    private IEnumerable<object> Samples()
    {
        if (_type.IsEnum) return EnumValues();
        if (IsNumber(_type))
            return Numbers.Select(one => ClassSamples.OrNull(() => Convert.ChangeType(one, _type, provider: null))).OfType<object>();

        object[] all =
        [
            false, true, 'B', 'a', "Sample B", "sample a",
            .. Moments, .. Moments.Select(one => one.UtcDateTime), .. Moments.Select(one => DateOnly.FromDateTime(one.UtcDateTime)),
            new TimeOnly(0, 30), new TimeOnly(9, 5), new TimeOnly(13, 0), .. Numbers.Select(hours => TimeSpan.FromHours(hours)),
            .. ((uint[])[1, 0xFF, 0x100, 0xD000_0000]).Select(first => new Guid(first, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)),
        ];
        return all.Where(value => value.GetType() == _type);
    }
}
