using System.Text.Json;

namespace GossipCluster.Commands.Data;

/// <summary>Names of indexes in one argument, with commas between them. A name such as <c>(/a,/b)</c> has commas too.</summary>
/// <remarks>A bare pointer ends at the next comma. To give one that contains a comma, the argument can also be a JSON array.</remarks>
internal static class IndexNames
{
    /// <summary>The node checks each name.</summary>
    public static List<string> Split(string text)
    {
        if (text.StartsWith('[')) return OfJson(text);

        List<string> names = [];
        var rest = text.AsSpan();
        while (true)
        {
            rest = rest.TrimStart();
            var comma = rest.StartsWith('/') ? rest.IndexOf(',') : OuterCommaIn(rest);
            names.Add((comma < 0 ? rest : rest[..comma]).TrimEnd().ToString());
            if (comma < 0) return names;

            rest = rest[(comma + 1)..];
        }
    }

    /// <summary>The text that <see cref="Split"/> turns into these names.</summary>
    public static string Join(params IReadOnlyList<string> names)
    {
        var text = string.Join(',', names);
        return Split(text).SequenceEqual(names, StringComparer.Ordinal) ? text : JsonSerializer.Serialize(names);
    }

    /// <summary>The command that adds an index, for a shell of this system.</summary>
    public static string CommandToDeclare(string type, string index) =>
        $"gossip types set {ShellWord(type)} {ShellWord($"add_indexes={Join(index)}")}";

    private static string ShellWord(string text)
    {
        if (text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '_' or '-' or '.' or '=')) return text;

        var quote = OperatingSystem.IsWindows() ? "''" : @"'\''";
        return $"'{text.Replace("'", quote, StringComparison.Ordinal)}'";
    }

    /// <summary>Skips strings, parentheses, and the braces of a condition. Inside parentheses, a brace belongs to a pointer.</summary>
    private static int OuterCommaIn(ReadOnlySpan<char> text)
    {
        var parentheses = 0;
        var braces = 0;
        var isInString = false;
        for (var i = 0; i < text.Length; i++)
        {
            switch (text[i])
            {
                case '"': isInString = !isInString; break;
                case '\\' when isInString: i++; break;
                case var _ when isInString: break;
                case '(': parentheses++; break;
                case ')': parentheses--; break;
                case '{' when parentheses == 0: braces++; break;
                case '}' when parentheses == 0: braces--; break;
                case ',' when parentheses == 0 && braces == 0: return i;
            }
        }

        return -1;
    }

    private static List<string> OfJson(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<List<string?>>(text)!.ConvertAll(name => name ?? string.Empty);
        }
        catch (JsonException)
        {
            throw new CommandException("A list of indexes that begins with [ must be a JSON array of strings.", ExitCode.Usage);
        }
    }
}
