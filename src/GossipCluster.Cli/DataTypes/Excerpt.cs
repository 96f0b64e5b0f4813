namespace GossipCluster.Cli.DataTypes;

internal static class Excerpt
{
    /// <summary>The start of a text, for a message.</summary>
    public static string Quote(string text) => $"'{Printable.Line(text.Length > 60 ? $"{text[..60]}…" : text)}'";
}
