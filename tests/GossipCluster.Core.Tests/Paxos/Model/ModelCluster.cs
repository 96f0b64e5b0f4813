using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>Four nodes that run the state machines of <c>Core/Paxos</c>. A, B and C vote, and a new ring replaces C by D.</summary>
/// <remarks>
/// Nothing happens by itself: a test or a search chooses each step. A message that it never delivers is lost. A reply arrives with its
/// request or never. A late reply is the same as a proposer that advances late.
/// </remarks>
internal sealed partial class ModelCluster
{
    public static readonly NodeName[] Names = [NodeName.Of("A"), NodeName.Of("B"), NodeName.Of("C"), NodeName.Of("D")];
    public static readonly NodeName[] OldPrimaries = Names[..3];
    public static readonly NodeName[] NewPrimaries = [Names[0], Names[1], Names[3]];

    private const string Type = "locks";
    private const int PlainChange = 60;
    private const int NewNVal = 5;

    private readonly DecisionRules _decisionRules;
    private readonly ReconfigurationRules _reconfigurationRules;
    private ModelNode[] _nodes;

    public ModelCluster(DecisionRules decisionRules, ReconfigurationRules reconfigurationRules)
    {
        _decisionRules = decisionRules;
        _reconfigurationRules = reconfigurationRules;

        var first = new Configuration(Number: 1, Id: 1, [.. OldPrimaries.Select(name => new Voter(name, DiskOf(name)))]);
        var groups = ImmutableArray.Create(new VoterGroup(VoterGroup.Common, first));
        var newcomer = new ModelNode(Names[3], VoterState.None) { HasStarted = false };
        _nodes = [.. OldPrimaries.Select(name => new ModelNode(name, new VoterState(DiskOf(name), groups))), newcomer];
    }

    public IReadOnlyList<ModelNode> Nodes => _nodes;

    public History History { get; private set; } = new();

    /// <summary>The requests of rounds that have ended. They can still arrive.</summary>
    public ImmutableArray<OpenRequest> LateRequests { get; set; } = [];

    /// <summary>The node that all others hold for unreachable; null if there is none.</summary>
    public NodeName? Away { get; set; }

    /// <summary>The node that has lost its disk; null if none has.</summary>
    public NodeName? Loser { get; private set; }

    /// <summary>The configuration that was on that disk.</summary>
    public Configuration LostConfiguration { get; private set; } = Configuration.None;

    /// <summary>True if a node that knows no majority of voters asks all members instead.</summary>
    public bool AsksMembers { get; init; }

    /// <inheritdoc cref="Bounds.HasNewNVal"/>
    public bool HasNewNVal { get; init; }

    public int FaultCount { get; set; }

    public bool HasPlainWrite { get; private set; }

    /// <summary>True if a leading proposer drafts before its barrier while it is in sync.</summary>
    public bool DraftsEarly { get; set; }

    /// <summary>Receives a line for each event; null for none.</summary>
    public List<string>? Log { get; set; }

    public ModelNode this[NodeName name]
    {
        get => _nodes[IndexOf(name)];
        private set => _nodes[IndexOf(name)] = value;
    }

    public static int IndexOf(NodeName name) => name.Text[0] - 'A';

    public ModelCluster Copy()
    {
        var copy = (ModelCluster)MemberwiseClone();
        copy._nodes = [.. _nodes];
        return copy;
    }

    public GroupView ViewOf(NodeName name) => new(new ModelReader(this[name], Away), _reconfigurationRules, VoterGroup.Common);

    /// <summary>The search begins here. What the nodes have done so far does not count against its bounds.</summary>
    public void ResetCounts()
    {
        LateRequests = [];
        foreach (var name in Names) this[name] = this[name] with { TermCount = 0, BatchCount = 0 };
    }

    /// <summary>Passes a request to a node, and the replies to the sender unless they are lost.</summary>
    public void Deliver(OpenRequest request, NodeName to, bool losesReplies = false)
    {
        var message = request.For(to);
        if (message is VoteRequest vote) DeliverVoteRequest(request.From, to, vote, losesReplies);
        else DeliverVotersRequest(request.From, to, (VotersRequest)message, losesReplies);
    }

    public void Sync(NodeName from, NodeName to)
    {
        if (this[to].Has(this[from].Clock)) return;
        Log?.Add($"{to} fetches {Describe.Changes(this[from].Clock.Except(this[to].Clock))} from {from}");
        this[to] = this[to] with { Clock = this[to].Clock.Union(this[from].Clock) };
    }

    /// <summary>A write that does not decide reaches some primaries. With two, its client gets an answer.</summary>
    public void WritePlain(NodeName[] primaries)
    {
        var change = History.DotOf(PlainChange);
        Log?.Add($"a plain write reaches {string.Join(' ', primaries)}");
        foreach (var name in primaries) this[name] = this[name] with { Clock = this[name].Clock.Union(change) };
        HasPlainWrite = true;
        if (primaries.Length > 1) History = History with { Acknowledged = History.MaskOf(change) };
    }

    /// <summary>The node restarts, and has only what is on its disk.</summary>
    public void Crash(NodeName name)
    {
        Log?.Add($"{name} restarts");
        Replace(name, proposerRequest: null);
        EndAttempt(name);

        var node = this[name];
        this[name] = node with { Proposer = new ProposerState(node.Proposer.LastCall), Reports = [], CrashCount = node.CrashCount + 1 };
    }

    /// <summary>The node restarts on an empty disk. Its earlier requests and replies stay in effect.</summary>
    public void LoseDisk(NodeName name)
    {
        Log?.Add($"{name} loses its disk");
        Crash(name);
        Loser = name;
        LostConfiguration = this[name].Group.Configuration;
        Empty(name);
    }

    /// <summary>The node has stored nothing. If it is a primary, it takes an id for its disk.</summary>
    public void Empty(NodeName name)
    {
        this[name] = this[name] with { Voters = VoterState.None, Ballot = null, Clock = DotSet.Empty };
        Review(name);
    }

    /// <summary>The id that a node takes for its present disk.</summary>
    public ulong DiskOf(NodeName name) => (ulong)(IndexOf(name) + (name == Loser ? 11 : 1));

    private void KeepAsLate(OpenRequest? request)
    {
        if (request is not null) LateRequests = LateRequests.Add(request);
    }
}
