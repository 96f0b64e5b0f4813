using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>Rewrites a few keys of one data type while the primaries of all regions hold their writes back.</summary>
/// <remarks>
/// <code>HoldRequest -> HoldReply from each primary -> fetch their writes -> rewrite -> HoldEnd</code>
/// <para>
/// A rewrite sets the text of an edited array, which gives its changed elements new ids. Without the hold, a concurrent edit would be lost.
/// </para>
/// </remarks>
internal sealed class RewriteBatch(ShardContext shard, HostedReplica hosted, TypeDefinition type, List<Key> keys, KeyRequests requests)
{
    // The patience is below the timeout of the writes that wait meanwhile.
    private static readonly RoundTerms Terms =
        new() { ResendAfter = TimeSpan.FromMilliseconds(200), Patience = TimeSpan.FromSeconds(2), WaitsForUnreachable = true };

    private readonly ulong _call = shard.NextNumber();
    private readonly long _ringVersion = shard.View.Ring.Version;
    private readonly IReadOnlyList<NodeName> _primaries = hosted.Protocol.Role.Primaries;
    private Round? _holding;
    private List<Write>? _writes;

    public bool HasEnded { get; private set; }

    public IEnumerable<Key> Unwritten => _writes?.Where(write => write.Reply is not WriteReply.Written).Select(write => write.Key) ?? keys;

    private bool CanHold => shard.View.Ring.Version == _ringVersion && _primaries.All(shard.Reaches) && _holding?.IsOverdue != true;

    public void Receive(NodeName from, HoldReply reply)
    {
        if (reply.Call == _call) _holding?.Receive(from, reply.Clock);
    }

    public void Continue()
    {
        if (_writes is not null) EndIfAnswered(_writes);
        else if (!CanHold) End(DotSet.Empty);
        else if (_holding is { IsWon: true }) _writes = keys.ConvertAll(Begin);
        else AskToHold();
    }

    /// <summary>An atomic bucket needs no hold, because all its writes decide.</summary>
    private void AskToHold()
    {
        _holding ??= new Round(shard, _primaries, Terms with { FetchesInto = hosted }, Ask);
        _holding.Continue();

        void Ask(NodeName primary) => shard.Send(primary, hosted.Address, new HoldRequest(_call, keys.FindAll(key => !key.IsAtomic)));
    }

    private Write Begin(Key key)
    {
        _ = WriteQuorum.TryResolve(hosted.Address.N, QuorumParameters.None, QuorumProperties.Standard, [], out var quorum);
        var rewrite = type.Rewriter!.Rewrite;
        var command = new WriteCommand(key, type.Type, rewrite, quorum) { Observed = _holding!.Clock, TimeToLive = null };
        if (key.IsAtomic) command = command with { Operation = new Operation.Conditional(rewrite), Deciding = Deciding.Always };

        var write = new Write(key);
        requests.Begin(write, command, hosted.Address, trace: null);
        return write;
    }

    private void EndIfAnswered(List<Write> writes)
    {
        if (writes.Exists(write => write.Reply is null)) return;

        // A write that has timed out can still be waiting for the own disk.
        var clock = hosted.Replica.Pending.Clock.ToSet();
        foreach (var written in writes.Select(write => write.Reply).OfType<WriteReply.Written>()) clock = clock.Union(written.Clock);
        End(clock);
    }

    private void End(DotSet clock)
    {
        HasEnded = true;
        if (_holding is null) return;

        foreach (var primary in _primaries) shard.Send(primary, hosted.Address, new HoldEnd(_call, clock));
    }

    private sealed class Write(Key key) : IReply<WriteReply>
    {
        public Key Key => key;

        public WriteReply? Reply { get; private set; }

        public void Send(WriteReply reply) => Reply = reply;
    }
}
