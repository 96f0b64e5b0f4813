namespace GossipCluster.Node.Http.Messages;

/// <summary>What the bodies of a request for one key and of its answer are.</summary>
internal enum BodyForm
{
    /// <summary>An operation. The answer has the value with its type and context.</summary>
    Operation,

    /// <summary>Both are a whole document.</summary>
    Document,

    /// <summary>A merge patch. The answer is the whole document.</summary>
    MergePatch,
}
