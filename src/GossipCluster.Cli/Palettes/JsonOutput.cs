using System.Globalization;
using System.Text;

namespace GossipCluster.Cli.Palettes;

/// <summary>Prepares JSON for standard output.</summary>
/// <remarks>
/// PowerShell decodes the output of a program with the console's code page. Before version 7.4, it does so even for <c>&gt; FILE</c>.
/// Only ASCII is the same in all code pages, and JSON can express every character in ASCII.
/// </remarks>
internal static class JsonOutput
{
    /// <summary>The same JSON value, in a form that reaches its reader unchanged.</summary>
    public static string Of(string json) => OperatingSystem.IsWindows() && Console.IsOutputRedirected ? InAscii(json) : json;

    /// <summary>Replaces all other characters by escapes. In JSON, they occur only in strings.</summary>
    public static string InAscii(string json)
    {
        if (Ascii.IsValid(json)) return json;

        var escaped = new StringBuilder(json.Length);
        foreach (var letter in json)
        {
            if (char.IsAscii(letter)) escaped.Append(letter);
            else escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)letter:x4}");
        }

        return escaped.ToString();
    }
}
