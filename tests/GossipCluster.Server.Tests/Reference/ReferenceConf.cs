namespace GossipCluster.Node.Tests.Reference;

/// <summary>One key of <c>hocon/reference.conf</c> as it is written there.</summary>
/// <param name="Section">Its section below <c>gossip-cluster</c>, with dots; empty for the node's own.</param>
/// <param name="Name">The key.</param>
/// <param name="Value">Its default, as written.</param>
/// <param name="Text">The comment above it.</param>
/// <param name="When">For an expert setting: when to change it. Null for the others.</param>
internal sealed record ReferenceKey(string Section, string Name, string Value, string Text, string? When)
{
    /// <summary>Below <c>gossip-cluster</c>.</summary>
    public string Path => Section.Length == 0 ? Name : $"{Section}.{Name}";
}

/// <summary>The text of <c>hocon/reference.conf</c>. Akka's HOCON reader drops the comments, which the pages need.</summary>
internal sealed class ReferenceConf
{
    private const string Expert = "Expert: ";

    private readonly List<ReferenceKey> _keys = [];
    private readonly Dictionary<string, (string Text, string? When)> _sections = new(StringComparer.Ordinal);

    public IReadOnlyList<ReferenceKey> Keys => _keys;

    /// <summary>The comment above a section.</summary>
    public string IntroductionOf(string section) => _sections[section].Text;

    /// <summary>Reads the file. In a comment, a line that begins with "Expert: " and all lines after it say when to change the setting, or the settings of a section.</summary>
    public static ReferenceConf Read(IEnumerable<string> lines)
    {
        var conf = new ReferenceConf();
        var open = new List<string>();
        var comment = new List<string>();
        foreach (var line in lines.Select(line => line.Trim()))
        {
            if (line.StartsWith('#')) comment.Add(line[1..].Trim());
            else if (line.Length == 0) comment = [];
            else if (line == "}") open.RemoveAt(open.Count - 1);
            else if (line.EndsWith(" {", StringComparison.Ordinal))
            {
                var outer = SectionOf(open);
                open.Add(line[..^2]);
                var (text, when) = TextOf(comment);
                conf._sections[SectionOf(open)] = (text, when ?? conf._sections.GetValueOrDefault(outer).When);
                comment = [];
            }
            else if (line.Split(" = ", 2) is [var name, var value])
            {
                var section = SectionOf(open);
                var (text, when) = TextOf(comment);
                if (text.Length == 0) throw new FormatException($"reference.conf does not explain {section}.{name}.");
                conf._keys.Add(new ReferenceKey(section, name, value, text, when ?? conf._sections[section].When));
                comment = [];
            }
            else throw new FormatException($"reference.conf has a line that is not a comment, a section or a setting: {line}");
        }

        return conf;
    }

    private static (string Text, string? When) TextOf(List<string> comment)
    {
        var expert = comment.FindIndex(line => line.StartsWith(Expert, StringComparison.Ordinal));
        if (expert < 0) return (string.Join(' ', comment), null);
        var when = string.Join(' ', comment[expert..])[Expert.Length..];
        return (string.Join(' ', comment[..expert]), $"{char.ToUpperInvariant(when[0])}{when[1..]}");
    }

    private static string SectionOf(IEnumerable<string> open) => string.Join('.', open.Skip(1));
}
