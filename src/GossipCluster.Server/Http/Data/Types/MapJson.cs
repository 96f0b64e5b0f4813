using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>
/// <c>{"update":{"n_counter":5},"remove":["name_register"],"context":"..."}</c>. The part of a field's name after the last '_' is its type. The value
/// is an object.
/// </summary>
internal sealed class MapJson() : TypeJson(DataType.Map, "map")
{
    // The registers of a field, in base64.
    private const int HllBytesMax = 22 << 10;

    public override IReadOnlyList<(string Name, string Json)> Examples =>
    [
        ("update",
            """{"update":{"visits_counter":{"increment":1},"tags_set":"""
            + """{"add":"new"},"name_register":"Ann","paid_flag":"enable","address_map":"""
            + """{"update":{"zip_register":"123"}}}}"""),
        ("remove a field", """{"remove":"name_register"}"""),
    ];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfJson("Update fields", """{"update":$}""", """{"name_register":"Ann"}"""),
        FormOperation.OfText("Remove a field", """{"remove":$}"""),
    ];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        List<FieldUpdate> update = [];
        List<FieldName> remove = [];
        var start = parser.Start;
        parser.BeginObject(Type);
        if (depth > OperationLimits.DepthMax) parser.Fail(Refusal.TooDeep);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("update"u8)) ReadUpdates(ref parser, start, depth, update);
            else if (name.SequenceEqual("remove"u8)) ReadRemoves(ref parser, start, remove);
            else if (name.SequenceEqual("context"u8) && depth == 0) parser.Context();
            else parser.Invalid(Type, parser.MemberStart);
        }

        return new Operation.UpdateMap(update, remove);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions)
    {
        json.Raw((byte)'{');
        foreach (var (field, content) in ((DataValue.Map)value).Fields)
        {
            json.Comma().Raw((byte)'"').Escape(field.Bytes.Span);
            json.Raw((byte)'_').Raw(Of(field.Type).Utf8).Raw("\":"u8);

            // A backup could not restore the estimate alone.
            if (content is DataValue.Hll hll) json.Raw((byte)'{').Name("estimate"u8).Number(hll.Estimate).Name("registers"u8).String(Convert.ToBase64String(hll.ToRegisters())).Raw((byte)'}');
            else WriteValue(json, content, allVersions);
        }

        json.Raw((byte)'}');
    }

    private void ReadUpdates(ref OperationParser parser, long start, int depth, List<FieldUpdate> updates)
    {
        if (parser.Token != JsonTokenType.StartObject) parser.Invalid(Type, start);
        while (parser.Next() && parser.Token != JsonTokenType.EndObject)
        {
            var field = parser.Field();
            if (parser.Next()) updates.Add(new FieldUpdate(field, Of(field.Type).Read(ref parser, depth + 1)));
        }
    }

    private void ReadRemoves(ref OperationParser parser, long start, List<FieldName> removes)
    {
        if (parser.Token == JsonTokenType.String)
        {
            removes.Add(parser.Field());
            return;
        }

        if (parser.Token != JsonTokenType.StartArray) parser.Invalid(Type, start);
        while (parser.Next() && parser.Token != JsonTokenType.EndArray)
        {
            if (parser.Token == JsonTokenType.String) removes.Add(parser.Field());
            else parser.Invalid(Type, start);
        }
    }

    protected override long Measure(DataValue value, int countMax) =>
        ((DataValue.Map)value).Fields.Take(countMax)
            .Sum(field => field.Key.Bytes.Length + (field.Value is DataValue.Hll ? HllBytesMax : BytesOf(field.Value, countMax)));
}
