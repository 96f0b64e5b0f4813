using System.Text;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline;

/// <summary>A change that was refused, or whose outcome cannot be known. It stays in the file until it is dismissed or repeated.</summary>
public sealed class FailedChange
{
    private readonly Change _change;

    internal FailedChange(OfflineBucket bucket, Change change)
    {
        Bucket = bucket;
        _change = change;
    }

    /// <summary>Identifies the change among those that its bucket has now.</summary>
    public long Id => _change.Id;

    /// <summary>True if the change may have taken effect. False if it was refused, and has none.</summary>
    public bool IsUncertain => _change.State == ChangeState.Uncertain;

    /// <summary>The cause for programs, such as <c>not-found</c>, <c>guard-failed</c> or <c>uncertain</c>.</summary>
    public string Error => _change.Refusal?.Error ?? "uncertain";

    /// <summary>The cause for people.</summary>
    public string Message => _change.Refusal?.Message switch
    {
        null => "The cluster no longer knows whether it has applied this change.",
        "" => $"The change was refused with the error '{Error}'.",
        var message => message,
    };

    /// <summary>When the change was made, by the clock of the device.</summary>
    public DateTimeOffset MadeAt => _change.MadeAt;

    /// <summary>The documents that the change writes.</summary>
    public IReadOnlyList<string> Keys => [.. _change.Steps.Select(step => step.Key).Distinct(StringComparer.Ordinal)];

    /// <summary>The steps as a JSON array, in the form of the operations of an atomic batch.</summary>
    public string Operations => Encoding.UTF8.GetString(RequestJson.Write(_change.Steps));

    internal OfflineBucket Bucket { get; }
}
