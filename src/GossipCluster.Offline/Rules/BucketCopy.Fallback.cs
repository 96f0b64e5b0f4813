using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <content>Servers that take only basic steps, or only version 1. The file does not remember that: it can change any time.</content>
internal sealed partial class BucketCopy
{
    private bool _fallsBack;
    private bool _hasComparedSinceFallback;
    private bool _usesVersion1;

    private int Version => _usesVersion1 || !_rules.OffersVersion2 ? 1 : 2;

    public void OfferExtendedSteps() => _fallsBack = false;

    public void OfferVersion2() => _usesVersion1 = false;

    /// <summary>Takes the answer that the server does not know the version. Returns false if the device has to wait.</summary>
    public bool FallBackToVersion1()
    {
        if (Version == 1 || State.NeedsVersion2) return false;

        _usesVersion1 = true;
        _newest = null;
        return true;
    }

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
        var isReady = BasicForm.KeysNeededBy(change)
            .All(key => isUpToDate && (IsResending ? isFirst : _outbox.Views[key].OldestId == id));
        return isReady ? BasicForm.Of(change, ConfirmedDocument) : null;
    }
}
