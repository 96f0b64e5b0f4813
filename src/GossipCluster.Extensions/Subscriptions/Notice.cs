namespace GossipCluster.Extensions.Subscriptions;

/// <summary>What the change feed has last said about a document. It has no value, so that a long backlog takes little memory.</summary>
/// <param name="Id">The document.</param>
/// <param name="Tag">Its state at the source of the feed.</param>
/// <param name="Context">Makes a read at least as new; null if the document was only missing in a snapshot.</param>
/// <param name="Bytes">The size of its text.</param>
internal sealed record Notice(DocumentId Id, Tag Tag, string? Context = null, int Bytes = 0);
