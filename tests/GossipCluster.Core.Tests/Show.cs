using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests;

/// <summary>Shows values and operations as text, to compare and to read them.</summary>
internal static partial class Show
{
    public static string Of(DataValue? value) => value switch
    {
        null => "nothing",
        DataValue.Counter counter => $"{counter.Sum}",
        DataValue.Elements elements => "[" + string.Join(',', elements.Items.Select(item => Hex(item))) + "]",
        DataValue.Register register => string.Join('|', register.Versions.Select(version => Version(version.Timestamp, version.Value))),
        DataValue.Scores scores => Scores(scores.Members),
        DataValue.Flag flag => flag.Enabled ? "true" : "false",
        DataValue.Hll hll => $"~{hll.Estimate}",
        DataValue.Map map => "{" + string.Join(' ', map.Fields.Select(field => $"{field.Key}={Of(field.Value)}")) + "}",
        _ => OfFeature(value),
    };

    public static string Of(Operation operation) => operation switch
    {
        Operation.Increment increment => $"+{increment.By}",
        Operation.UpdateSet update => $"add {List(update.Add)} remove {List(update.Remove)}",
        Operation.AddToGSet add => $"add {List(add.Add)}",
        Operation.AddToHll add => $"count {List(add.Add)}",
        Operation.Assign assign => $"assign {Hex(assign.Value)}",
        Operation.SetFlag flag => flag.Enabled ? "enable" : "disable",
        Operation.UpdateMap map => "update {" + string.Join("; ", map.Update.Select(update => $"{update.Field}: {Of(update.Operation)}"))
            + "} remove {" + string.Join(' ', map.Remove) + "}",
        Operation.UpdateList list => $"prepend {List(list.Prepend)} append {List(list.Append)} remove {List(list.Remove)}",
        Operation.UpdateSortedSet sorted => $"{(sorted.IsIncrement ? "increment" : "add")} {Scores(sorted.Add)} remove {List(sorted.Remove)}",
        Operation.Delete => "delete",
        _ => OfFeature(operation),
    };

    public static string Version(long timestamp, ReadOnlyMemory<byte> value) => $"{Hex(value)}@{timestamp}";

    /// <summary>Hexadecimal text, which sorts in the order of the bytes.</summary>
    public static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexStringLower(bytes.Span);

    public static string Value(this Replica replica, Key key) => Of(replica.Read(key));

    public static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static string OfFeature(object shown)
    {
        string? text = null;
        OfDocument(shown, ref text);
        return text ?? throw new System.Diagnostics.UnreachableException(shown.GetType().Name);
    }

    /// <summary>Only projects with documents have its body.</summary>
    static partial void OfDocument(object shown, ref string? text);

    private static string Scores(IEnumerable<ScoredMember> members) => "[" + string.Join(',', members.Select(member => $"{Hex(member.Name)}={member.Score}")) + "]";

    private static string List(IReadOnlyList<ReadOnlyMemory<byte>> elements) => "[" + string.Join(',', elements.Select(element => Hex(element))) + "]";
}
