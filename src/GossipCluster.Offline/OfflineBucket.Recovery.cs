namespace GossipCluster.Offline;

/// <content>The documents that the device has saved from a restored cluster.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Raised when documents join <see cref="SavedDocuments"/>. A crash can lose the event, so also read that list.</summary>
    public event EventHandler<DocumentsSavedEventArgs>? DocumentsSaved;

    /// <summary>What downloads have overwritten after a restore or a reset, oldest first. Each is read when it is enumerated.</summary>
    /// <remarks>A saved document stays until it is dismissed, or until the cluster has the same again.</remarks>
    /// <param name="prefix">The text with which the keys begin.</param>
    public IEnumerable<SavedDocument> SavedDocuments(string prefix = "")
    {
        var versions = Copy.Use(rules => rules.Stored.Saved.All.ToList());
        foreach (var version in versions.Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (Copy.Use(rules => rules.Stored.Saved.TextOf(version.Id)) is { } text) yield return new SavedDocument(this, version, text);
        }
    }

    /// <summary>Deletes saved documents from the file. It is no error if some are gone already.</summary>
    public Task DismissSavedAsync(IEnumerable<SavedDocument> documents, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(documents);
        return Task.Run(Dismiss, cancel);

        void Dismiss()
        {
            var ids = documents.Select(OwnIdOf).ToList();
            Copy.Use(rules => rules.DismissSaved(ids));
            ReportStatus();
        }

        long OwnIdOf(SavedDocument saved) =>
            saved?.Bucket == this ? saved.Id : throw new ArgumentException("A document is of another bucket or copy.", nameof(documents));
    }
}
