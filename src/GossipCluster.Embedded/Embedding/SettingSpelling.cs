using System.Text.RegularExpressions;

namespace GossipCluster.Node.Embedding;

/// <summary>Rewrites the names of settings in a message as keys of the configuration, such as <c>GossipCluster:RemoteBind</c>.</summary>
/// <remarks>Text in quotes, paths and commands stay as they are, because they are the user's or must be typed like that.</remarks>
internal static partial class SettingSpelling
{
    private const string Pattern = """
        (?<kept> (?<!\w)'[^']*'(?!\w) | \bgossip\ [a-z]+ (\ [\w-]+)* )
        | (?<![\w/\\.:-]) ( --(?<name>[a-z][a-z-]*) | gossip-cluster\.(?<name>[\w-]+(\.[\w-]+)*) | GOSSIPCLUSTER__(?<name>[A-Z0-9_]+) )
        """;

    [GeneratedRegex(Pattern, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Names { get; }

    public static string Of(string message) =>
        Names.Replace(message, match => match.Groups["kept"].Success ? match.Value : KeyOf(match.Groups["name"].Value));

    private static string KeyOf(string name)
    {
        var sections = name.ToLowerInvariant().Split([".", "__"], StringSplitOptions.None).Select(PascalCaseOf);
        return $"{GossipClusterOptions.Section}:{string.Join(':', sections)}";
    }

    private static string PascalCaseOf(string name) =>
        string.Concat(name.Split(['-', '_'], StringSplitOptions.RemoveEmptyEntries)
            .Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
}
