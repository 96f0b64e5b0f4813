using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Profiling;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Shards;

/// <summary>Collects the batches and messages of a shard during a turn. They leave together at its end.</summary>
internal sealed class Outbox : IShardEffects
{
    // A run that grew without bound would need one large buffer, for which a nearly full heap may have no room.
    private const int RunBytesMax = 32 << 10;

    private readonly List<IPendingRequest> _requests = [];
    private readonly List<(NodeName To, Lane Lane, PooledBytes Run)> _fullRuns = [];
    private readonly Dictionary<(NodeName To, Lane Lane), PooledBytes> _runs = [];
    private readonly ImmutableArray<StagedBatch>.Builder _batches = ImmutableArray.CreateBuilder<StagedBatch>(64);
    private readonly List<RepairReport> _reports = [];
    private readonly List<object> _forStorage = [];
    private readonly Dictionary<(NodeName To, ulong Call), ActivityContext> _traces = [];

    public bool IsEmpty => _runs.Count == 0 && _fullRuns.Count == 0 && _batches.Count == 0 && _forStorage.Count == 0 && _reports.Count == 0;

    /// <summary>Begins a load at once, because nothing is gained by gathering them. Null if no key can be cold.</summary>
    public Action<RowLoad>? BeginLoad { get; set; }

    public JoinTraces Joins { get; } = new();

    /// <summary>Null if nobody asks for slow requests or hot keys.</summary>
    public RequestRecorder? Recorder { get; set; }

    /// <summary>Remembers a request until it is answered.</summary>
    public void Expect(IPendingRequest request) => _requests.Add(request);

    /// <summary>Ends all requests without a reply, because the shard stops.</summary>
    public void AbandonRequests() => _requests.ForEach(request => request.Abandon());

    /// <summary>The next message to a node with this number belongs to a trace.</summary>
    public void Trace(NodeName to, ulong call, in ActivityContext context) => _traces[(to, call)] = context;

    public void Persist(ReplicaAddress replica, Batch batch) => _batches.Add(new StagedBatch(replica, batch));

    public void PutFact(string name, ReadOnlyMemory<byte> value) => _forStorage.Add(new StorageProtocol.PutFact(name, value));

    public void AskForSnapshot(ReplicaAddress replica) => _forStorage.Add(new StorageProtocol.AskForSnapshot(replica));

    public void SweepRows(ReplicaAddress replica, long set, IReadOnlyList<long> needed) =>
        _forStorage.Add(new StorageProtocol.SweepRows(replica, set, needed));

    public void Load(RowLoad load) => BeginLoad!(load);

    public void Report(RepairReport report) => _reports.Add(report);

    public void Coordinated(NodeName origin, Key key, Operation operation, RequestTimer timer) =>
        Recorder?.End(new ProfiledRequest(key, operation, Source: null, origin), timer, timer.StartedAt, NodeClock.Now);

    public void Notify(in FeedNotice notice) => ((IFeedInbox)notice.Reader).Post(notice);

    public void Send(NodeName to, ReplicaAddress replica, PeerMessage message)
    {
        if (_traces.Count > 0 && message is PeerMessage.Copies copies) foreach (var op in copies.Ops) SendTrace(to, replica, op);
        if (message is PeerMessage.Replicated answer) Joins.End(to, answer.Op);
        if (message is PeerMessage.ReplicatedAll all) foreach (var each in all.Ops) Joins.End(to, each);
        Add(to, LaneOf(message), MessageKind.Replica, replica, message, PeerMessageWire.Write);
    }

    public void Send(NodeName to, ReplicaAddress replica, CallMessage message)
    {
        if (message is CoordinationMessage.Forward { Call: var call }) SendTrace(to, replica, call);
        Add(to, LaneOf(message), MessageKind.Coordination, replica, message, CoordinationWire.Write);
    }

    public int Send(NodeName to, ReplicaAddress replica, AuditProtocol.Message message) => Add(to, Lane.Background, MessageKind.Audit, replica, message, AuditWire.Write);

    /// <summary>Empties the outbox. Batches leave first, because messages about them have to wait for the disk anyway.</summary>
    public void Flush(IOutboxSink sink)
    {
        if (_batches.Count > 0) sink.Append(_batches.DrainToImmutable());
        foreach (var message in _forStorage) sink.TellStorage(message);
        _forStorage.Clear();
        foreach (var (to, lane, run) in _fullRuns) sink.Send(to, lane, run);
        _fullRuns.Clear();
        foreach (var ((to, lane), run) in _runs) sink.Send(to, lane, run);
        _runs.Clear();
        foreach (var report in _reports) sink.Report(report);
        _reports.Clear();
        _requests.RemoveAll(request => request.IsAnswered);
    }

    private static Lane LaneOf(PeerMessage message) =>
        message is PeerMessage.Copies or PeerMessage.Replicated or PeerMessage.ReplicatedAll or PeerMessage.Repair or PeerMessage.Relay
            or PeerMessage.SyncRequest or PeerMessage.Hurry or PeerMessage.IdCompactions or PeerMessage.Know
            ? Lane.Foreground : Lane.Background;

    // All messages of a feed use one lane, which keeps them in order.
    private static Lane LaneOf(CallMessage message) => message is
        CoordinationMessage.ListNames or CoordinationMessage.NamesListed
        or CoordinationMessage.FeedRequest or CoordinationMessage.FeedAck or CoordinationMessage.FeedStop or CoordinationMessage.FeedPart
        ? Lane.Background : Lane.Foreground;

    /// <summary>Sends the trace of the message with this number, which must be the next message to the replica.</summary>
    private void SendTrace(NodeName to, ReplicaAddress replica, ulong call)
    {
        if (!_traces.Remove((to, call), out var context)) return;
        Add(to, Lane.Foreground, MessageKind.Trace, replica, (call, context), (writer, m) =>
            TraceEnvelope.Write(writer, m.call, m.context));
    }

    /// <summary>Writes a message in the form of <see cref="MessageRun"/>, and returns its size.</summary>
    private int Add<T>(NodeName to, Lane lane, MessageKind kind, ReplicaAddress replica, T message, Action<WireWriter, T> write)
    {
        if (!_runs.TryGetValue((to, lane), out var run)) _runs[(to, lane)] = run = new PooledBytes();
        var writer = run.Writer;
        writer.WriteByte((byte)kind);
        var start = writer.BeginPrefixed();
        writer.WriteCount(replica.N);
        writer.WriteCount(replica.Partition);
        write(writer, message);
        var bytes = writer.EndPrefixed(start);
        if (writer.Length < RunBytesMax || kind == MessageKind.Trace) return bytes;

        _runs.Remove((to, lane));
        _fullRuns.Add((to, lane, run));
        return bytes;
    }
}

/// <summary>Receives the contents of an <see cref="Outbox"/>.</summary>
internal interface IOutboxSink
{
    /// <summary>Batches for the storage.</summary>
    void Append(ImmutableArray<StagedBatch> batches);

    /// <summary>A fact for the storage.</summary>
    void TellStorage(object message);

    /// <summary>Messages for the links, which then own the bytes.</summary>
    void Send(NodeName to, Lane lane, PooledBytes run);

    /// <summary>A report for the actors of anti-entropy.</summary>
    void Report(RepairReport report);
}
