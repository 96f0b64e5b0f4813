namespace GossipCluster.Extensions;

/// <summary>Receives the documents of a subscription. Each call has its own scope of services.</summary>
/// <typeparam name="T">The class of the documents.</typeparam>
public interface IDocumentHandler<T>
    where T : class
{
    /// <summary>Handles the latest state of a document. The same state can come again. After an exception, the call is repeated.</summary>
    /// <param name="changed">The document. Calls for different documents can run at the same time.</param>
    /// <param name="cancel">Cancelled when the application stops, or when this instance can no longer run the subscription.</param>
    Task HandleAsync(ChangedDocument<T> changed, CancellationToken cancel);
}
