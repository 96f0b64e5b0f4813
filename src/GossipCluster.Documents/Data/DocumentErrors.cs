using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Why the state of a document refuses an edit. Each sentence names the member by its JSON pointer.</summary>
internal static class DocumentErrors
{
    public static readonly OperationError NeedsState =
        Of(OperationProblem.NeedsState, "No primary that has the document can be reached. Try again later.");

    public static readonly OperationError ReadsTooMuch =
        Of(OperationProblem.TooLarge, "The guards or matches read too much. Name smaller members, and fewer elements of large arrays.");

    public static OperationError NoObject(ReadOnlySpan<byte> place) => place.Length == 1
        ? Of(OperationProblem.NotPresent, "The document does not exist.")
        : Of(OperationProblem.NoParent, $"There is no object at '{PointerOf(place)}'. Set it first, or use a merge patch.");

    public static OperationError InsideArray(ReadOnlySpan<byte> place) => Of(
        OperationProblem.NoParent,
        $$"""'{{PointerOf(place)}}' is an array. Name an element by its value or members, as in /tags/~="new" or /lines/~={"id":7}.""");

    public static OperationError NoElement(ReadOnlySpan<byte> place, ElementSelector selector) =>
        Of(OperationProblem.NoParent, $"There is no element '{PointerOf(place)}{TokenOf(selector)}'.");

    public static OperationError ElementTwice(ReadOnlySpan<byte> place, ElementSelector selector) => Of(
        OperationProblem.WrongKind,
        $"The edit names the element '{PointerOf(place)}{TokenOf(selector)}' in two ways. Use the same match in all its pointers.");

    public static OperationError TooManyElements(ReadOnlySpan<byte> place) => Of(
        OperationProblem.TooLarge,
        $"'{PointerOf(place)}' can have {ElementFinder.ElementsMax} elements if they are edited one by one. Set the whole array.");

    public static OperationError LargeText(int bytes, int bytesMax) =>
        Of(OperationProblem.TooLarge, $"A value has {bytes} bytes; at most {bytesMax} are allowed.");

    public static OperationError NoNumber(ReadOnlySpan<byte> place) => Of(
        OperationProblem.WrongKind,
        $"'{PointerOf(place)}' is not a number within 64 bits and {ExactNumber.PlacesMax} decimal places, so it cannot be incremented.");

    public static OperationError NoArray(ReadOnlySpan<byte> place) => Of(
        OperationProblem.WrongKind, $"'{PointerOf(place)}' is not an array, so it cannot have elements. If it is null, set it.");

    public static OperationError Overflow(ReadOnlySpan<byte> place) =>
        Of(OperationProblem.CounterOverflow, $"The increment would take '{PointerOf(place)}' beyond 64 bits.");

    public static OperationError BeyondLimit(ReadOnlySpan<byte> place, ExactNumber result, decimal limit) => Of(
        OperationProblem.CounterOverflow,
        FormattableString.Invariant($"The increment would take '{PointerOf(place)}' to {result}, beyond its limit of {limit}."));

    public static OperationError ArrayFull(ReadOnlySpan<byte> place, int bytesMax) =>
        Of(OperationProblem.TooLarge, $"The array '{PointerOf(place)}' would take more than {bytesMax} bytes.");

    public static OperationError TooLittle(ReadOnlySpan<byte> place, ExactNumber result, decimal least) => Of(
        OperationProblem.GuardFailed,
        FormattableString.Invariant($"'{PointerOf(place)}' would be {result}, but must be at least {least}."));

    public static OperationError Unexpected(Expectation expected)
    {
        var tokens = expected.Path.Select(token => ElementSelector.Of(token) is { } selector ? TokenOf(selector) : TokenOf(token.Span));
        var pointer = string.Concat(tokens);
        var sentence = expected switch
        {
            { Kind: ExpectationKind.Presence } => $"'{pointer}' is missing, but must exist.",
            { Json.IsEmpty: true } => $"'{pointer}' exists, but must be missing.",
            _ => $"'{pointer}' does not have the expected value.",
        };
        return Of(OperationProblem.GuardFailed, sentence);
    }

    private static OperationError Of(OperationProblem problem, string sentence) => new(problem, sentence, DataType.Document);

    /// <summary>An element or whole object on the way is left out, because a path has only its id.</summary>
    public static string PointerOf(ReadOnlySpan<byte> place)
    {
        var pointer = new StringBuilder();
        for (var start = 1; DocumentPath.EndOfMember(place, start) is > 0 and var end; start = end)
        {
            if (TextPart.At(place, start) is null) pointer.Append(TokenOf(new WireReader(place[(start + 2)..]).ReadPrefixed()));
        }

        return pointer.ToString();
    }

    private static string TokenOf(ElementSelector selector)
    {
        var shown = TokenOf(selector.Json.Span[..Math.Min(selector.Json.Length, OperationLimits.FieldNameBytesMax)])[1..];
        return selector.Number == 0 ? $"/~={shown}" : FormattableString.Invariant($"/~={shown}#{selector.Number}");
    }

    private static string TokenOf(ReadOnlySpan<byte> name) => "/" + JsonPointer.Escape(Encoding.UTF8.GetString(name));
}
