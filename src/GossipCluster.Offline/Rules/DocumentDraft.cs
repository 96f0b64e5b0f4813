using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Runs the steps of a device on a document as a node does.</summary>
internal sealed class DocumentDraft(JsonObject? document) : EditedDocument(document)
{
    /// <summary>Runs a whole step, or returns why it has changed nothing.</summary>
    public Refusal? Apply(Step step, bool checksGuards) => Run(step, checksGuards) is { } refusal
        ? new Refusal(refusal.Error, $"The document '{step.Key}' cannot be changed. {refusal.Message}")
        : null;

    private EditRefusal? Run(Step step, bool checksGuards)
    {
        switch (step.Kind)
        {
            case StepKind.Create when checksGuards && Document is not null:
                return new EditRefusal(Problem.ConditionFailed, "It exists already.");
            case StepKind.Put when Document is null:
                return new EditRefusal(Problem.ConditionFailed, "It does not exist.");
            case StepKind.Edit:
                return Edit(step.ParseEdit(), checksGuards || step.IsRepair);
            case StepKind.Number:
                return Document is null ? EditRefusal.NotFound : null;
            default:
                Replace(step.Kind == StepKind.Delete ? null : step.Parse());
                return null;
        }
    }
}
