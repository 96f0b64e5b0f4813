using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Redis;

/// <summary>The result of Redis commands.</summary>
/// <param name="Items">Only the first commands of a pipeline may have run. The caller then sends the others again.</param>
public sealed record RedisReplies(IReadOnlyList<RedisReply> Items) : OperationResult
{
    internal static readonly Form<RedisReplies> Form =
        Forms.ListOf(RedisReply.Form).As(items => new RedisReplies(items), replies => replies.Items);

    internal static readonly Form<RedisReplies> TrackedForm = Forms.Fields(
        Form, Footprint.Form, (replies, footprint) => replies with { Footprint = footprint }, replies => (replies, replies.Footprint!));

    /// <summary>Null unless the request has asked for it.</summary>
    public Footprint? Footprint { get; init; }

    /// <inheritdoc/>
    public override long Size => Items.Sum(reply => reply.Size);

    /// <inheritdoc/>
    public override bool HasData => Items.Any(ContainsData);

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => (Footprint is null ? Form : TrackedForm).Write(writer, this);

    private static bool ContainsData(RedisReply reply) =>
        reply is RedisReply.Bulk or RedisReply.Real || (reply is RedisReply.Aggregate many && many.Items.Any(ContainsData));
}

internal static class StagedReplies
{
    extension(StageResult staged)
    {
        /// <summary>Null unless Redis commands have run.</summary>
        public IReadOnlyList<RedisReply>? Replies => (staged.Result as RedisReplies)?.Items;
    }
}
