using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using System.Text;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Causality;

/// <summary>The name of a node. It stays the same when the address, the port or the process of the node changes. 1 to <see cref="LengthMax"/>
/// characters from <c>A-Z a-z 0-9 . _ -</c>, starting with a letter or digit. Ordered by bytes.</summary>
public readonly record struct NodeName : IComparable<NodeName>
{
    /// <summary>The longest name, in characters. Names are ASCII, so this is also the length in bytes.</summary>
    public const int LengthMax = 64;

    /// <summary>The name as a field of a message.</summary>
    public static readonly Form<NodeName> Form = Forms.Text(LengthMax).Where(text => TryParse(text, out _), "the name of a node").As(Of, name => name.Text);

    // Every clock in every message repeats the same few names.
    private const int RecentCount = 1024;
    private static readonly string[] Recent = new string[RecentCount];

    private readonly string? _text;

    private NodeName(string text) => _text = text;

    /// <summary>The name as text. Empty only in <c>default(NodeName)</c>, which is not a valid name.</summary>
    public string Text => _text ?? string.Empty;

    /// <summary>Creates a name from text that is known to be valid.</summary>
    /// <exception cref="ArgumentException">The text is not a valid node name.</exception>
    public static NodeName Of(string text) =>
        TryParse(text, out var name) ? name : throw new ArgumentException($"'{text}' is not a valid node name: {Rule}", nameof(text));

    /// <summary>The rule for node names, as a sentence for error messages.</summary>
    public static string Rule => $"a node name has 1 to {LengthMax} characters from A-Z a-z 0-9 . _ - and starts with a letter or digit.";

    /// <summary>Returns true if <paramref name="text"/> is a valid name.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out NodeName name)
    {
        name = default;
        if (text is null || text.Length is 0 or > LengthMax || !char.IsAsciiLetterOrDigit(text[0])) return false;
        foreach (var c in text)
        {
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('.' or '_' or '-')) return false;
        }

        name = new NodeName(text);
        return true;
    }

    /// <summary>Returns true if the ASCII bytes are a valid name.</summary>
    public static bool TryParse(ReadOnlySpan<byte> ascii, out NodeName name)
    {
        ref var recent = ref Recent[XxHash3.HashToUInt64(ascii) % RecentCount];
        name = new NodeName(recent);
        if (name._text is { } text && Ascii.Equals(ascii, text)) return true;
        if (!TryParse(ascii.Length <= LengthMax ? Encoding.Latin1.GetString(ascii) : null, out name)) return false;
        recent = name.Text;
        return true;
    }

    /// <inheritdoc/>
    public int CompareTo(NodeName other) => string.CompareOrdinal(Text, other.Text);

    /// <inheritdoc/>
    public override string ToString() => Text;

    /// <summary>Orders names by their bytes.</summary>
    public static bool operator <(NodeName left, NodeName right) => left.CompareTo(right) < 0;

    /// <summary>Orders names by their bytes.</summary>
    public static bool operator >(NodeName left, NodeName right) => left.CompareTo(right) > 0;

    /// <summary>Orders names by their bytes.</summary>
    public static bool operator <=(NodeName left, NodeName right) => left.CompareTo(right) <= 0;

    /// <summary>Orders names by their bytes.</summary>
    public static bool operator >=(NodeName left, NodeName right) => left.CompareTo(right) >= 0;
}
