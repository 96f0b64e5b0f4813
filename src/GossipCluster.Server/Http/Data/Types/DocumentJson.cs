using System.Text.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>{"put":{…}}</c>, <c>{"patch":{…}}</c>, or changes at pointers: see <see cref="EditGrammar"/>.</summary>
internal sealed class DocumentJson() : TypeJson(DataType.Document, "document")
{
    public override bool CanBeField => false;

    public override IReadOnlyList<(string Name, string Json)> Examples =>
    [
        ("edit", """{"set":{"/address/zip":"123"},"remove":["/note"],"increment":{"/views":1},"append":{"/tags":["new"]}}"""),
        ("edit with guards", """{"increment":{"/stock":{"by":-2,"at_least":0}},"expect":{"/state":"on sale"}}"""),
        ("edit of elements", """{"increment":{"/lines/~={\"id\":7}/count":1},"remove":["/tags/~=\"new\""]}"""),
        ("put", """{"put":{"customer":"ann"}}"""),
    ];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfJson("Merge members", """{"patch":$}""", """{"name":"Ann"}"""),
        FormOperation.OfJson("Edit", "$", """{"increment":{"/views":1}}"""),
        FormOperation.OfJson("Replace all", """{"put":$}"""),
    ];

    /// <summary>Reads a body that is only a document or a merge patch.</summary>
    public static Operation ReadBare(ref OperationParser parser, BodyForm form) =>
        new EditDocument(DocumentValues.ReadRoot(ref parser, isPatch: form == BodyForm.MergePatch));

    /// <summary>About how many steps and elements an operation has, without taking memory. An array that is set is one step.</summary>
    public static int CountMembers(ReadOnlySpan<byte> operation, JsonReaderOptions options)
    {
        var reader = new Utf8JsonReader(operation, options);
        var count = 0;
        var hasElements = false;
        var hasPointers = false;
        while (reader.Read())
        {
            var isName = reader.TokenType == JsonTokenType.PropertyName;
            if (isName && reader.CurrentDepth == 1)
            {
                // A name with escapes may be that of any part.
                var shape = EditGrammar.Find(reader.ValueSpan)?.Shape;
                hasElements = reader.ValueIsEscaped || shape is EditShape.Elements or EditShape.Entries;
                hasPointers = shape != EditShape.Document;
            }
            else if (isName)
            {
                count += hasPointers && reader.CurrentDepth == 2 ? NamesIn(reader.ValueSpan) : 1;
            }
            else if (reader.TokenType == JsonTokenType.StartArray)
            {
                var arePointers = reader.CurrentDepth == 1;
                if (arePointers || hasElements) count += CountElements(ref reader, arePointers);
                else reader.Skip();
            }
        }

        return count;
    }

    public override Operation Read(ref OperationParser parser, int depth) =>
        depth == 0 ? new DocumentEdit().Read(ref parser) : parser.Invalid(Type, parser.Start);

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => json.Raw(((DocumentValue)value).Json.Span);

    protected override long Measure(DataValue value, int countMax) => ((DocumentValue)value).Json.Length;

    private static int CountElements(ref Utf8JsonReader reader, bool arePointers)
    {
        var count = 0;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            count += arePointers ? NamesIn(reader.ValueSpan) : 1;
            reader.Skip();
        }

        return count;
    }

    private static int NamesIn(ReadOnlySpan<byte> pointer)
    {
        var slashes = pointer.Count((byte)'/') + pointer.Count("\\u002"u8);
        return Math.Clamp(slashes, 1, OperationLimits.DepthMax);
    }
}
