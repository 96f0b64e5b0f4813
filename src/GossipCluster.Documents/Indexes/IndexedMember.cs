using System.Globalization;
using System.Text;
using System.Text.Json;

namespace GossipCluster.Documents.Indexes;

/// <summary>The member of documents that a JSON pointer (RFC 6901) names.</summary>
/// <remarks>In an array, a number selects one element. Any other name leads into all elements, and <c>*</c> stands for them.</remarks>
internal sealed class IndexedMember
{
    private const string Each = "*";

    private static readonly ReadOnlyMemory<byte> EmptyArray = "[]"u8.ToArray();

    private readonly string[] _steps;

    /// <exception cref="FormatException">The pointer is too long.</exception>
    public IndexedMember(string pointer)
    {
        if (pointer.Length > IndexList.NameBytesMax) throw new FormatException($"a pointer has more than {IndexList.NameBytesMax} bytes");

        _steps = pointer.Split('/')[1..];
        Pointer = pointer;
        Names = Array.ConvertAll(_steps, Unescaped);
        Identity = _steps.Contains(Each) ? "/" + string.Join('/', _steps.Where((_, depth) => !IsOptional(depth))) : pointer;
    }

    public string Pointer { get; }

    /// <summary>The pointer without the stars that it does not need.</summary>
    public string Identity { get; }

    /// <summary>The names of the objects around the member, and then its own, in UTF-8.</summary>
    public byte[][] Names { get; }

    public static bool IsPointer(string text) => text.StartsWith('/') && text.Split('~').Skip(1).All(rest => rest is ['0' or '1', ..]);

    /// <summary>A reader that stands at the first token.</summary>
    public static Utf8JsonReader ReaderOf(ReadOnlySpan<byte> text)
    {
        var json = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = int.MaxValue });
        json.Read();
        return json;
    }

    /// <summary>The texts of the elements of an array; none for other JSON.</summary>
    public static List<ReadOnlyMemory<byte>> ElementsOf(ReadOnlyMemory<byte> text)
    {
        List<ReadOnlyMemory<byte>> elements = [];
        if (!IsArray(text)) return elements;

        var json = ReaderOf(text.Span);
        while (json.Read() && json.TokenType != JsonTokenType.EndArray) elements.Add(Take(ref json, text));
        return elements;
    }

    public static bool IsArray(ReadOnlyMemory<byte> text) => text.Span is [(byte)'[', ..];

    /// <summary>The member that a pointer names inside the elements of this one.</summary>
    public IndexedMember Inside(IndexedMember inner) => inner.Names.Length == 0 ? this : new($"{Pointer}/{Each}{inner.Pointer}");

    /// <summary>The JSON of the member at each of its places. There is at least one. It is empty where the member is missing.</summary>
    public List<ReadOnlyMemory<byte>> TextsIn(ReadOnlyMemory<byte> json)
    {
        List<ReadOnlyMemory<byte>> texts = new(1);
        Collect(json, depth: 0, texts);
        return texts;
    }

    /// <summary>True if the pointer leads through an array.</summary>
    public bool IsInArray(ReadOnlyMemory<byte> json)
    {
        for (var depth = 0; depth < Names.Length - 1 && !IsArray(json); depth++) json = MemberOf(json, Names[depth]);
        return IsArray(json);
    }

    private void Collect(ReadOnlyMemory<byte> json, int depth, List<ReadOnlyMemory<byte>> texts)
    {
        for (; depth < Names.Length && !json.IsEmpty && !IsArray(json); depth++)
        {
            var member = MemberOf(json, Names[depth]);
            if (!member.IsEmpty || !IsOptional(depth)) json = member;
        }

        if (depth == Names.Length || json.IsEmpty) texts.Add(json);
        else CollectFrom(ElementsOf(json), depth, texts);
    }

    private void CollectFrom(List<ReadOnlyMemory<byte>> elements, int depth, List<ReadOnlyMemory<byte>> texts)
    {
        if (NumberOf(_steps[depth]) is { } number)
        {
            Collect(elements.ElementAtOrDefault(number), depth + 1, texts);
            return;
        }

        if (elements.Count == 0) texts.Add(EmptyArray);
        foreach (var element in elements) Collect(element, _steps[depth] == Each ? depth + 1 : depth, texts);
    }

    private bool IsOptional(int depth) =>
        depth > 0 && _steps.AsSpan(depth) is [Each, not Each and var next, ..] && NumberOf(next) is null;

    private static int? NumberOf(string step) =>
        int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static ReadOnlyMemory<byte> MemberOf(ReadOnlyMemory<byte> text, byte[] name)
    {
        if (text.Span is not [(byte)'{', ..]) return default;

        var json = ReaderOf(text.Span);
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            if (json.ValueTextEquals(name) && json.Read()) return Take(ref json, text);
            json.Skip();
        }

        return default;
    }

    private static ReadOnlyMemory<byte> Take(ref Utf8JsonReader json, ReadOnlyMemory<byte> text)
    {
        var start = (int)json.TokenStartIndex;
        json.Skip();
        return text[start..(int)json.BytesConsumed];
    }

    private static byte[] Unescaped(string name) =>
        Encoding.UTF8.GetBytes(name.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal));
}
