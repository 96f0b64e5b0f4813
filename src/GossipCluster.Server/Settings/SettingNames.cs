using System.Collections.Frozen;
using GossipCluster.Actors.Configuration;

namespace GossipCluster.Node.Settings;

/// <summary>Knows the names of all settings, and finds the one that somebody meant.</summary>
internal sealed class SettingNames(IEnumerable<Type> records)
{
    private const string Root = NodeOptions.Section + ".";

    private readonly FrozenSet<string> _names = records
        .SelectMany(
            record => HoconOptions.PropertiesOf(record).Select(one => $"{HoconOptions.SectionOf(record)}.{HoconOptions.KeyOf(one)}"))
        .ToFrozenSet(StringComparer.Ordinal);

    /// <summary>The environment variable of a setting.</summary>
    public static string VariableOf(string name) =>
        NodeSettings.EnvironmentPrefix + name[Root.Length..].Replace(".", "__", StringComparison.Ordinal).Replace('-', '_')
            .ToUpperInvariant();

    /// <summary>A message if nothing would read this setting; otherwise null. It never shows the value, which may be a secret.</summary>
    public string? ErrorOf(Setting setting)
    {
        var (name, origin) = (setting.Name, setting.Origin is null ? string.Empty : $" ({setting.Origin})");
        var hasDot = setting.Path.Any(part => part.Contains('.', StringComparison.Ordinal));
        if (_names.Contains(name))
            return hasDot ? $"A name in quotes is not split at its dots{origin}. Write {name} without quotes." : null;

        var isSection = _names.Any(known => known.StartsWith(name + ".", StringComparison.Ordinal));
        var error = isSection ? $"{name} is a section, not a setting{origin}." : $"There is no setting {name}{origin}.";
        if (Nearest(name, isSection) is not { } nearest) return $"{error} The settings are listed in docs/reference/configuration.md.";
        var isVariable = setting.Origin?.StartsWith(NodeSettings.EnvironmentPrefix, StringComparison.OrdinalIgnoreCase) == true;
        return $"{error} Did you mean {(isVariable ? VariableOf(nearest) : nearest)}?";
    }

    /// <summary>The setting whose name differs from this text only in case and separators.</summary>
    public string? SpelledLike(string text) =>
        LettersOf(text) is var letters && letters.StartsWith("gossipcluster", StringComparison.Ordinal)
        ? _names.FirstOrDefault(known => LettersOf(known) == letters)
        : null;

    private string? Nearest(string name, bool isSection)
    {
        if (isSection) return _names.Contains($"{name}.enabled") ? $"{name}.enabled" : null;

        // A name may lack its sections, or stand in a wrong one.
        var (whole, last) = (LettersOf(name), LettersOf(name[(name.LastIndexOf('.') + 1)..]));
        return (from known in _names
                let own = LettersOf(known[(known.LastIndexOf('.') + 1)..])
                let edits = Math.Min(Edits(whole, LettersOf(known)), Edits(whole, LettersOf(known[Root.Length..])))
                let distance = Math.Min(edits, Edits(last, own) + 1)
                where distance <= Math.Max(2, own.Length / 3)
                orderby distance, edits, known.Length
                select known).FirstOrDefault();
    }

    private static string LettersOf(string text) => string.Concat(text.Where(char.IsLetterOrDigit).Take(200)).ToLowerInvariant();

    /// <summary>The Levenshtein distance.</summary>
    private static int Edits(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        foreach (var letter in one)
        {
            var diagonal = row[0]++;
            for (var at = 1; at < row.Length; at++)
                (diagonal, row[at]) = (row[at], Math.Min(Math.Min(row[at], row[at - 1]) + 1, diagonal + (letter == other[at - 1] ? 0 : 1)));
        }

        return row[^1];
    }
}
