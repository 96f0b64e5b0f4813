using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Why an operation was refused. A refused operation changes nothing.</summary>
public enum OperationProblem
{
    /// <summary>The operation is for a data type other than that of the datum or field.</summary>
    WrongType,

    /// <summary>The counter's share on this replica would exceed 64 bits.</summary>
    CounterOverflow,

    /// <summary>The name of a field is too long, or occurs twice in one operation.</summary>
    BadField,

    /// <summary>Maps are nested too deeply.</summary>
    TooDeep,

    /// <summary>An element, a value, the operation or the state of the key is too large.</summary>
    TooLarge,

    /// <summary>A remove without a context, for something that does not exist.</summary>
    NotPresent,

    /// <summary>The context contains dots that this replica has not seen. Fetch them first, then stage the operation again.</summary>
    ContextNotSeen,

    /// <summary>A remove, a delete or a disable on a replica that cannot coordinate it: a fallback, or a primary before its first sync.</summary>
    NeedsState,

    /// <summary>The bucket type is retired: existing data can only be read and deleted.</summary>
    Retired,

    /// <summary>The registers to merge into a HyperLogLog are malformed.</summary>
    BadRegisters,

    /// <summary>The time in which the write may be repeated is over.</summary>
    Expired,

    /// <summary>A decrement of a limit is greater than what is within reach. Unreachable nodes may have more.</summary>
    LimitReached,

    /// <summary>The key has another amount or value from a write with the same id.</summary>
    IdReused,

    /// <summary>A decrement of a limit is greater than the whole stock, with the rights of unreachable nodes.</summary>
    SoldOut,

    /// <summary>Some members could not read what the write would store.</summary>
    OlderNodes,

    /// <summary>The key does not meet a condition of <see cref="Operation.Conditional"/>.</summary>
    ConditionFailed,

    /// <summary>A number has changed since the context was made, and the context does not show how much of it the client saw.</summary>
    ContextOutdated,

    /// <summary>An edit goes into a member of a document that is no object.</summary>
    NoParent,

    /// <summary>An increment of a member that is no number, or an append to one that is no array.</summary>
    WrongKind,

    /// <summary>A value does not meet an expectation or a lower bound of an edit.</summary>
    GuardFailed,

    /// <summary>The same without a decision. An earlier attempt of the write may have taken effect on another node.</summary>
    LocalGuardFailed,

    /// <summary>A member that shall get the next number of a counter has another number already.</summary>
    NumberChanged,

    /// <summary>Another key has the same value in a unique index.</summary>
    Duplicate,
}

/// <summary>Says why an operation was refused.</summary>
/// <param name="Problem">The reason, for programs.</param>
/// <param name="Sentence">The reason and how to correct it, for people.</param>
/// <param name="Type">The innermost data type that caused the error.</param>
public sealed record OperationError(OperationProblem Problem, string Sentence, DataType Type)
{
    /// <summary>The text of <see cref="NeedsRoom"/>.</summary>
    public const string NeedsRoomSentence = "The reply needs more room. Nothing was changed.";

    /// <summary>For a transaction: the bytes of the first reply that had no room. It can run again with more.</summary>
    public long? RoomNeeded { get; init; }

    /// <summary>An operation or its result exceeds a limit.</summary>
    public static OperationError TooLarge(string sentence, DataType type) => new(OperationProblem.TooLarge, sentence, type);

    /// <summary>The operation has changed nothing, because its reply needs so many bytes.</summary>
    public static OperationError NeedsRoom(long bytes) => TooLarge(NeedsRoomSentence, DataType.Map) with { RoomNeeded = bytes };

    /// <summary>A key would exceed its limit.</summary>
    public static OperationError KeyTooLarge(int bytes, int bytesMax, DataType type) =>
        TooLarge($"The state of the key has {bytes} bytes. Beyond {bytesMax} bytes, only removes are allowed.", type);

    internal static OperationError TooManyNotes() => TooLarge(
        "The key has too many members with increments to remove them at once. Remove them in steps, as with ZREMRANGEBYRANK.",
        DataType.Map);

    internal static OperationError IdReused(DataType type) =>
        new(OperationProblem.IdReused, "The idempotency key was used for another write. Nothing was changed. Use a new key.", type);

    internal static OperationError ContextOutdated(DataType type) => new(
        OperationProblem.ContextOutdated,
        "This attempt changed nothing: a counter or score may have changed since the context was made, and the context does not show "
        + "how much of it you saw. Read the key again and use the context of that response.",
        type);

    internal static OperationError NotPresent(string what, DataType type) =>
        new(OperationProblem.NotPresent, $"Precondition failed: not present: \"{what}\"", type);

    internal static OperationError BadField(string sentence) => new(OperationProblem.BadField, sentence, DataType.Map);
}
