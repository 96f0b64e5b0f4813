using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Redis;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>{"add_all":[["a",1.5],["b","inf"]],"remove_all":["c"],"context":"..."}</c>. The value is an array of such pairs.</summary>
internal sealed class SortedSetJson() : TypeJson(DataType.SortedSet, "sortedset")
{
    public override bool CanBeField => false;

    public override IReadOnlyList<(string Name, string Json)> Examples => [("set scores", """{"add_all":[["ann",1.5],["bob",2]]}""")];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfJson("Set a score", """{"add_all":[$]}""", """["ann",1.5]"""),
        FormOperation.OfText("Remove", """{"remove_all":[$]}"""),
    ];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        List<ReadOnlyMemory<byte>> names = [], remove = [];
        List<double> scores = [];
        var start = parser.Start;
        parser.BeginObject(Type);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("add_all"u8) && parser.Token == JsonTokenType.StartArray) ReadPairs(ref parser, start, names, scores);
            else if (name.SequenceEqual("remove_all"u8)) parser.Elements(Type, start, remove);
            else if (name.SequenceEqual("context"u8) && depth == 0) parser.Context();
            else parser.Invalid(Type, start);
        }

        return new Operation.UpdateSortedSet([.. names.Zip(scores, (member, score) => new ScoredMember(member, score))], remove);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions)
    {
        json.Raw((byte)'[');
        foreach (var (name, score) in ((DataValue.Scores)value).Members)
        {
            json.Comma().Raw((byte)'[').Bytes(name.Span).Comma();
            (double.IsFinite(score) ? json.Number(score) : json.String(RedisText.Format(score))).Raw((byte)']');
        }

        json.Raw((byte)']');
    }

    private void ReadPairs(ref OperationParser parser, long start, List<ReadOnlyMemory<byte>> names, List<double> scores)
    {
        while (parser.Next() && parser.Token != JsonTokenType.EndArray)
        {
            if (parser.Token != JsonTokenType.StartArray) parser.Invalid(Type, start);
            if (parser.Next()) parser.Element(Type, start, names);
            if (parser.Next() && parser.Real() is { } score && parser.Next() && parser.Token == JsonTokenType.EndArray) scores.Add(score);
            else parser.Invalid(Type, start);
        }
    }

    protected override long Measure(DataValue value, int countMax) =>
        ((DataValue.Scores)value).Members.Take(countMax).Sum(member => member.Name.Length + 16L);
}
