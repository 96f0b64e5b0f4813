namespace GossipCluster.Json.Conditions;

/// <summary>Finds a text inside the <see cref="IndexValue"/>s of strings.</summary>
/// <remarks>The algorithm of Knuth, Morris and Pratt takes linear time. That of .NET can take the product of both lengths.</remarks>
internal sealed class TextPattern
{
    private readonly byte[] _wanted;
    private readonly bool _isAtEnd;

    // For each matched length, that of the longest shorter match which ends at the same byte.
    private readonly int[] _shorter;

    /// <param name="value">The value of the wanted text.</param>
    /// <param name="isAtEnd">True if a string must end with it.</param>
    public TextPattern(byte[] value, bool isAtEnd)
    {
        _wanted = value[1..];
        _isAtEnd = isAtEnd;
        _shorter = new int[_wanted.Length + 1];
        for (var length = 2; length <= _wanted.Length; length++) _shorter[length] = Extended(_shorter[length - 1], _wanted[length - 1]);
    }

    public bool IsSameAs(TextPattern other) => _isAtEnd == other._isAtEnd && _wanted.AsSpan().SequenceEqual(other._wanted);

    public bool IsIn(byte[] value)
    {
        if (value.AsSpan() is not [IndexValue.Text, .. var text]) return false;
        if (_isAtEnd) return text.EndsWith(_wanted);

        var matched = 0;
        for (var place = 0; place < text.Length && matched < _wanted.Length; place++) matched = Extended(matched, text[place]);
        return matched == _wanted.Length;
    }

    private int Extended(int matched, byte next)
    {
        while (matched > 0 && _wanted[matched] != next) matched = _shorter[matched];
        return _wanted[matched] == next ? matched + 1 : 0;
    }
}
