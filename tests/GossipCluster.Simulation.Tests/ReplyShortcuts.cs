using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests;

internal static class ReplyShortcuts
{
    extension(WriteReply.Written written)
    {
        /// <summary>Null unless Redis commands have run.</summary>
        public IReadOnlyList<RedisReply>? Replies => (written.Result as RedisReplies)?.Items;
    }
}
