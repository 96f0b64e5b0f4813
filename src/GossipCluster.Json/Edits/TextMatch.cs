namespace GossipCluster.Json.Edits;

/// <summary>An <see cref="ElementMatch"/> for elements that are text, as on a node.</summary>
/// <param name="pattern">The JSON of the match, without escapes.</param>
internal sealed class TextMatch(ReadOnlyMemory<byte> pattern)
{
    /// <summary>The members that an element must have; null if the pattern is no object, so that the element must equal it.</summary>
    public List<(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Text)>? Members { get; } =
        JsonText.IsObject(pattern.Span) ? JsonText.PartsOf(pattern) : null;

    /// <param name="element">The text of an element.</param>
    /// <param name="tryRead">Gets the bytes of each step before it runs. Nothing matches once it returns false.</param>
    public bool Matches(ReadOnlyMemory<byte> element, Predicate<int> tryRead)
    {
        if (Members is null) return Equal(element, pattern);
        return JsonText.IsObject(element.Span)
            && Members.TrueForAll(member => tryRead(element.Length) && Equal(JsonText.PartOf(element, member.Name.Span), member.Text));

        bool Equal(ReadOnlyMemory<byte> found, ReadOnlyMemory<byte> wanted) => tryRead(wanted.Length) && JsonText.AreEqual(found, wanted);
    }
}
