using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>Reports the expiries that replicas find, long before the keys may be deleted.</summary>
/// <remarks>
/// The delete of an expired key would come too late for its event: while a member is dead, it waits for an hour. Several primaries, or a
/// command that finds its key expired, can report the same expiry. Receivers recognize such repeats by key and time.
/// </remarks>
internal sealed class ExpiryReports(ShardContext shard) : ShardPart
{
    // A transfer or a hint can bring a key whose expiry was reported long ago.
    private const long AgeMillisecondsMax = 600_000;

    private readonly Dictionary<HostedReplica, UnreportedExpiries> _unreported = [];
    private readonly long _startedAt = shard.Events is null ? 0 : shard.WallClock.ToUnixTimeMilliseconds();
    private readonly List<FoundExpiry> _found = [];
    private bool _isAsking;

    public override bool IsBusy => _isAsking;

    public override void AddRoutes(Routes routes) => routes.On<CoordinationMessage.BarrierReply>((at, reply) =>
    {
        foreach (var expiries in _unreported.Values) expiries.Receive(at.From, reply);
    });

    public override void Check() => Continue();

    public override void Tick()
    {
        if (_isAsking) Continue();
    }

    /// <summary>True if the replica shall find no more expiries until it has reported some.</summary>
    public bool IsFull(HostedReplica hosted) => _unreported.GetValueOrDefault(hosted) is { IsFull: true, IsReporter: true };

    /// <summary>True if the replica's first ended key must not be deleted yet, because its report needs the items.</summary>
    public bool NeedsFirstEnded(HostedReplica hosted) =>
        _unreported.GetValueOrDefault(hosted) is { } expiries
        && expiries.FirstFoundAt <= hosted.Replica.Cleanup.FirstEndFoundAt
        && expiries.CanReport;

    /// <summary>Runs <see cref="Cleanup.FindExpired"/>, and returns how many keys it looked at.</summary>
    public int Find(HostedReplica hosted, int keysMax)
    {
        var count = hosted.Replica.Cleanup.FindExpired(keysMax, _found);
        if (_found.Count == 0) return count;

        if (!_unreported.TryGetValue(hosted, out var expiries))
        {
            expiries = new UnreportedExpiries(shard, hosted);
            _unreported.Add(hosted, expiries);
        }

        expiries.Add(_found.Where(IsNews));
        _found.Clear();
        expiries.Continue();
        _isAsking |= expiries.IsAsking;
        return count;
    }

    private bool IsNews(FoundExpiry expiry) =>
        expiry.Event.Moment >= Math.Max(_startedAt - KeyEnds.ReportTime, expiry.FoundAt - AgeMillisecondsMax);

    private void Continue()
    {
        _isAsking = false;
        foreach (var (hosted, expiries) in _unreported)
        {
            expiries.Continue();
            _isAsking |= expiries.IsAsking;
            if (expiries.FirstFoundAt is null) _unreported.Remove(hosted);
        }
    }
}
