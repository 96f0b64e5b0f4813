using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Detection;

/// <summary>Asks other members about a member that does not answer, and probes members for others.</summary>
/// <remarks>
/// Helpers also report a failure. If none of them replies, the fault may be with this node, and it accuses nobody (Lifeguard's nack).
/// </remarks>
internal sealed class IndirectProbes(LinkTerms terms, LocalHealth health, IDetectorEffects effects)
{
    public const int HelpersMax = Suspicions.ConfirmationsMax - 1;

    // The links to helpers can fail too, so each inquiry can cause more.
    private const int InquiriesMax = 4;

    private readonly Dictionary<NodeName, Inquiry> _inquiries = [];
    private readonly List<Request> _requests = [];

    /// <summary>False if an inquiry about this member runs or has just ended, or if too many run.</summary>
    public bool MayAsk(NodeName target) => _inquiries.Count < InquiriesMax && !_inquiries.ContainsKey(target);

    public bool ProbesForOthers(Link target) => _requests.Exists(request => request.Target == target);

    public void Ask(NodeName target, IReadOnlyList<NodeName> helpers, TimeSpan now)
    {
        _inquiries.Add(target, new Inquiry([.. helpers], now + terms.SilenceMax + health.Grace));
        foreach (var helper in helpers) effects.Send(helper, new DetectorMessage.ProbeRequest(target));
    }

    /// <summary>Another member wants to know whether the peer of a link answers. The caller probes it.</summary>
    public void Accept(NodeName from, Link target, TimeSpan now) => _requests.Add(new Request(from, target, now));

    public void Receive(NodeName from, DetectorMessage.ProbeResult result)
    {
        if (!_inquiries.TryGetValue(result.Target, out var inquiry) || !inquiry.Waiting.Remove(from)) return;
        if (result.Answers) inquiry.IsDecided = true;
        else inquiry.Failures++;
    }

    /// <summary>Reports the results of probes for others. Returns the members that no helper reaches, with the confirmations.</summary>
    public IReadOnlyList<(NodeName Target, int Confirmations)> Tick(TimeSpan now)
    {
        _requests.RemoveAll(request => TryReport(request, now));
        if (_inquiries.Count == 0) return [];

        List<(NodeName, int)> silent = [];
        foreach (var (target, inquiry) in _inquiries)
        {
            var hasEnded = now >= inquiry.EndsAt;
            if (hasEnded) _inquiries.Remove(target);
            if (inquiry.IsDecided || inquiry.Failures == 0 || (inquiry.Waiting.Count > 0 && !hasEnded)) continue;

            inquiry.IsDecided = true;
            silent.Add((target, 1 + inquiry.Failures));
        }

        return silent;
    }

    private bool TryReport(Request request, TimeSpan now)
    {
        var link = request.Target;
        var answers = link is { IsReachable: true, Phase: not LinkPhase.Opening } && link.ReceivedAt >= request.Since;
        if (!answers && link.IsReachable && now - request.Since < terms.SlowAfter + health.Grace) return false;

        effects.Send(request.For, new DetectorMessage.ProbeResult(link.Peer, answers));
        return true;
    }

    private sealed record Request(NodeName For, Link Target, TimeSpan Since);

    private sealed record Inquiry(List<NodeName> Waiting, TimeSpan EndsAt)
    {
        public int Failures { get; set; }

        public bool IsDecided { get; set; }
    }
}
