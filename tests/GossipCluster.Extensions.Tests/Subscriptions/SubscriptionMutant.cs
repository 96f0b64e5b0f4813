using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;

namespace GossipCluster.Extensions.Tests.Subscriptions;

/// <summary>A simpler design of subscriptions that misses changes.</summary>
public enum SubscriptionMutant
{
    /// <summary>After a crash during the call, a document that has returned to its recorded state looks handled.</summary>
    RecordOnlyAfterCall,

    /// <summary>After a crash before the call, the document looks handled.</summary>
    RecordBeforeCall,

    /// <summary>The hash of the present state hides a change during the call.</summary>
    RecordPresentState,

    /// <summary>A scan before the watch misses the changes in between.</summary>
    ScanBeforeWatch,

    /// <summary>A scan of only the documents misses deletes.</summary>
    ScanOnlyDocuments,
}

internal sealed class BrokenSubscriptionRules(SubscriptionMutant mutant, DocumentType documents) : SubscriptionRules
{
    public override bool ComparesRecords => mutant != SubscriptionMutant.ScanOnlyDocuments;

    public override IAsyncEnumerable<WatchEvent> EventsOf(Func<IAsyncEnumerable<WatchEvent>> watch) =>
        mutant == SubscriptionMutant.ScanBeforeWatch
            ? watch().TakeWhile(IsOfSnapshot).Concat(ChangesAfterSnapshot(watch()))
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

    /// <summary>A feed may report a change again that its snapshot has already. That would hide the gap between the two watches.</summary>
    private static async IAsyncEnumerable<WatchEvent> ChangesAfterSnapshot(IAsyncEnumerable<WatchEvent> events)
    {
        HashSet<(string Key, string Value)> shown = [];
        var isInSnapshot = true;
        await foreach (var received in events)
        {
            isInSnapshot &= IsOfSnapshot(received);
            var isRepeated = received is WatchEvent.Changed changed && !shown.Add((changed.Key, changed.Value.GetRawText()));
            if (!isInSnapshot && !isRepeated) yield return received;
        }
    }

    private static bool IsOfSnapshot(WatchEvent received) => received is not WatchEvent.Position;
}
