namespace GossipCluster.Documents.Data;

/// <summary>The change of a document or of one of its members. All JSON text is compact UTF-8.</summary>
public abstract record DocumentStep
{
    private DocumentStep()
    {
    }

    /// <summary>Sets a scalar or an array.</summary>
    public sealed record Set(ReadOnlyMemory<byte> Json) : DocumentStep;

    /// <summary>A step that has steps for the members of an object.</summary>
    public abstract record OnMembers(IReadOnlyList<MemberStep> Members) : DocumentStep;

    /// <summary>Sets an object. Its members are <see cref="Set"/> and <see cref="SetObject"/>.</summary>
    public sealed record SetObject(IReadOnlyList<MemberStep> Members) : OnMembers(Members)
    {
        /// <summary>True if it shall mix neither with a concurrent object, nor with concurrent edits of the one that it replaces.</summary>
        public bool IsWhole { get; init; }
    }

    /// <summary>Changes members. Anything but an object is first replaced by an empty one, as in RFC 7396.</summary>
    public sealed record Merge(IReadOnlyList<MemberStep> Members) : OnMembers(Members);

    /// <summary>Changes members of an object that must exist.</summary>
    public sealed record Enter(IReadOnlyList<MemberStep> Members) : OnMembers(Members);

    /// <summary>Removes a member, if it exists.</summary>
    public sealed record Remove : DocumentStep;

    /// <summary>Adds exactly to a number. A missing member counts as 0.</summary>
    public sealed record Increment(decimal By) : DocumentStep
    {
        /// <summary>The edit is refused if the result would be less.</summary>
        public decimal? AtLeast { get; init; }

        /// <summary>The edit is refused if the result would pass it in the direction of <see cref="By"/>. That needs no decision.</summary>
        public decimal? Limit { get; init; }

        internal bool HasPlaces => By.Scale > 0 || AtLeast?.Scale > 0;
    }

    /// <summary>Adds elements to the end of an array. A missing member counts as an empty array.</summary>
    public sealed record Append(IReadOnlyList<ReadOnlyMemory<byte>> Elements) : DocumentStep;

    /// <summary>Changes elements of an array. All selectors see the array as it was before this step.</summary>
    public sealed record OnElements(IReadOnlyList<ElementStep> Elements) : DocumentStep
    {
        /// <summary>The moves and inserts, in their order.</summary>
        public IReadOnlyList<Placement> Placements { get; init; } = [];

        /// <summary>New elements for the end.</summary>
        public IReadOnlyList<ReadOnlyMemory<byte>> Appended { get; init; } = [];
    }

    /// <summary>Gives a value to a member or document that is missing. That value loses against any concurrent set.</summary>
    /// <param name="Initial">A <see cref="Set"/> or <see cref="SetObject"/>.</param>
    /// <param name="Then">Runs afterwards, whether the member was missing or not. It cannot be another default.</param>
    public sealed record Default(DocumentStep Initial, DocumentStep? Then) : DocumentStep
    {
        /// <summary>True if the text is null, and this default is the 0 before an increment or the [] before an append.</summary>
        internal bool Replaces(ReadOnlyMemory<byte> text) => text.Span.SequenceEqual("null"u8)
            && this is (Set { Json.Span: [(byte)'0'] }, Increment) or (Set { Json.Span: [(byte)'[', (byte)']'] }, Append);
    }

    /// <summary>Only for the document itself: see <see cref="TextRewrite"/>.</summary>
    internal sealed record Rewrite : DocumentStep;
}

/// <summary>The step for the member with this name, which is UTF-8 without escapes.</summary>
public readonly record struct MemberStep(ReadOnlyMemory<byte> Name, DocumentStep Step);

/// <summary>The step for an element of an array.</summary>
public readonly record struct ElementStep(ElementSelector Selector, DocumentStep Step);

/// <summary>Moves or inserts an element. Without an anchor, it follows the element of the previous placement, or goes to the end.</summary>
/// <remarks>If its anchors are missing, a moved element stays where it is, and an inserted one goes to the end.</remarks>
public sealed record Placement
{
    /// <summary>Null for an insert.</summary>
    public ElementSelector? Moved { get; init; }

    /// <summary>The JSON of a new element.</summary>
    public ReadOnlyMemory<byte> Inserted { get; init; }

    /// <summary>The first anchor. Its edge is the front.</summary>
    public Anchor? After { get; init; }

    /// <summary>The anchor that counts if <see cref="After"/> is missing. Its edge is the end.</summary>
    public Anchor? Before { get; init; }
}

/// <summary>The neighbor of a placed element; without <paramref name="Element"/>, the edge of the array.</summary>
public readonly record struct Anchor(ElementSelector? Element);
