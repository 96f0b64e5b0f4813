using System.Collections.Immutable;
using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace GossipCluster.Actors.Configuration;

/// <summary>Reads an options record from HOCON. The key of each property is its name in kebab case; without the key, the property keeps its default.</summary>
/// <remarks>The constant <c>Section</c> of a record names its place, as in "gossip-cluster:metadata". All errors are reported at once, as sentences.</remarks>
public static class HoconOptions
{
    /// <summary>Reads a record.</summary>
    /// <typeparam name="T">An options record with a constant <c>Section</c>.</typeparam>
    /// <param name="root">The whole configuration.</param>
    /// <param name="errors">Receives a sentence for each setting that is unknown, unreadable or out of range.</param>
    public static T Read<T>(Config root, ICollection<string> errors)
        where T : new() => (T)Read(typeof(T), root, errors);

    /// <summary>See <see cref="Read{T}"/>.</summary>
    public static object Read(Type type, Config root, ICollection<string> errors)
    {
        ArgumentNullException.ThrowIfNull(type);
        ArgumentNullException.ThrowIfNull(root);
        ArgumentNullException.ThrowIfNull(errors);
        var options = Activator.CreateInstance(type)!;
        var section = SectionOf(type);
        if (!root.HasPath(section)) return options;

        if (root.GetValue(section).GetObject() is not { } values)
        {
            errors.Add($"{section} is a section, not a setting.");
            return options;
        }

        var properties = PropertiesOf(type).ToDictionary(KeyOf, StringComparer.Ordinal);
        foreach (var (key, value) in values.Items)
        {
            if (!properties.TryGetValue(key, out var property))
            {
                // An object is the section of another record.
                if (!value.IsObject()) errors.Add($"There is no setting {section}.{key}.");
                continue;
            }

            var kind = property.PropertyType;
            if (Convert(value, key, kind) is { } converted) property.SetValue(options, converted);
            else if (TextOf(value) is not { } text) errors.Add($"{section}.{key} must be {KindOf(kind, key)}, not a list or a section.");
            else errors.Add($"{section}.{key} is '{text}', it must be {KindOf(kind, key)}.");
        }

        foreach (var error in RangeErrorsOf(options)) errors.Add(error);
        return options;
    }

    /// <summary>A sentence for each setting of a record that is out of its range.</summary>
    /// <remarks>
    /// Each call gets its own attributes. <see cref="Validator"/> shares them in the process, and their first use is not thread-safe.
    /// </remarks>
    public static IReadOnlyList<string> RangeErrorsOf(object options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var type = options.GetType();
        List<string> errors = [];
        foreach (var property in PropertiesOf(type))
        {
            var value = property.GetValue(options);
            if (property.GetCustomAttribute<RangeAttribute>() is not { } range || range.IsValid(value)) continue;

            var name = $"{SectionOf(type)}.{KeyOf(property)}";
            errors.Add($"{name} is {TextOf(value)}, it must be {TextOf(range.Minimum)} to {TextOf(range.Maximum)}.");
        }

        return errors;
    }

    /// <summary>The path of a record's settings in HOCON.</summary>
    public static string SectionOf(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        var section = type.GetField("Section")?.GetRawConstantValue() as string ?? throw new InvalidOperationException($"{type} has no constant Section.");
        return section.Replace(':', '.');
    }

    /// <summary>The properties that can be set in HOCON. Those marked as not browsable are set elsewhere.</summary>
    public static IEnumerable<PropertyInfo> PropertiesOf(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property =>
            property.CanWrite
            && (property.PropertyType.IsValueType || property.PropertyType == typeof(string))
            && property.GetCustomAttribute<BrowsableAttribute>() is not { Browsable: false });
    }

    /// <summary>The key of a setting.</summary>
    public static string KeyOf(PropertyInfo property)
    {
        ArgumentNullException.ThrowIfNull(property);
        return KebabOf(property.Name);
    }

    private static string KebabOf(string name)
    {
        var key = new StringBuilder();
        foreach (var c in name)
        {
            if (char.IsAsciiLetterUpper(c) && key.Length > 0) key.Append('-');
            key.Append(char.ToLowerInvariant(c));
        }

        return key.ToString();
    }

    /// <summary>Null if the value is not of this type.</summary>
    private static object? Convert(HoconValue value, string key, Type type)
    {
        if (type == typeof(ImmutableArray<string>)) return ListOf(value);
        if (TextOf(value) is not { } text) return null;
        if (type == typeof(string)) return text;
        if (type == typeof(TimeSpan)) return HoconValues.DurationOf(text);
        if (type == typeof(bool)) return HoconValues.SwitchOf(text);
        if (type == typeof(long)) return HoconValues.SizeOf(text);
        if (IsSize(type, key)) return HoconValues.SizeOf(text) is <= int.MaxValue and var size ? (int)size : null;
        if (type == typeof(int)) return int.TryParse(text, CultureInfo.InvariantCulture, out var whole) ? whole : null;
        if (type == typeof(double))
            return double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real) && double.IsFinite(real)
                ? real
                : null;
        if (!type.IsEnum) throw new InvalidOperationException($"No setting is of type {type}.");

        var name = text.Replace("-", string.Empty, StringComparison.Ordinal);
        return Enum.GetNames(type).Contains(name, StringComparer.OrdinalIgnoreCase) ? Enum.Parse(type, name, ignoreCase: true) : null;
    }

    /// <summary>Null for a list or a section. Akka also returns null for the text "null".</summary>
    private static string? TextOf(HoconValue value) => value.IsString() ? value.GetString() ?? "null" : null;

    /// <summary>True for a number of bytes, which may have a unit.</summary>
    private static bool IsSize(Type type, string key) => type == typeof(long) || (type == typeof(int) && key.Contains("bytes", StringComparison.Ordinal));

    /// <summary>A list in brackets, or a text with commas.</summary>
    private static ImmutableArray<string>? ListOf(HoconValue value)
    {
        IEnumerable<string?> all = TextOf(value) is { } text ? text.Split(',') : value.GetArray().Select(TextOf);
        if (value.IsObject() || all.Contains(null, StringComparer.Ordinal)) return null;
        return [.. all.Select(one => one!.Trim()).Where(one => one.Length > 0)];
    }

    private static string KindOf(Type type, string key) =>
        IsSize(type, key) ? $"a size such as 64KiB or 10MiB{(type == typeof(int) ? ", below 2GiB" : string.Empty)}"
        : type == typeof(TimeSpan) ? "a duration such as 250ms, 2s or 1m"
        : type == typeof(bool) ? "on or off"
        : type == typeof(int) ? "a whole number"
        : type == typeof(double) ? "a number"
        : type.IsEnum ? $"one of {string.Join(", ", Enum.GetNames(type).Select(KebabOf))}"
        : "a text";

    private static string TextOf(object? value) => value switch
    {
        TimeSpan span when span < TimeSpan.FromSeconds(1) => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMilliseconds} ms"),
        TimeSpan span when span < TimeSpan.FromMinutes(2) => string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds} s"),
        TimeSpan span => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMinutes} minutes"),
        _ => System.Convert.ToString(value, CultureInfo.InvariantCulture) ?? string.Empty,
    };
}
