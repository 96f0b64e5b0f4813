using System.Text;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;

namespace GossipCluster.Core.Tests;

/// <summary>Shows values and operations as text, to compare and to read them.</summary>
internal static class Show
{
    public static string Of(DataValue? value) => value switch
    {
        null => "nothing",
        DataValue.Counter counter => $"{counter.Sum}",
        DataValue.Elements elements => "[" + string.Join(',', elements.Items.Select(item => Hex(item))) + "]",
        DataValue.Register register => string.Join('|', register.Versions.Select(version => Version(version.Timestamp, version.Value))),
        DataValue.Scores scores => Scores(scores.Members),
        DocumentValue document => Encoding.UTF8.GetString(document.Json.Span),
        DataValue.Flag flag => flag.Enabled ? "true" : "false",
        DataValue.Hll hll => $"~{hll.Estimate}",
        DataValue.Map map => "{" + string.Join(' ', map.Fields.Select(field => $"{field.Key}={Of(field.Value)}")) + "}",
        _ => throw new System.Diagnostics.UnreachableException(value.GetType().Name),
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
        EditDocument edit => Of(edit.Root),
        Operation.Delete => "delete",
        _ => throw new System.Diagnostics.UnreachableException(operation.GetType().Name),
    };

    public static string Version(long timestamp, ReadOnlyMemory<byte> value) => $"{Hex(value)}@{timestamp}";

    /// <summary>Hexadecimal text, which sorts in the order of the bytes.</summary>
    public static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexStringLower(bytes.Span);

    public static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static string Of(DocumentStep step) => step switch
    {
        DocumentStep.Set set => Encoding.UTF8.GetString(set.Json.Span),
        DocumentStep.OnMembers inner => $"{step.GetType().Name}({string.Join(' ', inner.Members.Select(Of))})",
        _ => step.GetType().Name,
    };

    private static string Of(MemberStep member) => $"{Encoding.UTF8.GetString(member.Name.Span)}={Of(member.Step)}";

    private static string Scores(IEnumerable<ScoredMember> members) => "[" + string.Join(',', members.Select(member => $"{Hex(member.Name)}={member.Score}")) + "]";

    private static string List(IReadOnlyList<ReadOnlyMemory<byte>> elements) => "[" + string.Join(',', elements.Select(element => Hex(element))) + "]";
}
