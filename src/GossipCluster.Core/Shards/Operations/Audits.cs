using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>Audits replicas periodically and on request: decides when, and carries out the effects of each <see cref="Auditor"/>.</summary>
internal sealed class Audits(
    ShardContext shard, HostedReplicas replicas, SlicedWork work, InvariantChecks invariants, IAuditJournal journal) : ShardPart
{
    private const int RunningMax = 2;
    private const int StepsPerTick = 4;
    private const int RequestsMax = 64;

    // An audit reads every row. On average, periodic audits take only so many reads of a node's disk.
    private const int RowsPerSecond = 200;

    private readonly AuditOptions _options = shard.Options.Audit;
    private readonly Dictionary<HostedReplica, ReplicaAudit> _audits = [];

    // Replicas whose audit has work to do, in the order of their turns.
    private readonly Queue<HostedReplica> _turns = new();
    private readonly List<IReply<IReadOnlyList<AuditStatus>>> _requests = [];
    private int _ticks;

    public override bool IsBusy => _turns.Count > 0;

    private TimeSpan Interval
    {
        get
        {
            var rows = shard.Count * replicas.All.Sum(hosted => (long)hosted.Replica.Durable.Keys.ColdCount);
            return TimeSpan.FromSeconds(rows / RowsPerSecond) is var paced && paced > _options.Interval ? paced : _options.Interval;
        }
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<AuditProtocol.Message>((at, message) => Received(at.From, at.Replica, message, at.Bytes));
        routes.On<ReplicaEffect.Repaired>((at, repaired) => Repaired(replicas[at.Replica], repaired));
    }

    public override void Check() => StartDue();

    /// <summary>When the last audit of a replica that this node started has ended; null if none has.</summary>
    public DateTimeOffset? LastEndOf(HostedReplica hosted) => _audits.GetValueOrDefault(hosted)?.Status.At;

    /// <summary>Starts the audits that are due, up to the limit of parallel audits.</summary>
    private void StartDue()
    {
        if (!shard.View.HasRing) return;
        var free = RunningMax - _turns.Count(hosted => _audits[hosted].Auditor.IsRunning);
        var due = replicas.All.Where(IsDue).OrderBy(hosted => _audits[hosted].IsRequested ? TimeSpan.MinValue : _audits[hosted].DueAt);
        foreach (var hosted in due.Take(Math.Max(0, free)).ToArray()) Start(hosted);
    }

    /// <summary>Replies with the state of all audits.</summary>
    /// <param name="request">Gets the reply.</param>
    /// <param name="starts">First start an audit of every replica of which this node is a primary.</param>
    /// <param name="waits">Reply only when all requested audits have ended.</param>
    public void Request(IReply<IReadOnlyList<AuditStatus>> request, bool starts, bool waits)
    {
        if (starts)
        {
            foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol.IsPrimary)) AuditOf(hosted).IsRequested = true;
            StartDue();
        }

        if (waits && _requests.Count < RequestsMax) _requests.Add(request);
        else request.Send(Statuses());
        ReplyWhereDone();
    }

    /// <summary>Handles a message from the auditor of the same replica on another node.</summary>
    private void Received(NodeName from, ReplicaAddress address, AuditProtocol.Message message, int bytes)
    {
        // A node without this replica does not answer. The peer treats it like a node that is down.
        if (replicas.Find(address) is not { } hosted) return;
        var audit = AuditOf(hosted);
        audit.Bytes += bytes;

        // One primary of the group starts the audit. The others start one only if it does not.
        if (message is AuditProtocol.OpenView) audit.DueAt = shard.Now + (Interval * (1.1 + (shard.Random() % 1000 / 5000.0)));
        var effects = new List<AuditorEffect>();
        audit.Auditor.Receive(from, message, shard.Now, effects);
        Carry(hosted, effects);
    }

    public override void Tick()
    {
        if (_turns.Count == 0) return;
        _ticks++;
        if (shard.IsLoaded && _ticks % ShardContext.LoadedTicksPerStep != 0) return;
        for (var left = Math.Min(StepsPerTick, _turns.Count); left > 0 && _turns.TryDequeue(out var hosted); left--)
        {
            var effects = new List<AuditorEffect>();
            _audits[hosted].HasTurn = false;
            _audits[hosted].Auditor.Tick(shard.Now, effects);
            Carry(hosted, effects);
        }

        StartDue();
    }

    /// <summary>A repair is durable or was cancelled.</summary>
    private void Repaired(HostedReplica hosted, ReplicaEffect.Repaired repaired)
    {
        var effects = new List<AuditorEffect>();
        _audits.GetValueOrDefault(hosted)?.Auditor.Repaired(repaired.Op, repaired.Result, shard.Now, effects);
        if (effects.Count > 0) Carry(hosted, effects);
    }

    private bool IsDue(HostedReplica hosted)
    {
        var audit = AuditOf(hosted);
        return hosted.Protocol.IsPrimary && !audit.Auditor.IsRunning && (audit.IsRequested || (_options.Enabled && shard.Now >= audit.DueAt && hosted.Replica.KeyCount > 0));
    }

    // The first audit starts at a random time within the interval, so that not all start at once.
    private ReplicaAudit AuditOf(HostedReplica hosted)
    {
        if (_audits.TryGetValue(hosted, out var known)) return known;
        var auditor = new Auditor(hosted.Protocol, shard.Random, _options.KeysPerStep, work.StartBackground);
        var dueAt = shard.Now + (Interval * (shard.Random() % 1000 / 1000.0));
        _audits[hosted] = new ReplicaAudit(hosted.Address, auditor, dueAt);
        return _audits[hosted];
    }

    private void Start(HostedReplica hosted)
    {
        var audit = AuditOf(hosted);
        invariants.Add(hosted);
        audit.Bytes = 0;
        audit.DueAt = shard.Now + Interval;
        var effects = new List<AuditorEffect>();
        audit.Auditor.Start([.. hosted.Protocol.Watermarks.OtherPrimaries.Where(shard.Reachable.Contains)], shard.Now, effects);
        Carry(hosted, effects);
    }

    private void Carry(HostedReplica hosted, List<AuditorEffect> effects)
    {
        var audit = _audits[hosted];
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case AuditorEffect.Send send:
                    audit.Bytes += shard.Effects.Send(send.To, hosted.Address, send.Message);
                    break;
                case AuditorEffect.Repair repair:
                    hosted.Protocol.Repair(repair.Op, repair.Record, repair.Expected);
                    break;
                case AuditorEffect.Corruption corruption:
                    journal.Corruption(hosted.Address, corruption.Leaves);
                    break;
                case AuditorEffect.Found found:
                    audit.Status = audit.Status with
                    {
                        DifferencesTotal = audit.Status.DifferencesTotal + 1,
                        RepairedTotal = audit.Status.RepairedTotal + (found.Finding.IsRepaired ? 1 : 0),
                    };
                    journal.Found(hosted.Address, found.Finding);
                    break;
                case AuditorEffect.RepairedForPeer repaired:
                    journal.RepairedForPeer(hosted.Address, repaired.Peer, repaired.Key, repaired.Result);
                    break;
                case AuditorEffect.Ended ended:
                    audit.Ended(ended.Report, shard.WallClock);
                    audit.IsRequested = false;
                    journal.Ended(hosted.Address, ended.Report, audit.Bytes);
                    ReplyWhereDone();
                    break;
                default:
                    throw new UnreachableException($"No handler for the effect {effect.GetType().Name}.");
            }
        }

        if (!audit.Auditor.IsBusy || audit.HasTurn) return;
        audit.HasTurn = true;
        _turns.Enqueue(hosted);
    }

    private void ReplyWhereDone()
    {
        if (_requests.Count == 0 || _audits.Any(audit => audit.Key.Protocol.IsPrimary && audit.Value.IsRequested)) return;
        foreach (var request in _requests) request.Send(Statuses());
        _requests.Clear();
    }

    private AuditStatus[] Statuses() =>
    [
        .. from hosted in replicas.All
           where hosted.Protocol.IsPrimary
           let audit = AuditOf(hosted)
           select audit.Status with { IsRunning = audit.Auditor.IsRunning || audit.IsRequested },
    ];
}

/// <summary>The audit of one replica, and what the shard records about it.</summary>
internal sealed class ReplicaAudit(ReplicaAddress address, Auditor auditor, TimeSpan dueAt)
{
    public Auditor Auditor { get; } = auditor;

    /// <summary>When the next audit is due. An audit that a peer started postpones it.</summary>
    public TimeSpan DueAt { get; set; } = dueAt;

    /// <summary>True if a request asked for this audit.</summary>
    public bool IsRequested { get; set; }

    /// <summary>True while the audit is queued for its next step.</summary>
    public bool HasTurn { get; set; }

    /// <summary>Bytes that the current or last audit sent and received.</summary>
    public long Bytes { get; set; }

    /// <summary>The last audit that this node started, and the totals since its start.</summary>
    public AuditStatus Status { get; set; } = new(address.N, address.Partition, IsRunning: false);

    /// <summary>Records the report of an audit.</summary>
    public void Ended(AuditReport report, DateTimeOffset at) => Status = Status with
    {
        At = at,
        Result = report.Result,
        With = [.. report.Peers.Select(peer => peer.Text)],
        Keys = report.Keys,
        Differences = report.Differences,
        Repaired = report.Repaired,
        Bytes = Bytes,
        Took = report.Took,
    };
}
