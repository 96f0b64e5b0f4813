using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The writes to a document.</summary>
internal static class DocumentOperation
{
    public static Operation Put(JsonObject document) => new(new JsonObject { ["put"] = document });

    public static Operation Edit(DocumentSteps steps) => new(steps.Json);
}
