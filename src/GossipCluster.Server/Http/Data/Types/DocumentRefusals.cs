using System.Text;
using GossipCluster.Json.Edits;
using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>What can be wrong with the JSON of a document or an edit.</summary>
internal static class DocumentRefusals
{
    private const int ShownBytesMax = 200;

    public static Refusal NoObject { get; } = new(400, "bad-document", "A document or a merge patch must be a JSON object.");

    public static Refusal TooDeep { get; } =
        new(400, "too-deep", $"A document can have at most {OperationLimits.DepthMax} levels of objects and arrays.");

    public static Refusal NotAlone { get; } =
        BadEdit("a put or patch changes the whole document, so it cannot be combined with other changes");

    public static Refusal BadHash { get; } = BadEdit($"expect_hash takes {2 * EditGrammar.HashBytes} hexadecimal digits for each pointer");

    public static Refusal BadReceipt { get; } = BadEdit($"receipt takes {2 * EditGrammar.HashBytes} hexadecimal digits");

    public static Refusal NoMember { get; } =
        new(400, "bad-pointer", "The empty pointer names the whole document. Name a member, such as \"/views\".");

    public static Refusal BadEdit(string why) => Refusal.BadOperation(DataType.Document, $"{why}.");

    public static Refusal Malformed(EditPart part, EditFault fault) => BadEdit(fault switch
    {
        EditFault.NoObject => $"{part.Name} takes an object whose names are pointers",
        EditFault.NoArray or EditFault.NoPointer => $"{part.Name} takes an array of pointers",
        EditFault.NoElements => $"{part.Name} takes an array of new elements for each pointer",
        EditFault.NoFlag => $"{part.Name} takes true or false",
        EditFault.BadEntry => $$"""{{part.Name}} takes an array for each pointer, with entries such as {"move":"~=7","after":null}""",
        _ => """an increment is a number within 64 bits and 28 digits, or an object such as {"by":-2,"at_least":0}""",
    });

    public static Refusal UnknownPart(ReadOnlySpan<byte> name) =>
        BadEdit($"{Quote(name)} is none of {EditGrammar.Names}");

    public static Refusal DuplicateName(ReadOnlySpan<byte> name) =>
        new(400, "bad-document", $"An object has the member {Quote(name)} twice.");

    public static Refusal LongName(ReadOnlySpan<byte> name) =>
        new(400, "bad-document", $"The name {Quote(name)} has more than {OperationLimits.FieldNameBytesMax} bytes.");

    public static Refusal BadPointer(ReadOnlySpan<byte> pointer) => new(
        400, "bad-pointer", $"{Quote(pointer)} is no JSON pointer. Put / before each name. In a name, write ~0 for ~ and ~1 for /.");

    public static Refusal BadMatch(ReadOnlySpan<byte> token) => new(
        400, "bad-pointer", $$"""{{Quote(token)}} is no match. Write ~= and JSON, as in ~="new", ~="new"#2 or ~={"id":7}.""");

    public static Refusal Contradiction(SentPointer one, SentPointer other) => new(
        400, "bad-pointer", $"The pointers {Quote(one.Text.Span)} and {Quote(other.Text.Span)} take one value for an object and an array.");

    public static Refusal Overlap(SentPointer one, SentPointer other) => new(
        400, "bad-pointer", $"The pointers {Quote(one.Text.Span)} and {Quote(other.Text.Span)} overlap. Change each member only once.");

    public static Refusal LargeValue(int bytesMax) =>
        new(413, "operation-too-large", $"A string or an array of the document has more than {bytesMax} bytes.");

    private static string Quote(ReadOnlySpan<byte> text) => text.Length <= ShownBytesMax
        ? $"\"{Encoding.UTF8.GetString(text)}\""
        : $"\"{Encoding.UTF8.GetString(text[..ShownBytesMax]).TrimEnd('\uFFFD')}…\"";
}
