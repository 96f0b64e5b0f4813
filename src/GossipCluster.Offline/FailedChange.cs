using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline;

/// <summary>A change that was refused, or whose outcome cannot be known. It stays in the file until it is dismissed or repeated.</summary>
public sealed class FailedChange : StoredChange
{
    internal FailedChange(OfflineBucket bucket, Change change)
        : base(bucket, change)
    {
    }

    /// <summary>True if the change may have taken effect. False if it was refused, and has none.</summary>
    public bool IsUncertain => Change.State == ChangeState.Uncertain;

    /// <summary>True if a restored cluster lacks what the change needs. The device repeats it when that is back.</summary>
    public bool IsParked => Change.IsParked;

    /// <summary>The cause for programs, such as <c>not-found</c>, <c>guard-failed</c> or <c>uncertain</c>.</summary>
    public string Error => Change.Refusal?.Error ?? Refusal.Uncertain.Error;

    /// <summary>The cause for people.</summary>
    public string Message => Change.Refusal?.Message switch
    {
        null => Refusal.Uncertain.Message,
        "" => $"The change was refused with the error '{Error}'.",
        var message => message,
    };

    /// <summary>Reads one of its documents as it was before the change, after the change, and as it is now.</summary>
    /// <param name="key">One of <see cref="StoredChange.Keys"/>.</param>
    /// <param name="cancel">Cancels the call if it has not begun.</param>
    /// <exception cref="InvalidOperationException">The change was dismissed or repeated.</exception>
    /// <exception cref="System.Text.Json.JsonException">A version does not fit the class.</exception>
    public Task<DocumentVersions<T>> ReadAsync<T>(string key, CancellationToken cancel = default)
        where T : class
    {
        if (!Change.StepsOn(key).Any()) throw new ArgumentException($"The change does not write '{key}'.", nameof(key));
        return Task.Run(() => Bucket.VersionsOf<T>(Id, key), cancel);
    }
}
