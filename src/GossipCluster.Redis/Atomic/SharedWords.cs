using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Atomic;

/// <summary>The form of commands in which a long word that occurs again is only a number, such as the script of a thousand calls.</summary>
/// <remarks>
/// A word is 0 and its bytes, or the number of an earlier long word, from 1. Only words in the same memory count as equal.
/// </remarks>
internal static class SharedWords
{
    public static readonly Form<IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>>> Form = new(Read, Write);

    private const int LongFromBytes = 256;

    private static void Write(WireWriter writer, IReadOnlyList<IReadOnlyList<ReadOnlyMemory<byte>>> commands)
    {
        var numbers = new Dictionary<ReadOnlyMemory<byte>, int>();
        writer.WriteCount(commands.Count);
        foreach (var words in commands)
        {
            writer.WriteCount(words.Count);
            foreach (var word in words)
            {
                var isRepeated = word.Length >= LongFromBytes && !numbers.TryAdd(word, numbers.Count + 1);
                writer.WriteCount(isRepeated ? numbers[word] : 0);
                if (!isRepeated) writer.WritePrefixed(word.Span);
            }
        }
    }

    private static List<IReadOnlyList<ReadOnlyMemory<byte>>> Read(ref WireReader reader)
    {
        List<IReadOnlyList<ReadOnlyMemory<byte>>> commands = [];
        List<ReadOnlyMemory<byte>> longWords = [];
        for (var left = reader.ReadCount(1); left > 0 && !reader.Failed; left--)
        {
            var words = new ReadOnlyMemory<byte>[reader.ReadCount(1)];
            for (var i = 0; i < words.Length && !reader.Failed; i++) words[i] = ReadWord(ref reader, longWords);
            commands.Add(words);
        }

        return commands;
    }

    private static ReadOnlyMemory<byte> ReadWord(ref WireReader reader, List<ReadOnlyMemory<byte>> longWords)
    {
        var number = reader.ReadInt(longWords.Count, "the number of an earlier word");
        if (number > 0 && !reader.Failed) return longWords[number - 1];

        var word = LargeBytes.CopyOf(reader.ReadPrefixed());
        if (word.Length >= LongFromBytes) longWords.Add(word);
        return word;
    }
}
