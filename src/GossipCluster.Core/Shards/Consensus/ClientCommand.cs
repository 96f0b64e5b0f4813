using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>What a client wants to have decided, as the <see cref="Proposer"/> of this node sees it.</summary>
/// <param name="request">The number of the client's request.</param>
/// <param name="write">The operation and its key.</param>
/// <param name="context">The parts of its context that do not depend on when it runs.</param>
internal sealed class ClientCommand(ulong request, WriteCommand write, WriteContext context)
{
    public ulong Request => request;

    public WriteCommand Write => write;

    public WriteContext Context => context;

    /// <summary>The result of its last run on the drafts. It holds once the command is <see cref="Chosen"/>.</summary>
    public DraftResult Result { get; set; }

    /// <summary>The events of that run; null if there are none.</summary>
    public IReadOnlyList<KeyEvent>? Events { get; set; }

    /// <summary>True while a proposal has its changes, so that it may take effect.</summary>
    public bool IsProposed { get; set; }
}

/// <summary>What a command has done to the drafts.</summary>
/// <param name="Staged">Its changes and result, or its error.</param>
/// <param name="Clock">The clock of the drafts afterwards.</param>
/// <param name="State">The key's state afterwards, if the client wants it.</param>
internal readonly record struct DraftResult(StageResult Staged, DotSet Clock, Record? State)
{
    /// <summary>The keys whose next change the request wants to wait for; null if it wants its answer now.</summary>
    public IReadOnlyList<Key>? Awaited { get; init; }

    /// <summary>True if its own batch has changed one of these keys, so that it runs again at once.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>Says whether a commit has changed something else that it waits for; null if it waits only for these keys.</summary>
    public Func<bool>? HasNews { get; init; }

    /// <summary>Why the command was taken back; null if it was not.</summary>
    public RefusalReason? Refusal { get; init; }

    /// <summary>For a write to one key that has just run.</summary>
    public static async Sliced<DraftResult> Of(Drafts drafts, WriteCommand write, StageResult staged, long now, Slicer slicer)
    {
        var clock = drafts.Clock;
        var returnsState = write.ReturnValue && staged is { Error: null, Result: null };
        return new DraftResult(staged, clock, returnsState ? await drafts.ValueStateOf(write.Key, now, slicer) : null);
    }
}

/// <summary>The command is decided, and so many acceptors have its result.</summary>
internal sealed record Chosen(ClientCommand Command, int Copies) : ShardEffect;

/// <summary>The command has changed nothing, and this node cannot decide it now.</summary>
internal sealed record Returned(ClientCommand Command, RefusalReason Reason) : ShardEffect;

/// <summary>This node cannot find out whether the proposal with the command was chosen.</summary>
internal sealed record InDoubt(ClientCommand Command) : ShardEffect;
