using System.Text;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Short forms of the operations on documents.</summary>
internal static class MemberEdits
{
    public static Operation Put(params (string Name, DocumentStep Step)[] members) => new Operation.EditDocument(ObjectOf(members));

    public static Operation Edit(string name, DocumentStep step) => new Operation.EditDocument(Inside(name, step));

    public static DocumentStep ObjectOf(params (string Name, DocumentStep Step)[] members) =>
        new DocumentStep.SetObject([.. members.Select(member => new MemberStep(Encoding.UTF8.GetBytes(member.Name), member.Step))]);

    public static DocumentStep Inside(string name, DocumentStep step) =>
        new DocumentStep.Enter([new MemberStep(Encoding.UTF8.GetBytes(name), step)]);

    public static DocumentStep Set(string json) => new DocumentStep.Set(Encoding.UTF8.GetBytes(json));

    public static DocumentStep Append(string json) => new DocumentStep.Append([Encoding.UTF8.GetBytes(json)]);
}
