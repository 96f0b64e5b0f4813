using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests;

/// <summary>A client's write: the operation, the attempts of the nodes, and the answer.</summary>
internal sealed class ClientOp(ulong number, int partition, DataType type, Key key, Operation operation, DotSet? observed)
{
    public ulong Number { get; } = number;

    public int Partition { get; } = partition;

    public DataType Type { get; } = type;

    public Key Key { get; } = key;

    public Operation Operation { get; } = operation;

    /// <summary>The clock of the client's context token.</summary>
    public DotSet? Observed { get; } = observed;

    /// <summary>For a remove of one element: the path at which no observed item may remain.</summary>
    public byte[]? RemovedPath { get; init; }

    public required WriteQuorum Quorum { get; init; }

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The id with which the client repeats the write; null if it does not.</summary>
    public WriteId? Id { get; init; }

    /// <summary>How long the key exists; null if it does not expire.</summary>
    public TimeToLive? TimeToLive { get; init; }

    /// <summary>The write that this one repeats; null if it is the first.</summary>
    public ClientOp? Repeats { get; init; }

    /// <summary>When the client sent it for the first time.</summary>
    public required TimeSpan SentAt { get; init; }

    /// <summary>The nodes that handled the write, starting with the one that the client used.</summary>
    public List<WriteAttempt> Attempts { get; } = [];

    /// <summary>The client's answer; null while it is waiting.</summary>
    public WriteOutcome? Outcome { get; private set; }

    /// <summary>The problem with the operation itself, if the client was told about one.</summary>
    public OperationProblem? Problem { get; private set; }

    /// <summary>Whether the client wants the value after the write.</summary>
    public bool ReturnsValue { get; init; }

    /// <summary>The reply of the node that the client used; null while the client is waiting.</summary>
    public WriteReply? Reply { get; private set; }

    /// <summary>The client received the answer of the node that it used.</summary>
    public void Answered(WriteReply? reply = null)
    {
        Reply = reply;
        var answer = Attempts[0].Ending;
        (Outcome, Problem) = (answer as WriteOutcome, (answer as WriteReply.Refused)?.Error.Problem);
        Check.That(
            Outcome is not WriteOutcome.Written || IsAcknowledged || OnlyReads,
            $"the client of op {Number} received {Outcome}, but no coordinator reported it");
    }

    /// <summary>True for Redis commands that take the path of a write, but change nothing.</summary>
    public bool OnlyReads => Operation is Procedure { IsRead: true };

    public bool IsAcknowledged => Attempts.Exists(attempt => attempt.IsAcknowledged);

    /// <summary>True if the answer says that no node has applied the write. Some refusals speak for one attempt only.</summary>
    public bool IsRefused =>
        Problem is not (null or OperationProblem.Expired or OperationProblem.ContextOutdated) || Outcome is WriteOutcome.NoCoordinator;

    public Delta? Delta => Attempts.Find(attempt => attempt.Delta is not null)?.Delta;

    public Write? Write => Attempts.Find(attempt => attempt.Write is not null)?.Write;

    /// <summary>True if applying the operation twice has the same effect as once.</summary>
    public bool IsRepeatable => Operation.IsRepeatable || (Id is not null && (!Operation.Removes || Observed is not null));
}
