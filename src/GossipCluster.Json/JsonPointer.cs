using GossipCluster.Json.Edits;

namespace GossipCluster.Json;

/// <summary>The text of pointers (RFC 6901). Each token is an escaped name or an <see cref="ElementMatch"/>.</summary>
internal static class JsonPointer
{
    /// <summary>True for a pointer to a member, without matches.</summary>
    public static bool IsValid(string text) => text.StartsWith('/') && text.Split('~').Skip(1).All(rest => rest is ['0' or '1', ..]);

    /// <summary>True also for the whole document, and for a pointer with matches. Their JSON is not checked.</summary>
    public static bool IsValidInEdit(ReadOnlySpan<byte> text) =>
        text is [] or [(byte)'/', ..] && text.Count((byte)'~') == text.Count("~0"u8) + text.Count("~1"u8) + text.Count("/~="u8);

    public static string[] TokensOf(string pointer) => pointer.Split('/')[1..];

    public static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    public static string Unescape(string token) =>
        token.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);

    /// <summary>The same for a valid token in UTF-8. Without an escape, nothing is copied.</summary>
    public static ReadOnlyMemory<byte> Unescape(ReadOnlyMemory<byte> token)
    {
        var rest = token.Span;
        var escapes = rest.Count((byte)'~');
        if (escapes == 0) return token;

        var name = new byte[rest.Length - escapes];
        for (var i = 0; i < name.Length; i++)
        {
            name[i] = rest.StartsWith("~1"u8) ? (byte)'/' : rest[0];
            rest = rest[(rest[0] == '~' ? 2 : 1)..];
        }

        return name;
    }

    /// <summary>True if a pointer is the same as another, or leads further from there.</summary>
    public static bool IsWithin(string inner, string outer, StringComparison comparison = StringComparison.Ordinal) =>
        inner.StartsWith(outer, comparison) && (inner.Length == outer.Length || inner[outer.Length] == '/');
}
