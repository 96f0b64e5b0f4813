using System.Globalization;
using System.Text;

namespace GossipCluster.Json.Conditions;

/// <summary>The member of documents that a JSON pointer (RFC 6901) names.</summary>
/// <remarks>In an array, a number selects one element. Any other name leads into all elements, and <c>*</c> stands for them.</remarks>
internal sealed class IndexedMember
{
    public const int PointerBytesMax = 1024;

    private const string Each = "*";

    private static readonly ReadOnlyMemory<byte> EmptyArray = "[]"u8.ToArray();

    private readonly string[] _steps;

    /// <exception cref="FormatException">The pointer is too long.</exception>
    public IndexedMember(string pointer)
    {
        if (pointer.Length > PointerBytesMax) throw new FormatException($"a pointer has more than {PointerBytesMax} bytes");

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
        for (var depth = 0; depth < Names.Length - 1 && !JsonText.IsArray(json.Span); depth++)
            json = JsonText.MemberOf(json, Names[depth]);
        return JsonText.IsArray(json.Span);
    }

    private void Collect(ReadOnlyMemory<byte> json, int depth, List<ReadOnlyMemory<byte>> texts)
    {
        for (; depth < Names.Length && !json.IsEmpty && !JsonText.IsArray(json.Span); depth++)
        {
            var member = JsonText.MemberOf(json, Names[depth]);
            if (!member.IsEmpty || !IsOptional(depth)) json = member;
        }

        if (depth == Names.Length || json.IsEmpty) texts.Add(json);
        else CollectFrom(JsonText.ElementsOf(json), depth, texts);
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

    private static byte[] Unescaped(string name) => Encoding.UTF8.GetBytes(JsonPointer.Unescape(name));
}
