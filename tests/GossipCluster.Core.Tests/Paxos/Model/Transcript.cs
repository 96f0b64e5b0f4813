using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>Runs the commands of a transcript, and writes below each one what the nodes do.</summary>
/// <remarks>
/// A line that begins with "> " is a command, and one that begins with "#" is a comment. All other lines are output.
/// <code>
///   propose A          A begins a batch if it leads, and otherwise a term
///   reconfigure A      A begins a reconfiguration
///   run A with B C     the requests of A reach these nodes, until A is done or stuck
///   deliver A to B C   the open request of A reaches these nodes
///   advance A          A has won its round, and takes the next step
///   restart A          A loses all that is not on its disk
///   write B C          a plain write reaches these nodes
///   early              from now on, a leader drafts before its barrier while it is in sync
///   ring               A, B and C see the ring in which D replaces C
///   start              D starts
///   compare A B D      these nodes send each other their states
///   roles              shows the role of each node
/// </code>
/// </remarks>
internal sealed class Transcript
{
    private readonly List<string> _log = [];
    private readonly ModelCluster _cluster;

    private Transcript() => _cluster = new ModelCluster(new DecisionRules(), new ReconfigurationRules()) { Log = _log };

    /// <summary>Returns the text with the output of this run.</summary>
    public static string Run(string text)
    {
        var transcript = new Transcript();
        foreach (var line in text.ReplaceLineEndings("\n").TrimEnd().Split('\n').Where(line => line is [] or ['#' or '>', ..]))
        {
            transcript._log.Add(line);
            if (line is ['>', ..]) transcript.Follow(line[2..].Split(' '));
        }

        return string.Join('\n', transcript._log) + '\n';
    }

    private void Follow(string[] words)
    {
        NodeName[] nodes = [.. words.Where(word => word.Length == 1).Select(NodeName.Of)];
        switch (words[0])
        {
            case "propose": _cluster.Propose(nodes[0]); break;
            case "reconfigure": _cluster.Reconfigure(nodes[0]); break;
            case "run": Finish(nodes); break;
            case "deliver": Deliver(nodes[0], nodes[1..]); break;
            case "advance": Advance(nodes[0]); break;
            case "restart": _cluster.Crash(nodes[0]); break;
            case "write": _cluster.WritePlain(nodes); break;
            case "early": _cluster.DraftsEarly = true; break;
            case "ring": Array.ForEach(ModelCluster.OldPrimaries, _cluster.SeeNewRing); break;
            case "start": _cluster.StartNewcomer(); break;
            case "compare": new FairRun(_cluster, nodes).Exchange(); break;
            case "roles": _log.AddRange(_cluster.Nodes.Where(node => node.HasStarted).Select(node => RoleOf(node.Name))); break;
            default: throw new ArgumentException($"There is no command {words[0]}.", nameof(words));
        }
    }

    private void Finish(NodeName[] nodes)
    {
        var run = new FairRun(_cluster, nodes);
        if (_cluster[nodes[0]].Attempt is null) run.FinishProposal(nodes[0]);
        else run.FinishAttempt(nodes[0]);
    }

    private void Deliver(NodeName from, NodeName[] receivers)
    {
        var request = _cluster[from].AttemptRequest ?? _cluster[from].ProposerRequest!;
        foreach (var to in receivers) _cluster.Deliver(request, to);
    }

    private void Advance(NodeName name)
    {
        if (_cluster.HasWonAttemptRound(name)) _cluster.AdvanceAttempt(name);
        else if (_cluster.HasWonRound(name)) _cluster.Advance(name);
        else _log.Add($"{name} has no quorum");
    }

    private string RoleOf(NodeName name)
    {
        var view = _cluster.ViewOf(name);
        return $"{name}: {view.RoleOf()}{(_cluster.MayReconfigure(name) ? ", and wants a reconfiguration" : "")}";
    }
}
