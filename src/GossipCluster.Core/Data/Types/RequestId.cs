namespace GossipCluster.Core.Data.Types;

/// <summary>Names a request that its node may send again, so that it takes effect once (docs/design.md#transactions).</summary>
/// <param name="Session">A name that only one running request has. Later requests use it again.</param>
/// <param name="Number">Greater than that of the session's earlier requests.</param>
/// <param name="IsRepeat">True if an earlier attempt may have taken effect, or still may.</param>
public readonly record struct RequestId(ulong Session, ulong Number, bool IsRepeat);

/// <summary>An operation whose clients have no idempotency keys. Its node gives it an id, and repeats it after a lost attempt.</summary>
public interface IHasRequestId
{
    /// <summary>Null for an operation that only reads, and before its request begins.</summary>
    RequestId? Id { get; }

    /// <summary>The same operation with this id.</summary>
    Operation WithId(RequestId id);
}
