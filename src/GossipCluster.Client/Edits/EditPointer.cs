namespace GossipCluster.Client.Edits;

/// <summary>The text of pointers (RFC 6901). Each token is an escaped name or an <see cref="ElementMatch"/>.</summary>
internal static class EditPointer
{
    public static string[] TokensOf(string pointer) => pointer.Split('/')[1..];

    public static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    public static string Unescape(string token) =>
        token.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);

    /// <summary>True if a pointer is the same as another, or leads further from there.</summary>
    public static bool IsWithin(string inner, string outer, StringComparison comparison = StringComparison.Ordinal) =>
        inner.StartsWith(outer, comparison) && (inner.Length == outer.Length || inner[outer.Length] == '/');
}
