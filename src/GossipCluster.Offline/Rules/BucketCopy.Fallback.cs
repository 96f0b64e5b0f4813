using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <content>Uploads to a server that takes only basic steps. The file does not remember that, because it can change any time.</content>
internal sealed partial class BucketCopy
{
    private bool _fallsBack;
    private bool _hasComparedSinceFallback;

    public void OfferExtendedSteps() => _fallsBack = false;

    /// <summary>Takes the answer that the server does not accept extended steps. Returns false if the device has known that.</summary>
    public bool FallBack()
    {
        if (_fallsBack) return false;

        _fallsBack = true;
        _hasComparedSinceFallback = false;
        RestartComparison();
        return true;
    }

    /// <summary>A change in the form that the server takes; null if it has to go with a later request.</summary>
    private SentChange? FitToServer(long id, SentChange change, bool isFirst)
    {
        if (!_fallsBack || !change.IsExtended) return change;

        // The server's answer tells the application why this change waits.
        if (change.Steps.Any(step => step.Fallback is { Json: null })) return isFirst ? change : null;

        var isUpToDate = _hasComparedSinceFallback && !IsComparing;
        var isReady = BasicForm.KeysNeededBy(change).All(key => isUpToDate && _outbox.Views[key].OldestId == id);
        return isReady ? BasicForm.Of(change, ConfirmedDocument) : null;
    }
}
