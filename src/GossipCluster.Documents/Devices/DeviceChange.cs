using System.Collections.ObjectModel;
using System.Text;
using System.Text.Unicode;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Devices;

/// <summary>Operations on documents that a device has made together. All take effect once, or none does.</summary>
/// <param name="Run">The random id of the start of the application that made the change.</param>
/// <param name="Start">The place of that run among the runs of the device, from 1.</param>
/// <param name="Number">The place of the change in its run, from 1 and without gaps.</param>
/// <param name="Steps">The operations.</param>
public sealed record DeviceChange(ulong Run, long Start, long Number, IReadOnlyList<BatchStep> Steps)
{
    private static readonly ChangeRefusal BadName = new("bad-key", $"The name of a document has 1 to {Key.NameBytesMax} bytes.");
    private static readonly ChangeRefusal BadStep = new("bad-operation", "A device can only write and delete documents.");

    /// <summary>Set if the change was refused on its way here. That counts only if no earlier attempt was processed.</summary>
    public ChangeRefusal? Refusal { get; init; }

    /// <summary>The positions of earlier changes in the same request. Unless they were applied, this one is refused.</summary>
    public IReadOnlyList<int> Needs { get; init; } = [];

    /// <summary>
    /// A random id, which tells it from another change with the same number (see <see cref="MarkEditor"/>); 0 if it has none.
    /// </summary>
    public ulong Id { get; init; }

    /// <summary>The id of the previous change of its run; 0 if there is none.</summary>
    public ulong After { get; init; }

    /// <summary>The earlier change that this one replaces. Of all that replace it, only one takes effect.</summary>
    public RepeatedChange? Repeats { get; init; }

    /// <summary>If it replaces several changes, the first ones of the further lines.</summary>
    public IReadOnlyList<RepeatedChange> Replaces { get; init; } = [];

    /// <summary>The ids of the lines that must have taken effect before its steps apply.</summary>
    public IReadOnlyList<ulong> Behind { get; init; } = [];

    /// <summary>The change is refused if one of its documents has another version.</summary>
    public IReadOnlyList<ExpectedVersion> Versions { get; init; } = [];

    /// <summary>The change is refused if one of these keys has a document with another identity.</summary>
    public IReadOnlyDictionary<string, uint> Identities { get; init; } = ReadOnlyDictionary<string, uint>.Empty;

    /// <summary>The identities for documents that the change creates.</summary>
    public IReadOnlyDictionary<string, uint> Creates { get; init; } = ReadOnlyDictionary<string, uint>.Empty;

    /// <summary>The first changes of all lines that it replaces.</summary>
    internal IEnumerable<RepeatedChange> Lines => Repeats is { } first ? Replaces.Prepend(first) : [];

    internal string? Complaint => this switch
    {
        _ when Lines.Any(first => first is { Id: 0 } or { Number: < 0 or > DeviceLimits.NumberMax }) =>
            $"A repeat names an id other than 0, and a number from 0 to {DeviceLimits.NumberMax}.",
        { Replaces.Count: > DeviceLimits.ReplacesMax } or { Replaces.Count: > 0, Repeats: null } =>
            $"Only a repeat replaces further changes, at most {DeviceLimits.ReplacesMax}.",
        { Behind.Count: > DeviceLimits.ReplacesMax } => $"A change can be behind at most {DeviceLimits.ReplacesMax} lines.",
        _ => null,
    };

    /// <summary>Replaces steps that no state would accept by a refusal, so that they do not hold up the changes after them.</summary>
    internal DeviceChange Checked(OperationLimits limits) =>
        (Refusal ?? RefuseSteps(limits)) is { } refusal ? this with { Steps = [], Refusal = refusal.Shortened() } : this;

    private static bool Writes(BatchStep step) => step is { Operation.Inner: EditDocument or Operation.Delete } or { Numbering: not null };

    private ChangeRefusal? RefuseSteps(OperationLimits limits)
    {
        if (Steps.Any(step => Encoding.UTF8.GetByteCount(step.Name) is 0 or > Key.NameBytesMax)) return BadName;
        if (Steps.Any(step => step.ReturnsValue || !Writes(step))) return BadStep;

        var error = OperationValidator.Check(DataType.Document, new AtomicBatch(DataType.Document, Steps), limits);
        return error is null ? null : ChangeRefusal.Of(error, Steps);
    }
}

/// <summary>The first change in a line of repeats. <paramref name="Number"/> is 0 if the mark has no outcome for it.</summary>
public sealed record RepeatedChange(ulong Id, ulong Run, long Number);

/// <summary>Why a change of a device has no effect.</summary>
/// <param name="Error">A title for programs.</param>
/// <param name="Message">The reason, for people.</param>
public sealed record ChangeRefusal(string Error, string Message)
{
    internal static readonly Form<ChangeRefusal> Form = Forms.Fields(
        Forms.Text(ErrorBytesMax), Forms.Text(MessageBytesMax),
        (error, message) => new ChangeRefusal(error, message), refusal => (refusal.Error, refusal.Message));

    internal static readonly ChangeRefusal Repeated = new("repeated", "This change or a repeat of it has taken effect before.");

    internal static readonly ChangeRefusal FollowsRefused =
        new("follows-refused", "The change builds on an earlier one that was refused, or whose outcome is uncertain.");

    private const int ErrorBytesMax = 64;
    private const int MessageBytesMax = 256;
    private const int NameBytesMax = 80;

    /// <summary>The sentence names the document before the reason, so a long name is cut first.</summary>
    internal static ChangeRefusal Of(OperationError error, IReadOnlyList<BatchStep> steps)
    {
        var sentence = error.Sentence;
        foreach (var name in steps.Select(step => step.Name).Where(name => Encoding.UTF8.GetByteCount(name) > NameBytesMax))
            sentence = sentence.Replace($"\"{name}\"", $"\"{Cut(name, NameBytesMax)}…\"", StringComparison.Ordinal);
        return new ChangeRefusal(TitleOf(error.Problem), sentence).Shortened();
    }

    internal static ChangeRefusal About(string name, string error, string reason)
    {
        var shown = Encoding.UTF8.GetByteCount(name) > NameBytesMax ? $"{Cut(name, NameBytesMax)}…" : name;
        return new ChangeRefusal(error, $"Nothing was changed. \"{shown}\" {reason}.");
    }

    /// <summary>Cuts both texts to what a mark stores.</summary>
    internal ChangeRefusal Shortened() => new(Cut(Error, ErrorBytesMax), Cut(Message, MessageBytesMax));

    private static string TitleOf(OperationProblem problem) => problem switch
    {
        OperationProblem.NotPresent => "not-found",
        OperationProblem.ConditionFailed => "condition-failed",
        OperationProblem.GuardFailed => "guard-failed",
        OperationProblem.NoParent or OperationProblem.WrongKind => "document-mismatch",
        OperationProblem.CounterOverflow => "counter-overflow",
        OperationProblem.TooLarge => "operation-too-large",
        OperationProblem.NumberChanged => "number-changed",
        OperationProblem.Duplicate => "duplicate-value",
        OperationProblem.TooDeep => "too-deep",
        _ => "bad-operation",
    };

    private static string Cut(string text, int bytesMax)
    {
        Span<byte> room = stackalloc byte[bytesMax];
        Utf8.FromUtf16(text, room, out var fittingChars, out _);
        return text[..fittingChars];
    }
}
