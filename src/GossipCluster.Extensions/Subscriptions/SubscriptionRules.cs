using GossipCluster.Client;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>The rules by which a worker misses nothing.</summary>
/// <remarks>Virtual only for tests, which break them one by one to prove that they detect each break.</remarks>
internal class SubscriptionRules
{
    public static readonly SubscriptionRules Default = new();

    /// <summary>A record whose document a snapshot lacks is the only trace of a delete.</summary>
    public virtual bool ComparesRecords => true;

    /// <summary>One feed brings the snapshot and the later changes, so that nothing falls between them.</summary>
    public virtual IAsyncEnumerable<WatchEvent> EventsOf(Func<IAsyncEnumerable<WatchEvent>> watch) => watch();

    /// <summary>After a crash during the call, nobody knows which of the two states the handler has.</summary>
    public virtual Tag RecordDuringCall(Tag recorded, Tag read) => Tag.Open;

    /// <summary>The present state can be one that the handler has not got.</summary>
    public virtual ValueTask<Tag> RecordAfterCallAsync(Reading handled) => ValueTask.FromResult(handled.Tag);
}
