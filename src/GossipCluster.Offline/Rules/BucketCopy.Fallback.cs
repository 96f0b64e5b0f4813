using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <content>Servers that take only basic steps, or an older version. The file does not remember that: it can change any time.</content>
internal sealed partial class BucketCopy
{
    private const int NewestVersion = 3;

    private bool _fallsBack;
    private bool _hasComparedSinceFallback;
    private int _serverVersion = NewestVersion;

    /// <summary>An older version would drop checks that the changes rely on.</summary>
    public int NeededVersion => State switch { { NeedsVersion3: true } => 3, { NeedsVersion2: true } => 2, _ => 1 };

    private int OwnVersion => _rules switch { { OffersVersion2: false } => 1, { OffersVersion3: false } => 2, _ => NewestVersion };

    private int Version => Math.Min(_serverVersion, OwnVersion);

    public void OfferExtendedSteps() => _fallsBack = false;

    public void OfferNewestVersion() => _serverVersion = NewestVersion;

    /// <summary>Takes the answer that the server does not know the version. Returns false if the device has to wait.</summary>
    public bool FallBackToOlderVersion()
    {
        if (Version <= NeededVersion) return false;

        _serverVersion = Version - 1;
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
