namespace GossipCluster.Core.Data.Documents;

/// <summary>What an edit does to a document or to one of its members. All JSON text is compact UTF-8.</summary>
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
    public sealed record SetObject(IReadOnlyList<MemberStep> Members) : OnMembers(Members);

    /// <summary>Changes members. Anything but an object is first replaced by an empty one, as in RFC 7396.</summary>
    public sealed record Merge(IReadOnlyList<MemberStep> Members) : OnMembers(Members);

    /// <summary>Changes members of an object that must exist.</summary>
    public sealed record Enter(IReadOnlyList<MemberStep> Members) : OnMembers(Members);

    /// <summary>Removes a member, if it exists.</summary>
    public sealed record Remove : DocumentStep;

    /// <summary>Adds to an integer of 64 bits. A missing member counts as 0.</summary>
    public sealed record Increment(long By) : DocumentStep
    {
        /// <summary>The edit is refused if the result would be less.</summary>
        public long? AtLeast { get; init; }
    }

    /// <summary>Adds elements to the end of an array. A missing member counts as an empty array.</summary>
    public sealed record Append(IReadOnlyList<ReadOnlyMemory<byte>> Elements) : DocumentStep;

    /// <summary>Gives a value to a member or document that is missing. That value loses against any concurrent set.</summary>
    /// <param name="Initial">A <see cref="Set"/> or <see cref="SetObject"/>.</param>
    /// <param name="Then">Runs afterwards, whether the member was missing or not. It cannot be another default.</param>
    public sealed record Default(DocumentStep Initial, DocumentStep? Then) : DocumentStep;
}

/// <summary>The step for the member with this name, which is UTF-8 without escapes.</summary>
public readonly record struct MemberStep(ReadOnlyMemory<byte> Name, DocumentStep Step);

/// <summary>What a member must be before an edit.</summary>
/// <param name="Path">The names, and indexes of arrays, that lead to the value; none for the document.</param>
/// <param name="Json">Its value; empty if it must be missing. Values are compared, so 1.0 equals 1.</param>
public sealed record Expectation(IReadOnlyList<ReadOnlyMemory<byte>> Path, ReadOnlyMemory<byte> Json);
