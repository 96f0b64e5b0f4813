using System.Diagnostics;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Shards;

/// <summary>The spans of one write at its coordinator. They exist only if traces are collected and this one is sampled.</summary>
/// <remarks>
/// <code>
///   POST /types/{type}/...           the span of the HTTP server
///     write                          from the first step in the shard to the answer
///       commit                       the write to the commit log on this node's disk
///       replicate  ----------------> join       on the other node, until the copy is durable there
///                                      commit
///       forward    ----------------> write      if another node coordinates the write: the same spans there
/// </code>
/// </remarks>
internal sealed class WriteTrace : IWriteTrace
{
    private readonly Activity _write;
    private readonly Outbox _outbox;
    private readonly List<(NodeName Node, Activity Span)> _calls = [];

    private WriteTrace(Activity write, Outbox outbox) => (_write, _outbox) = (write, outbox);

    /// <summary>Begins the trace; null if the write is not traced.</summary>
    public static WriteTrace? Begin(in ActivityContext parent, ReplicaAddress address, Outbox outbox)
    {
        if (parent == default || Spans.Begin("write", ActivityKind.Internal, parent) is not { } span) return null;
        span.SetTag("gossipcluster.partition", address.Partition);
        return new WriteTrace(span, outbox);
    }

    public void Call(string name, NodeName node, ulong number)
    {
        if (Spans.Begin(name, ActivityKind.Client, _write.Context) is not { } span)
        {
            _outbox.Trace(node, number, _write.Context);
            return;
        }

        span.SetTag("gossipcluster.peer", node.Text);
        _calls.Add((node, span));
        _outbox.Trace(node, number, span.Context);
    }

    public void Acknowledged(NodeName node, bool counts, bool isContested) => Answered(node, counts ? "durable" : "durable, but earlier changes may be missing");

    public void Refused(NodeName node, RefusalReason reason) => Answered(node, $"refused: {reason}");

    public void Relayed(NodeName node, WriteOutcome outcome) => Answered(node, "coordinated");

    private void Answered(NodeName node, string answer)
    {
        if (_calls.FindIndex(call => call.Node == node) is not (>= 0 and var index)) return;
        EndCall(_calls[index].Span, answer);
        _calls.RemoveAt(index);
    }

    public void Committed(Delta? delta, bool isContested) => _outbox.Joins.Durable.Trace(_write.Context);

    public void StoredElsewhere(Delta delta) => _write.SetTag("gossipcluster.own_disk", "refused");

    public void End(object outcome)
    {
        foreach (var (_, span) in _calls) EndCall(span, "not awaited");
        _calls.Clear();
        _write.SetTag("gossipcluster.outcome", outcome.GetType().Name);
        _write.End();
    }

    private static void EndCall(Activity span, string answer)
    {
        span.SetTag("gossipcluster.answer", answer);
        span.End();
    }
}

/// <summary>The span of one read at its coordinator.</summary>
internal sealed class ReadTrace(Activity read) : IReadTrace
{
    /// <summary>Begins the trace; null if the read is not traced.</summary>
    public static ReadTrace? Begin(in ActivityContext parent) => Spans.Begin("read", ActivityKind.Internal, parent) is { } span ? new ReadTrace(span) : null;

    public void Answered(NodeName node, UInt128 digest, DotSet clock) => read.AddEvent(new ActivityEvent($"answer of {node.Text}"));

    public void Refused(NodeName node, RefusalReason reason) => read.AddEvent(new ActivityEvent($"refusal of {node.Text}"));

    public void End(ReadOutcome outcome)
    {
        read.SetTag("gossipcluster.outcome", outcome.GetType().Name);
        read.End();
    }
}
