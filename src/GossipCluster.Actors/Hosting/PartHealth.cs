using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Shards;

namespace GossipCluster.Actors.Hosting;

/// <summary>Checks whether the parts of a node still answer. An actor that hangs is not restarted, and requests to it get no reply.</summary>
/// <remarks>Safe for many threads. One check runs at a time, and callers that come meanwhile share its result, so that frequent polls cost little.</remarks>
public sealed class PartHealth
{
    /// <summary>How long a part may take to answer: longer than its mailbox under load needs, and shorter than a client's timeout.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    private readonly Lock _turn = new();
    private ImmutableArray<(IActorRef Part, object Question)> _questions = [];
    private Task<string?> _round = Task.FromResult<string?>(null);

    /// <summary>The name of a part that did not answer within <see cref="Deadline"/>; null if all did.</summary>
    public Task<string?> FindSilentPartAsync()
    {
        lock (_turn) return _round = _round.IsCompleted ? AskAllAsync(_questions) : _round;
    }

    /// <summary>From the node actor, each time that it has started its parts. Shards answer only when their replicas are recovered.</summary>
    internal void Watch(IEnumerable<IActorRef> parts, IEnumerable<IActorRef> shards)
    {
        ImmutableArray<(IActorRef, object)> questions = [.. parts.Select(part => (part, (object)new Identify(null))), .. shards.Select(shard => (shard, (object)ShardProtocol.Probe.Instance))];
        lock (_turn) _questions = questions;
    }

    private static async Task<string?> AskAllAsync(ImmutableArray<(IActorRef Part, object Question)> questions)
    {
        var answers = await Task.WhenAll(questions.Select(question => AnswersAsync(question.Part, question.Question)));
        var silent = answers.IndexOf(false);
        return silent < 0 ? null : questions[silent].Part.Path.Name;
    }

    private static async Task<bool> AnswersAsync(IActorRef part, object question)
    {
        try
        {
            // The reply for an actor that has stopped has no subject.
            return await part.Ask<object>(question, Deadline) is not ActorIdentity { Subject: null };
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}
