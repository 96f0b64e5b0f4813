using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>A simpler design of subscriptions that misses changes.</summary>
public enum SubscriptionMutant
{
    RecordOnlyAfterCall,
    RecordBeforeCall,
    RecordPresentState,
    ScanBeforeWatch,
    ScanOnlyDocuments,
}

internal sealed class BrokenSubscriptionRules(SubscriptionMutant mutant, DocumentType documents) : SubscriptionRules
{
    public override bool ComparesRecords => mutant != SubscriptionMutant.ScanOnlyDocuments;

    public override IAsyncEnumerable<WatchEvent> EventsOf(Func<IAsyncEnumerable<WatchEvent>> watch) =>
        mutant == SubscriptionMutant.ScanBeforeWatch
            ? watch().TakeWhile(IsOfSnapshot).Concat(watch().SkipWhile(IsOfSnapshot))
            : base.EventsOf(watch);

    public override Tag RecordDuringCall(Tag recorded, Tag read) => mutant switch
    {
        SubscriptionMutant.RecordOnlyAfterCall => recorded,
        SubscriptionMutant.RecordBeforeCall => read,
        _ => base.RecordDuringCall(recorded, read),
    };

    public override async ValueTask<Tag> RecordAfterCallAsync(Reading handled)
    {
        if (mutant != SubscriptionMutant.RecordPresentState) return await base.RecordAfterCallAsync(handled);

        var present = await documents.ReadAsync(handled.Notice.Id.Bucket, handled.Notice.Id.Key);
        return present.Exists ? Tag.Of(present.Value) : Tag.Absent;
    }

    private static bool IsOfSnapshot(WatchEvent received) => received is not WatchEvent.Position;
}
