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

    /// <summary>The cause for programs, such as <c>not-found</c>, <c>guard-failed</c> or <c>uncertain</c>.</summary>
    public string Error => Change.Refusal?.Error ?? "uncertain";

    /// <summary>The cause for people.</summary>
    public string Message => Change.Refusal?.Message switch
    {
        null => "The cluster no longer knows whether it has applied this change.",
        "" => $"The change was refused with the error '{Error}'.",
        var message => message,
    };
}
