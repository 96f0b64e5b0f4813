using System.Text;

namespace GossipCluster.Json.Conditions.Words;

/// <summary>A word that a search wants.</summary>
internal readonly record struct WantedWord(string Text, bool IsPrefix);

/// <summary>Divides a text into words in lower case and without accents.</summary>
/// <remarks>In a script without spaces, each letter begins a word of two letters. The last one is a word by itself.</remarks>
internal static class TextWords
{
    /// <summary>No text has it. A search such as <c>???</c> must not select everything.</summary>
    public static WantedWord NoWord { get; } = new("?", IsPrefix: false);

    /// <summary>A word can appear more than once.</summary>
    public static IEnumerable<string> In(string text) =>
        RunsIn(text).SelectMany(run => run.IsUnspaced ? PairsIn(run.Text) : [run.Text]);

    /// <summary>A text matches if it has all of these. The last word may be unfinished, because somebody is still typing it.</summary>
    public static List<WantedWord> WantedBy(string search)
    {
        List<WantedWord> wanted = [];
        foreach (var (text, isUnspaced) in RunsIn(search))
        {
            List<string> words = isUnspaced ? [.. PairsIn(text)] : [text];
            var isOneLetter = isUnspaced && words.Count == 1;
            if (words.Count > 1) words.RemoveAt(words.Count - 1);
            wanted.AddRange(words.Select(word => new WantedWord(word, IsPrefix: isOneLetter)));
        }

        if (wanted.Count == 0) return string.IsNullOrWhiteSpace(search) ? [] : [NoWord];

        wanted[^1] = wanted[^1] with { IsPrefix = true };
        return [.. wanted.Distinct()];
    }

    private static IEnumerable<string> PairsIn(string run)
    {
        for (var start = 0; start < run.Length; start = After(start)) yield return run[start..After(After(start))];

        int After(int place) => place == run.Length ? place : place + (char.IsHighSurrogate(run[place]) ? 2 : 1);
    }

    /// <summary>The longest parts whose letters are of one kind.</summary>
    private static IEnumerable<(string Text, bool IsUnspaced)> RunsIn(string text)
    {
        var run = new StringBuilder();
        var kindOfRun = LetterKind.Separator;
        foreach (var character in text.EnumerateRunes())
        {
            var kind = Letters.KindOf(character.Value);
            if (kind == LetterKind.Ignored) continue;
            if (kind != kindOfRun && run.Length > 0)
            {
                yield return (run.ToString(), kindOfRun == LetterKind.Unspaced);
                run.Clear();
            }

            kindOfRun = kind;
            if (kind != LetterKind.Separator) AppendPlain(character, run);
        }

        if (run.Length > 0) yield return (run.ToString(), kindOfRun == LetterKind.Unspaced);
    }

    private static void AppendPlain(Rune letter, StringBuilder run)
    {
        if (letter.IsAscii) run.Append(char.ToLowerInvariant((char)letter.Value));
        else run.Append(Letters.PlainFormOf(letter.Value) ?? letter.ToString());
    }
}
