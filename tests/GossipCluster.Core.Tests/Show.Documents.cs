using System.Text;
using GossipCluster.Documents.Data;

namespace GossipCluster.Core.Tests;

internal static partial class Show
{
    static partial void OfDocument(object shown, ref string? text) => text = shown switch
    {
        DocumentValue document => Encoding.UTF8.GetString(document.Json.Span),
        EditDocument edit => Of(edit.Root),
        _ => null,
    };

    private static string Of(DocumentStep step) => step switch
    {
        DocumentStep.Set set => Encoding.UTF8.GetString(set.Json.Span),
        DocumentStep.OnMembers inner => $"{step.GetType().Name}({string.Join(' ', inner.Members.Select(Of))})",
        _ => step.GetType().Name,
    };

    private static string Of(MemberStep member) => $"{Encoding.UTF8.GetString(member.Name.Span)}={Of(member.Step)}";
}
