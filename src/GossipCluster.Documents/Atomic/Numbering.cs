using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Data;
using GossipCluster.Json;

namespace GossipCluster.Documents.Atomic;

/// <summary>A step of a batch that stores the next number of a counter in a document (docs/design.md#transactions).</summary>
/// <remarks>
/// The counter is a document too. So backups and exports have it from the same moment as the other documents, and setting it needs no API.
/// The cost is that clients see the counter and can damage it. A transaction cannot compute anything from its own number, which is kept
/// with the batch's other results for retries.
/// </remarks>
/// <param name="Counter">The key of a document in the same bucket. Its member <c>last</c> has the last number that was given.</param>
/// <param name="Into">The JSON pointer of the member that gets the number.</param>
public sealed record Numbering(string Counter, string Into) : KeyNumbering(Counter)
{
    internal static readonly Form<KeyNumbering> Form = Forms.Fields(
        Forms.Text(Key.NameBytesMax), Forms.Text(PointerBytesMax),
        (counter, into) => (KeyNumbering)new Numbering(counter, into), step => (step.Counter, ((Numbering)step).Into));

    private const int PointerBytesMax = 1024;

    private static readonly ReadOnlyMemory<byte> LastName = "last"u8.ToArray();

    private IEnumerable<ReadOnlyMemory<byte>> Names => Into.Split('/').Skip(1).Select(Unescape);

    /// <inheritdoc/>
    public override OperationError? RefuseLater(BatchStep step) =>
        step.Operation.Inner is Operation.Delete or Operation.Replace or EditDocument { Root: DocumentStep.SetObject }
            ? new(OperationProblem.WrongType, "It would discard the new number. Assign the number after it.", DataType.Document)
            : null;

    /// <inheritdoc/>
    public override OperationError? Check(DataType type, string numbered, ref OperationBudget budget)
    {
        var isPointer = Into.StartsWith('/') && Into.Split('~').Skip(1).All(rest => rest is ['0' or '1', ..]);
        var complaint = type != DataType.Document ? "Only a document can get a number."
            : Encoding.UTF8.GetByteCount(Counter) is 0 or > Key.NameBytesMax ? $"The key of a counter has 1 to {Key.NameBytesMax} bytes."
            : Counter == numbered ? "The counter must be another document."
            : Encoding.UTF8.GetByteCount(Into) > PointerBytesMax ? $"'into' can have at most {PointerBytesMax} bytes."
            : !isPointer ? "'into' must be a JSON pointer to a member outside arrays, such as '/number'."
            : null;
        return complaint is null
            ? EditOf(long.MaxValue).Check(depth: 0, ref budget)
            : new OperationError(OperationProblem.WrongType, complaint, type);
    }

    /// <inheritdoc/>
    public override async Sliced<(long Number, OperationError? Error)> Run(BucketDraft bucket, Key key, TimeToLive? timeToLive)
    {
        var counter = bucket.Key.AtomicSibling(Encoding.UTF8.GetBytes(Counter));
        var counted = await bucket.ReadDocument(counter, isDrafted: UniqueRules.In(bucket).CountsInDrafts);
        var last = counted.IsEmpty ? 0 : JsonText.IntegerOf(JsonText.PartOf(counted, LastName.Span).Span);
        if (last is not (>= 0 and < long.MaxValue)) return (0, NoCounter());
        if (!counted.IsEmpty && Expires(counter, bucket)) return (0, Expiring());

        var number = last.Value + 1;
        var document = await bucket.ReadDocument(key);
        bucket.Work += counted.Length + document.Length;
        var member = Names.Aggregate(document, (json, name) => JsonText.PartOf(json, name.Span));
        if (NumberIn(member.Span) is not { } had) return (0, NoNumber());
        if (had != 0 && had != number) return (0, Changed(had, number));

        var context = bucket.Context with { Id = null, TimeToLive = timeToLive };
        var stored = await bucket.Run(DataType.Document, key, new Operation.Conditional(EditOf(number)), context);
        if (stored.Error is not null) return (0, stored.Error);

        // A counter that expired would give its numbers again.
        if (timeToLive is { } ofType) context = context with { TimeToLive = ofType with { Renewed = TimeToLive.Never } };
        var advance = new EditDocument(new DocumentStep.Merge([new MemberStep(LastName, SetTo(number))]));
        var advanced = await bucket.Run(DataType.Document, counter, new Operation.Conditional(advance), context);
        return (number, advanced.Error);
    }

    /// <summary>Removing the expiry would hide the mistake until a counter expires before its first number.</summary>
    private static bool Expires(Key counter, BucketDraft bucket) =>
        ValueReader.TimeOfEnd(bucket.Drafts.TreeOf(counter), bucket.Drafts.Table, bucket.Now) is not null;

    /// <summary>0 if the member has no number yet. Some serializers write numbers as strings.</summary>
    private static long? NumberIn(ReadOnlySpan<byte> member) =>
        member.IsEmpty || member.SequenceEqual("null"u8) ? 0 : JsonText.IntegerOf(member.Trim((byte)'"'));

    private static ReadOnlyMemory<byte> Unescape(string token) => Encoding.UTF8.GetBytes(JsonPointer.Unescape(token));

    private static DocumentStep.Set SetTo(long number) => new(Encoding.UTF8.GetBytes(FormattableString.Invariant($"{number}")));

    private EditDocument EditOf(long number)
    {
        DocumentStep step = SetTo(number);
        foreach (var name in Names.Reverse()) step = new DocumentStep.Enter([new MemberStep(name, step)]);
        return new EditDocument(step);
    }

    private OperationError NoNumber() =>
        new(OperationProblem.WrongKind, $"'{Into}' has a value that is no integer. To overwrite it, set it to 0 first.", DataType.Document);

    private OperationError NoCounter() => new(
        OperationProblem.WrongKind,
        $"\"{Counter}\" is no counter: its member 'last' must be an integer from 0 to 2^63 - 2.",
        DataType.Document);

    private OperationError Expiring() => new(
        OperationProblem.WrongKind,
        $"The counter \"{Counter}\" expires, and would then give its numbers again. Put it with ttl=0.",
        DataType.Document);

    private OperationError Changed(long had, long next) => new(
        OperationProblem.NumberChanged,
        FormattableString.Invariant($"'{Into}' has the number {had}, but would get {next}. To accept another number, set it to 0 first."),
        DataType.Document);
}
