using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Feeds;

/// <summary>A reader of a feed as the actors of shards see it. Thread-safe, and quick.</summary>
internal interface IFeedInbox : IFeedReader
{
    /// <summary>A part or a notice has arrived.</summary>
    void Post(in FeedNotice update);

    /// <summary>Nothing more will arrive from one of the shards.</summary>
    void End(string sentence);
}
