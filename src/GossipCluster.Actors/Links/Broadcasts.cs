using System.Collections.Concurrent;
using Akka.Actor;

namespace GossipCluster.Actors.Links;

/// <summary>What a broadcast is about. The numbers are on the wire and never change.</summary>
public enum BroadcastTopic : byte
{
    /// <summary>A message that a Redis client has published.</summary>
    Channels = 2,

    /// <summary>A change of the scripts that Redis clients can call.</summary>
    Scripts = 3,

    /// <summary>A message on a sharded channel. Nodes of 0.5 ignore it, like every topic that they do not know.</summary>
    ShardedChannels = 4,

    /// <summary>Events of Redis keys, for keyspace notifications.</summary>
    KeyEvents = 5,
}

/// <summary>Sends bytes to every node that the links reach, at most once and in order. Thread-safe.</summary>
/// <remarks>It does not depend on Akka.Cluster, which admits no restarted node while another member is dead.</remarks>
public sealed class Broadcasts
{
    private readonly ConcurrentDictionary<BroadcastTopic, Action<ReadOnlyMemory<byte>>> _listeners = [];
    private readonly ConcurrentDictionary<BroadcastTopic, Func<ReadOnlyMemory<byte>, byte[]>> _answerers = [];
    private volatile IActorRef? _actor;

    /// <summary>Sets who gets the broadcasts of other nodes. The listener must not block.</summary>
    public void Listen(BroadcastTopic topic, Action<ReadOnlyMemory<byte>> listener) => _listeners[topic] = listener;

    /// <summary>Sends bytes to the listeners of a topic on the other nodes.</summary>
    public void Send(BroadcastTopic topic, ReadOnlySpan<byte> body) => _actor?.Tell(new BroadcastActor.Send([(byte)topic, .. body]));

    /// <summary>Ends when the reachable members have handled all that was sent before, or after a time.</summary>
    public async Task WaitForPeersAsync(TimeSpan patience)
    {
        if (_actor is not { } actor) return;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        actor.Tell(new BroadcastActor.Confirm(done));
        await done.Task.WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        done.TrySetResult();
    }

    /// <summary>Sets who answers the questions of other nodes. It must not block.</summary>
    public void Answer(BroadcastTopic topic, Func<ReadOnlyMemory<byte>, byte[]> answerer) => _answerers[topic] = answerer;

    /// <summary>Returns the answers of the reachable nodes that know the topic; null if a reachable node is silent for too long.</summary>
    public async Task<IReadOnlyList<byte[]>?> AskAsync(BroadcastTopic topic, ReadOnlyMemory<byte> question, TimeSpan patience)
    {
        if (_actor is not { } actor) return [];

        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var ask = new BroadcastActor.Confirm(done) { Question = [(byte)topic, .. question.Span] };
        actor.Tell(ask);
        await done.Task.WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isLate = done.TrySetResult();
        return isLate ? null : ask.Answers;
    }

    internal byte[]? AnswerTo(BroadcastTopic topic, ReadOnlyMemory<byte> question) => _answerers.GetValueOrDefault(topic)?.Invoke(question);

    internal void Attach(IActorRef actor) => _actor = actor;

    internal void Deliver(BroadcastTopic topic, ReadOnlyMemory<byte> body) => _listeners.GetValueOrDefault(topic)?.Invoke(body);
}
