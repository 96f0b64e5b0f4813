using System.Diagnostics;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Actors.Shards;

/// <summary>The spans of copies that this shard takes for the writes of other nodes. See <see cref="WriteTrace"/>.</summary>
internal sealed class JoinTraces
{
    // If the disk refuses a write, its span never ends. Such spans are kept until there are this many.
    private const int JoinsMax = 256;

    private readonly Dictionary<(NodeName From, ulong Op), Activity> _joins = [];
    private readonly Dictionary<(NodeName From, ulong Call), ActivityContext> _named = [];

    /// <summary>The log write that the shard is processing.</summary>
    public LogWrite Durable { get; set; }

    /// <summary>Reads the trace of a call in the next message from a node. False if the bytes are malformed.</summary>
    public bool TryReceive(NodeName from, ReadOnlySpan<byte> bytes)
    {
        if (!TraceEnvelope.TryRead(bytes, out var call, out var context)) return false;
        if (_named.Count < JoinsMax) _named[(from, call)] = context;
        return true;
    }

    /// <summary>The trace of the message with this number; default if it has none.</summary>
    public ActivityContext ContextOf(NodeName from, ulong call) => _named.GetValueOrDefault((from, call));

    /// <summary>The message that the contexts belong to has been handled.</summary>
    public void ForgetContexts() => _named.Clear();

    /// <summary>Begins a span for each traced write that another node has sent.</summary>
    public void Begin(NodeName from, PeerMessage.Copies copies, ReplicaAddress replica)
    {
        if (_named.Count == 0) return;
        foreach (var op in copies.Ops) Begin(from, op, replica);
    }

    private void Begin(NodeName from, ulong op, ReplicaAddress replica)
    {
        var parent = ContextOf(from, op);
        if (parent == default || Spans.Begin("join", ActivityKind.Server, parent) is not { } span) return;
        span.SetTag("gossipcluster.peer", from.Text);
        span.SetTag("gossipcluster.partition", replica.Partition);
        if (_joins.Count >= JoinsMax) EndAll();
        if (!_joins.TryAdd((from, op), span)) span.End();
    }

    /// <summary>Ends the span: the copy is durable, and the acknowledgement is on its way.</summary>
    public void End(NodeName to, ulong op)
    {
        if (_joins.Count == 0 || !_joins.Remove((to, op), out var span)) return;
        Durable.Trace(span.Context);
        span.End();
    }

    private void EndAll()
    {
        foreach (var span in _joins.Values) span.End();
        _joins.Clear();
    }
}

/// <summary>A write to the commit log.</summary>
/// <param name="Position">The position in the log; 0 if nothing was written.</param>
/// <param name="Took">The time until it was durable.</param>
internal readonly record struct LogWrite(long Position, TimeSpan Took)
{
    /// <summary>Records the write as a span that has already ended. Does nothing if nothing was written.</summary>
    public void Trace(in ActivityContext parent)
    {
        if (Position == 0 || Spans.Begin("commit", ActivityKind.Internal, parent, TimeProvider.System.GetUtcNow() - Took) is not { } span) return;
        span.SetTag("gossipcluster.log.position", Position);
        span.End();
    }
}
