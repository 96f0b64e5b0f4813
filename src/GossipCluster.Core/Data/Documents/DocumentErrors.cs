using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Why the state of a document refuses an edit. Each sentence names the member by its JSON pointer.</summary>
internal static class DocumentErrors
{
    public static readonly OperationError NeedsState =
        Of(OperationProblem.NeedsState, "No primary that has the document can be reached. Try again later.");

    public static readonly OperationError ReadsTooMuch =
        Of(OperationProblem.TooLarge, "The expectations read too much. Name smaller members, and fewer elements of large arrays.");

    public static OperationError NoObject(ReadOnlySpan<byte> place) => place.Length == 1
        ? Of(OperationProblem.NotPresent, "The document does not exist.")
        : Of(OperationProblem.NoParent, $"There is no object at '{PointerOf(place)}'. Set it first, or use a merge patch.");

    public static OperationError InsideArray(ReadOnlySpan<byte> place) => Of(
        OperationProblem.NoParent,
        $"'{PointerOf(place)}' is an array, and an edit cannot change one element. Append to it, or set the whole array.");

    public static OperationError NoInteger(ReadOnlySpan<byte> place) =>
        Of(OperationProblem.WrongKind, $"'{PointerOf(place)}' is not an integer of 64 bits, so it cannot be incremented.");

    public static OperationError NoArray(ReadOnlySpan<byte> place) => Of(
        OperationProblem.WrongKind, $"'{PointerOf(place)}' is not an array, so nothing can be appended to it. If it is null, set it.");

    public static OperationError Overflow(ReadOnlySpan<byte> place) =>
        Of(OperationProblem.CounterOverflow, $"The increment would take '{PointerOf(place)}' beyond 64 bits.");

    public static OperationError ArrayFull(ReadOnlySpan<byte> place, int bytesMax) =>
        Of(OperationProblem.TooLarge, $"The array '{PointerOf(place)}' would take more than {bytesMax} bytes.");

    public static OperationError TooLittle(ReadOnlySpan<byte> place, Int128 result, long least) => Of(
        OperationProblem.GuardFailed,
        FormattableString.Invariant($"'{PointerOf(place)}' would be {result}, but must be at least {least}."));

    public static OperationError Unexpected(IEnumerable<ReadOnlyMemory<byte>> path, bool mustBeMissing)
    {
        var pointer = string.Concat(path.Select(name => TokenOf(name.Span)));
        var sentence = mustBeMissing ? $"'{pointer}' exists, but must be missing." : $"'{pointer}' does not have the expected value.";
        return Of(OperationProblem.GuardFailed, sentence);
    }

    private static OperationError Of(OperationProblem problem, string sentence) => new(problem, sentence, DataType.Document);

    public static string PointerOf(ReadOnlySpan<byte> place)
    {
        var pointer = new StringBuilder();
        for (var start = 1; DocumentPath.EndOfMember(place, start) is > 0 and var end; start = end)
            pointer.Append(TokenOf(new WireReader(place[(start + 2)..]).ReadPrefixed()));
        return pointer.ToString();
    }

    private static string TokenOf(ReadOnlySpan<byte> name) =>
        "/" + Encoding.UTF8.GetString(name).Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
}
