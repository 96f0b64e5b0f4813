using System.Text;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Cuts a text into its JSON objects, which follow each other or are the elements of arrays. Only one is in memory.</summary>
/// <remarks>It follows only braces and quotes. So the parser can report an error in one object, and the next is still found.</remarks>
internal sealed class JsonObjects(TextReader text)
{
    private const int End = -1;

    private readonly StringBuilder _object = new();
    private bool _isInArray;

    /// <summary>The line of the next character.</summary>
    public long Line { get; private set; } = 1;

    /// <summary>Skips what stands between objects. Returns false at the end of the text.</summary>
    public bool SkipSeparators()
    {
        while (true)
        {
            var next = text.Peek();
            if (next == End) return _isInArray;
            if (next == (_isInArray ? ']' : '[')) _isInArray = !_isInArray;
            else if (next is not (' ' or '\t' or '\r' or '\n' or ',' or '\uFEFF')) return true;
            Read();
        }
    }

    /// <summary>Returns the text of the object that begins here.</summary>
    /// <exception cref="InvalidDataException">Something else begins here, or the object has no end.</exception>
    public string ReadObject()
    {
        var first = text.Peek();
        if (first == End) throw new InvalidDataException("The array has no closing bracket, so the file is probably incomplete.");
        if (first != '{')
            throw new InvalidDataException($"A document must be a JSON object, but this begins with {Excerpt.Quote($"{(char)first}")}.");

        _object.Clear();
        var depth = 0;
        do
        {
            var letter = Take();
            if (letter == '{') depth++;
            else if (letter == '}') depth--;
            else if (letter == '"') TakeString();
        }
        while (depth > 0);
        return _object.ToString();
    }

    private void TakeString()
    {
        var line = Line;
        for (var letter = Take(); letter != '"'; letter = Take())
        {
            if (letter == '\\') Take();
            if (Line != line) throw new InvalidDataException($"A string on line {line} has no closing quote.");
        }
    }

    private char Take()
    {
        var letter = Read();
        if (letter == End) throw new InvalidDataException("The object has no closing brace. Is the file incomplete?");
        _object.Append((char)letter);
        return (char)letter;
    }

    private int Read()
    {
        var letter = text.Read();
        if (letter == '\n' || (letter == '\r' && text.Peek() != '\n')) Line++;
        return letter;
    }
}
