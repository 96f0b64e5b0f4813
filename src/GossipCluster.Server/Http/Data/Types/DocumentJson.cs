using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>{"put":{…}}</c>, <c>{"patch":{…}}</c>, or changes at pointers: see <see cref="DocumentEdit"/>.</summary>
internal sealed class DocumentJson() : TypeJson(DataType.Document, "document")
{
    public override bool CanBeField => false;

    /// <summary>Reads a body that is only a document or a merge patch.</summary>
    public static Operation ReadBare(ref OperationParser parser, BodyForm form) =>
        new Operation.EditDocument(DocumentValues.ReadRoot(ref parser, isPatch: form == BodyForm.MergePatch));

    /// <summary>About how many items an operation makes, without taking memory. An array is one item.</summary>
    public static int CountMembers(ReadOnlySpan<byte> operation, JsonReaderOptions options)
    {
        var reader = new Utf8JsonReader(operation, options);
        var count = 0;
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName) count++;
            if (reader.TokenType == JsonTokenType.StartArray) reader.Skip();
        }

        return count;
    }

    public override Operation Read(ref OperationParser parser, int depth) =>
        depth == 0 ? new DocumentEdit().Read(ref parser) : parser.Invalid(Type, parser.Start);

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => json.Raw(((DataValue.Document)value).Json.Span);

    protected override long Measure(DataValue value, int countMax) => ((DataValue.Document)value).Json.Length;
}
