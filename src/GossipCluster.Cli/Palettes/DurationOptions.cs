using System.CommandLine;
using System.CommandLine.Parsing;

namespace GossipCluster.Cli.Palettes;

/// <summary>Creates options with a duration as parsed by <see cref="Durations"/>.</summary>
internal static class DurationOptions
{
    /// <summary>Creates an option without a default value, because the help would show it as 00:02:00. The description names the default instead.</summary>
    public static Option<TimeSpan?> Create(string name, string description) => new(name) { Description = description, CustomParser = Parse };

    private static TimeSpan? Parse(ArgumentResult result)
    {
        var text = result.Tokens.Count == 0 ? "" : result.Tokens[0].Value;
        if (!Durations.TryParse(text, out var duration)) result.AddError($"'{text}' is not a duration. Write a duration such as 250ms, 30s, 5m or 1h, up to 7 days.");
        return duration;
    }
}
