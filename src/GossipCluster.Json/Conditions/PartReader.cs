using System.Buffers;
using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Conditions;

/// <summary>Reads the parts in the name of an index, or in an order. It throws <see cref="FormatException"/>.</summary>
/// <remarks>
/// <code>
/// parts   := part ("," part)*
/// part    := operand | "desc(" operand ")"
/// operand := "$key" | text | "length(" text ")" | "count(" pointer ")" | "bits(" pointer ")" | "date(" pointer ")"
///          | "rank(" pointer "," object ")" | "words(" pointer ("," pointer)* ")"
/// text    := pointer | "lower(" text ")" | "trim(" text ")"
/// </code>
/// A pointer with one of the delimiters is written as a JSON string.
/// </remarks>
internal sealed class PartReader(string text)
{
    private const int WordSourcesMax = 8;

    private static readonly SearchValues<char> Delimiters = SearchValues.Create(",()\" ");

    /// <summary>The text that was not read yet.</summary>
    public string Rest { get; private set; } = text.TrimStart();

    public static string Spell(string pointer) =>
        pointer.AsSpan().ContainsAny(Delimiters) ? $"\"{JsonEncodedText.Encode(pointer)}\"" : pointer;

    public bool TryTake(string word)
    {
        if (!Rest.StartsWith(word, StringComparison.Ordinal)) return false;

        Skip(word.Length);
        return true;
    }

    public void Take(string word)
    {
        if (!TryTake(word)) throw Expected($"'{word}'");
    }

    public void End()
    {
        if (Rest.Length > 0) throw Expected("the end");
    }

    /// <summary><paramref name="partOf"/> gets each operand, and whether it descends.</summary>
    public List<T> ReadParts<T>(int countMax, Func<Operand, bool, T> partOf)
    {
        List<T> parts = [ReadPart(partOf)];
        while (TryTake(","))
        {
            if (parts.Count == countMax) throw new FormatException($"it has more than {countMax} members");
            parts.Add(ReadPart(partOf));
        }

        return parts;
    }

    /// <summary>The empty pointer, which names an element itself, is allowed only inside a condition on elements.</summary>
    public Operand ReadOperand(bool mayBeEmpty = false)
    {
        if (TryTake(Operand.KeyName)) return Operand.OfKey;

        if (TryTake("length(")) return Closed(ReadText(mayBeEmpty) with { IgnoresCase = false, Function = ValueFunction.Length });
        if (TryTake("count(")) return Closed(new Operand(ReadMember(mayBeEmpty)) { Function = ValueFunction.Count });
        if (TryTake("bits(")) return Closed(new Operand(ReadMember(mayBeEmpty)) { Function = ValueFunction.Bits });
        if (TryTake("date(")) return Closed(new Operand(ReadMember(mayBeEmpty)) { Function = ValueFunction.Date });
        if (TryTake("rank(")) return Closed(ReadRank(mayBeEmpty));
        return TryTake("words(") ? Closed(ReadWords(mayBeEmpty)) : ReadText(mayBeEmpty);
    }

    /// <summary>Returns the text of a JSON object.</summary>
    public string ReadObject()
    {
        try
        {
            var utf8 = Encoding.UTF8.GetBytes(Rest);
            var json = JsonText.FirstTokenOf(utf8);
            json.Skip();
            var whole = Encoding.UTF8.GetString(utf8, 0, (int)json.BytesConsumed);
            Skip(whole.Length);
            return whole;
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            throw Expected("a JSON object");
        }
    }

    private T ReadPart<T>(Func<Operand, bool, T> partOf)
    {
        var isDescending = TryTake("desc(");
        var operand = ReadOperand();
        if (isDescending) Take(")");
        return partOf(operand, isDescending);
    }

    private Operand Closed(Operand operand)
    {
        Take(")");
        return operand;
    }

    private Operand ReadText(bool mayBeEmpty)
    {
        var ignoresCase = TryTake("lower(");
        var trims = TryTake("trim(");
        ignoresCase = ignoresCase || TryTake("lower(");
        var operand = new Operand(ReadMember(mayBeEmpty), ignoresCase) { Trims = trims };
        if (ignoresCase) Take(")");
        if (trims) Take(")");
        return operand;
    }

    private Operand ReadRank(bool mayBeEmpty)
    {
        var member = ReadMember(mayBeEmpty);
        Take(",");
        return new Operand(member) { Function = ValueFunction.Rank(ReadObject()) };
    }

    private Operand ReadWords(bool mayBeEmpty)
    {
        List<IndexedMember> members = [ReadMember(mayBeEmpty)];
        while (TryTake(","))
        {
            if (members.Count == WordSourcesMax) throw new FormatException($"words takes at most {WordSourcesMax} pointers");
            members.Add(ReadMember(mayBeEmpty));
        }

        return Operand.OfWords(members);
    }

    private IndexedMember ReadMember(bool mayBeEmpty)
    {
        var name = string.Concat(Rest.TakeWhile(char.IsAsciiLetter));
        if (name.Length == 0 || !Rest.AsSpan(name.Length).StartsWith('(')) return new IndexedMember(ReadPointer(mayBeEmpty));

        throw Expected("a JSON pointer such as /customer. The functions are lower, trim, length, count, bits, date, rank and words, "
            + "and only lower and trim can stand inside another one. The fault is");
    }

    private string ReadPointer(bool mayBeEmpty)
    {
        var length = Rest.AsSpan().IndexOfAny(Delimiters) is >= 0 and var end ? end : Rest.Length;
        var pointer = Rest.StartsWith('"') ? Unquote(out length) : Rest[..length];
        if (!JsonPointer.IsValid(pointer) && !(mayBeEmpty && pointer.Length == 0)) throw Expected("a JSON pointer such as /customer");

        Skip(length);
        return pointer;
    }

    private string Unquote(out int length)
    {
        try
        {
            var json = JsonText.FirstTokenOf(Encoding.UTF8.GetBytes(Rest));
            length = Encoding.UTF8.GetCharCount(json.ValueSpan) + 2;
            return json.GetString()!;
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            throw Expected("a JSON string");
        }
    }

    private void Skip(int length) => Rest = Rest[length..].TrimStart();

    private FormatException Expected(string what) => new(Rest.Length == 0 ? $"it ends before {what}" : $"expected {what} at '{Rest}'");
}
