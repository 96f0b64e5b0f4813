using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Audit;

/// <summary>
/// Both sides of the audit of one replica: runs an audit with peers (<see cref="RunningAudit"/>), and answers the audits of peers. Pure, one owner.
/// </summary>
/// <remarks>
/// An audit compares this replica with all peers at the same clock. So it sees all states of a differing key at once, which is necessary
/// to find a majority. Any replica of a partition may start an audit. One that was just audited need not start its own for a while.
/// <para>
/// An audit that skipped recently changed keys would never check the busy ones. Rateless set reconciliation would send less than hash
/// trees, but needs much code for a rare case. An audit gives up if 100,000 keys change while it runs, and repairs at most 10,000 keys.
/// </para>
/// </remarks>
/// <param name="protocol">The protocol of the replica to audit.</param>
/// <param name="random">Returns session numbers.</param>
/// <param name="keysPerStep">How many keys one <see cref="Tick"/> reads.</param>
/// <param name="startWork">Starts work on a key that may be large, and runs its slices.</param>
internal sealed class Auditor(ReplicaProtocol protocol, Func<ulong> random, int keysPerStep, Action<Func<Slicer, Sliced>> startWork)
{
    private static readonly TimeSpan ViewTimeout = TimeSpan.FromMinutes(1);

    // The most repairs that run at once. Peers repeat those beyond the limit.
    private const int RepairsMax = 256;

    private readonly Dictionary<NodeName, GivenView> _given = [];
    private readonly Dictionary<ulong, (NodeName By, AuditProtocol.Repair Request, Key Key)> _repairs = [];
    private RunningAudit? _run;
    private ulong _ops;

    /// <summary>True if <see cref="Tick"/> has work to do.</summary>
    public bool IsBusy => _run is not null || _given.Count > 0;

    /// <summary>True while an audit that this replica started is running.</summary>
    public bool IsRunning => _run is not null;

    internal NodeName Self => protocol.Role.Self;

    internal Replica Replica => protocol.Replica;

    /// <summary>Starts an audit, unless one is running.</summary>
    /// <param name="peers">The other reachable primaries.</param>
    /// <param name="now">Monotonic time.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Start(IReadOnlyCollection<NodeName> peers, TimeSpan now, List<AuditorEffect> effects)
    {
        _run ??= new RunningAudit(this, peers, random, now);
        Advance(now, effects);
    }

    /// <summary>Handles a message of the auditor of the same partition on another node.</summary>
    public void Receive(NodeName from, AuditProtocol.Message message, TimeSpan now, List<AuditorEffect> effects)
    {
        switch (message)
        {
            case AuditProtocol.CloseView close:
                if (_given.TryGetValue(from, out var given) && given.Session == close.Session) Close(from);
                break;
            case AuditProtocol.Repair repair:
                Repair(from, repair, effects);
                break;
            case AuditProtocol.Request request:
                effects.Add(new AuditorEffect.Send(from, AnswerTo(from, request, now) with { Session = request.Session, Number = request.Number }));
                break;
            case AuditProtocol.Answer answer:
                _run?.Receive(from, answer, now);
                Advance(now, effects);
                break;
        }
    }

    /// <summary>A repair of this replica is durable or was cancelled.</summary>
    public void Repaired(ulong op, RepairResult result, TimeSpan now, List<AuditorEffect> effects)
    {
        if (!_repairs.Remove(op, out var repair)) return;
        var answer = new AuditProtocol.Repaired(result) { Session = repair.Request.Session, Number = repair.Request.Number };
        if (repair.By == Self)
        {
            // The next tick continues. Doing so here would recurse once for each key.
            _run?.Receive(Self, answer, now);
            return;
        }

        effects.Add(new AuditorEffect.Send(repair.By, answer));
        effects.Add(new AuditorEffect.RepairedForPeer(repair.By, repair.Key, result));
    }

    /// <summary>Does one step of work and handles timeouts.</summary>
    public void Tick(TimeSpan now, List<AuditorEffect> effects)
    {
        foreach (var (peer, given) in _given.ToArray())
        {
            if (given.View.IsBroken || now - given.UsedAt > ViewTimeout) Close(peer);
        }

        Walk(effects);
        Advance(now, effects);
    }

    /// <summary>Begins a repair of this replica. Whether the key has changed since the comparison is checked when the repair is staged.</summary>
    internal void Repair(NodeName by, AuditProtocol.Repair request, List<AuditorEffect> effects)
    {
        var record = new Record(RecordKind.AuditRepair, request.Record);
        var key = Replica.Repairs.KeyOf(record);
        if (_repairs.Count >= RepairsMax) _repairs.Remove(_repairs.Keys.Min());
        _repairs.Add(++_ops, (by, request, key));
        effects.Add(new AuditorEffect.Repair(_ops, record, request.Expected));
    }

    /// <summary>Starts work on a key that may be large. The caller checks later whether it has ended.</summary>
    internal Sliced<T> Begin<T>(Func<Slicer, Sliced<T>> work)
    {
        Sliced<T> running = default;
        startWork(async slicer => await (running = work(slicer)));
        return running;
    }

    private void Advance(TimeSpan now, List<AuditorEffect> effects)
    {
        _run?.Advance(now, effects);
        if (_run?.Report is not { } report) return;
        _run = null;
        effects.Add(new AuditorEffect.Ended(report));
    }

    /// <summary>Reads some keys of one view. This replica's own audit goes first.</summary>
    private void Walk(List<AuditorEffect> effects)
    {
        var views = _given.Values.Select(given => given.View).Prepend(_run?.View);
        if (views.FirstOrDefault(view => view is { IsWalked: false, IsBroken: false }) is not { } view) return;
        view.Walk(keysPerStep);
        if (view.IsWalked && Replica.Views.CorrectTree(view) is { Count: > 0 } leaves) effects.Add(new AuditorEffect.Corruption(leaves));
    }

    private AuditProtocol.Answer AnswerTo(NodeName from, AuditProtocol.Request request, TimeSpan now)
    {
        if (request is AuditProtocol.OpenView open) Open(from, open, now);
        if (!_given.TryGetValue(from, out var given) || given.Session != request.Session || given.View.IsBroken) return new AuditProtocol.Refused();
        _given[from] = given with { UsedAt = now };
        if (request is AuditProtocol.OpenView) return new AuditProtocol.ViewOpened();
        if (!given.View.IsWalked) return new AuditProtocol.NotYet();
        return request switch
        {
            AuditProtocol.GetHashes get => new AuditProtocol.Hashes([.. get.Nodes.Select(node => given.View.Tree.Node(get.Level, node))]),
            AuditProtocol.GetKeys get => KeysOf(given.View, get),
            AuditProtocol.GetState get => StateOf(from, get.Key),
            _ => throw new UnreachableException($"No answer to {request.GetType().Name}."),
        };
    }

    private AuditProtocol.Answer StateOf(NodeName from, Key key)
    {
        var given = _given[from];
        if (given.View.IsHuge(key)) return new AuditProtocol.Refused();
        var state = given.Requested is { } requested && requested.Key == key ? requested.State : Begin(slicer => given.View.StateOf(key, slicer));
        _given[from] = given with { Requested = (key, state) };
        return state.IsCompleted ? new AuditProtocol.State(state.GetResult().Bytes) : new AuditProtocol.NotYet();
    }

    private static AuditProtocol.Keys KeysOf(AuditView view, AuditProtocol.GetKeys get)
    {
        var keys = view.KeysOf(get.Leaf).Where(entry => entry.Key.CompareTo(get.After) > 0).ToList();
        keys.Sort((left, right) => left.Key.CompareTo(right.Key));
        var (count, bytes) = (0, 0);
        while (count < keys.Count && count < AuditProtocol.EntriesMax && (bytes += keys[count].Key.Flat.Length) <= AuditProtocol.KeyBytesMax) count++;
        return new AuditProtocol.Keys(count == keys.Count, [.. keys.Take(count)]);
    }

    // A repeated request finds its view. A new session replaces the earlier view of the same peer.
    private void Open(NodeName to, AuditProtocol.OpenView open, TimeSpan now)
    {
        if (_given.TryGetValue(to, out var given) && given.Session == open.Session) return;
        Close(to);
        if (open.Clock == AuditView.Fingerprint(Replica.Clock) && Replica.Views.Open() is { } view)
            _given.Add(to, new GivenView(open.Session, view, now));
    }

    private void Close(NodeName to)
    {
        if (_given.Remove(to, out var given)) Replica.Views.Release(given.View);
    }

    /// <summary>A view for the audit of a peer, and the last state that the peer has requested from it.</summary>
    private readonly record struct GivenView(ulong Session, AuditView View, TimeSpan UsedAt, (Key Key, Sliced<Record> State)? Requested = null);
}
