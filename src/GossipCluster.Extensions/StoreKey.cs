using System.Security.Cryptography;
using System.Text;

namespace GossipCluster.Extensions;

/// <summary>Turns any text into a key. Texts that are empty or too long, or that contain control characters, are replaced by their hash.</summary>
internal static class StoreKey
{
    private const int BytesMax = 1024;
    private const string Hashed = "sha256:";

    public static bool IsHash(string key) => key.StartsWith(Hashed, StringComparison.Ordinal);

    public static string Of(string text) =>
        Encoding.UTF8.GetByteCount(text) is > 0 and <= BytesMax && !text.AsSpan().ContainsAnyInRange('\0', '\u001f') && !IsHash(text)
            ? text
            : Hashed + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
