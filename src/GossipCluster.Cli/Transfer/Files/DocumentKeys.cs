using System.Globalization;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Combined and generated keys. These forms must stay, or a repeated import would double rows.</summary>
internal static class DocumentKeys
{
    /// <summary>Joins values with colons. Different lists of one length give different keys.</summary>
    /// <remarks>The last value needs no escapes, so a single value is its own key, and a time at the end stays readable.</remarks>
    public static string Combine(IReadOnlyList<string> values) => string.Join(':', values.SkipLast(1).Select(Escape).Append(values[^1]));

    /// <summary>The same file gives the same keys again, in the order of its rows. Another file gives other keys.</summary>
    public static string Generate(TextSource source, long row) => string.Create(CultureInfo.InvariantCulture, $"{source.Hash}-{row:D9}");

    public static string NoteOnGenerated(TextSource source) =>
        $"The keys are {Generate(source, 1)} and so on. The same file gets the same keys again, and a changed file gets new ones.";

    private static string Escape(string value) =>
        value.Replace("~", "~~", StringComparison.Ordinal).Replace(":", "~:", StringComparison.Ordinal);
}
