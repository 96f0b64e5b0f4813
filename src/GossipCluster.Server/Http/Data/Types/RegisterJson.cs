using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>"text"</c>, <c>{"assign":"text","context":"..."}</c> or <c>{"base64":"/w=="}</c>. The value is a string, or has the last form if it is not UTF-8.</summary>
internal sealed class RegisterJson() : TypeJson(DataType.Register, "register")
{
    public override IReadOnlyList<(string Name, string Json)> Examples => [("assign", """{"assign":"Ann"}""")];

    public override IReadOnlyList<FormOperation> Form => [FormOperation.OfText("Assign", """{"assign":$}""")];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        if (parser.Token == JsonTokenType.String) return new Operation.Assign(parser.Text());
        ReadOnlyMemory<byte>? value = null;
        var start = parser.Start;
        parser.BeginObject(Type);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("assign"u8) && value is null && parser.Token == JsonTokenType.String) value = parser.Text();
            else if (name.SequenceEqual("base64"u8) && value is null && parser.TryBase64(out var bytes)) value = bytes;
            else if (name.SequenceEqual("context"u8) && depth == 0) parser.Context();
            else parser.Invalid(Type, start);
        }

        return value is { } text ? new Operation.Assign(text) : parser.Invalid(Type, start);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions)
    {
        var register = (DataValue.Register)value;
        if (!allVersions)
        {
            json.Bytes(register.Value.Span);
            return;
        }

        json.Raw((byte)'[');
        foreach (var version in register.Versions) json.Comma().Bytes(version.Value.Span);
        json.Raw((byte)']');
    }

    protected override long Measure(DataValue value, int countMax) =>
        ((DataValue.Register)value).Versions.Sum(version => (long)version.Value.Length);
}
