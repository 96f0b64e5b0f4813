using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Audit;

/// <summary>An audit that this replica started: <see cref="Agree"/> on a clock, <see cref="Compare"/> with all peers, and <see cref="Repair"/> what differs.</summary>
/// <remarks>
/// Each of these methods reads from top to bottom. It sends requests to several nodes, and "yield return" waits until the given condition is true:
/// usually until each node has answered or was given up. <see cref="Advance"/> checks the condition after each answer and at each tick.
/// </remarks>
internal sealed class RunningAudit
{
    /// <summary>After this time, an audit compares the replicas whose clocks are equal.</summary>
    public static readonly TimeSpan AgreementTimeout = TimeSpan.FromSeconds(10);

    // Retries wait one to four times as long.
    private static readonly TimeSpan AgreementRetry = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AuditTimeout = TimeSpan.FromHours(1);
    private const int SendsMax = 3;

    // Peers close a view that nobody has asked for in a minute. Reading a large partition takes longer.
    private static readonly TimeSpan RemindInterval = TimeSpan.FromSeconds(20);

    // The next audit repairs the rest.
    private const int DifferencesMax = 10_000;

    private readonly Auditor _auditor;
    private readonly Func<ulong> _random;
    private readonly TimeSpan _startedAt;
    private readonly HashSet<NodeName> _peers;
    private readonly Dictionary<NodeName, OpenRequest> _open = [];
    private readonly Dictionary<NodeName, AuditProtocol.Answer> _answers = [];
    private readonly Dictionary<NodeName, TreeComparison> _comparisons = [];

    // For each key that differs, the state hashes of the peers that differ from this replica.
    private readonly Dictionary<Key, Dictionary<NodeName, UInt128>> _differences = [];
    private readonly IEnumerator<Func<bool>> _steps;
    private Func<bool> _isReady = () => true;
    private List<AuditorEffect> _effects = [];
    private TimeSpan _now;
    private AuditView? _view;
    private bool _hasAgreed;
    private bool _isCutShort;
    private ulong _session;
    private long _number;
    private long _repaired;

    public RunningAudit(Auditor auditor, IEnumerable<NodeName> peers, Func<ulong> random, TimeSpan now)
    {
        (_auditor, _random, _startedAt, _peers) = (auditor, random, now, [.. peers]);
        _steps = Agree().Concat(Compare()).Concat(Repair()).GetEnumerator();
    }

    /// <summary>The view whose tree must be built; null before all have agreed on a clock.</summary>
    public AuditView? View => _hasAgreed ? _view : null;

    /// <summary>The report; null while the audit is running.</summary>
    public AuditReport? Report { get; private set; }

    /// <summary>Handles an answer. Late answers and duplicates have no effect.</summary>
    public void Receive(NodeName from, AuditProtocol.Answer answer, TimeSpan now)
    {
        if (!_open.TryGetValue(from, out var open) || answer.Session != open.Request.Session || answer.Number != open.Request.Number) return;
        if (answer is AuditProtocol.NotYet)
        {
            _open[from] = open with { Sends = 0, DueAt = now + (2 * AgreementRetry) };
            return;
        }

        _open.Remove(from);
        _answers[from] = answer;
    }

    /// <summary>Repeats requests without an answer, and continues if nothing is left to wait for.</summary>
    public void Advance(TimeSpan now, List<AuditorEffect> effects)
    {
        (_now, _effects) = (now, effects);
        foreach (var (to, open) in _open.Where(open => now >= open.Value.DueAt).ToArray())
        {
            if (open.Sends < SendsMax) Send(to, open.Request, open.Sends + 1);
            else _open.Remove(to);
        }

        if (_view is { IsBroken: true } || now - _startedAt > AuditTimeout) End(AuditResult.ViewLost);
        while (Report is null && _isReady())
        {
            if (_steps.MoveNext()) _isReady = _steps.Current;
            else End(AuditResult.ViewLost);
        }
    }

    /// <summary>Releases this replica's view. Peers drop theirs on their own if they are not notified.</summary>
    public void Release()
    {
        if (_view is not null) _auditor.Replica.Views.Release(_view);
        _view = null;
    }

    /// <summary>Tries until the clocks of all replicas are equal at one moment. After some time, continues with those whose clocks are equal.</summary>
    private IEnumerable<Func<bool>> Agree()
    {
        while (true)
        {
            _session = _random();
            _view = _auditor.Replica.Views.Open();
            if (_view is { } view)
            {
                yield return Ask(_peers, _ => new AuditProtocol.OpenView(view.ClockFingerprint));
                _peers.IntersectWith(_answers.Keys);
                foreach (var peer in _peers.Where(peer => _answers[peer] is AuditProtocol.ViewOpened))
                    _comparisons.Add(peer, new TreeComparison(view, (key, hash) => Note(peer, key, hash)));
            }

            var isLate = _now - _startedAt >= AgreementTimeout;
            _hasAgreed = _comparisons.Count > 0 && (isLate || _comparisons.Count == _peers.Count);
            if (_hasAgreed) yield break;
            if (isLate || _peers.Count == 0)
            {
                End(_peers.Count == 0 ? AuditResult.NoPeer : AuditResult.ClocksDiffer);
                yield break;
            }

            _comparisons.Clear();
            CloseViews();
            var retryAt = _now + (AgreementRetry * (1 + (_random() % 4)));
            yield return () => _now >= retryAt;
        }
    }

    /// <summary>Compares with all peers at once. A peer that does not answer, or whose answer does not match the request, is left out.</summary>
    private IEnumerable<Func<bool>> Compare()
    {
        while (_view is { IsWalked: false } view)
        {
            var remindAt = _now + RemindInterval;
            yield return () => view.IsWalked || _now >= remindAt;
            if (!view.IsWalked) yield return Ask(_comparisons.Keys, _ => new AuditProtocol.OpenView(view.ClockFingerprint));
        }

        while (_comparisons.Where(comparison => comparison.Value.Next is not null).Select(comparison => comparison.Key).ToArray() is { Length: > 0 } running)
        {
            yield return Ask(running, peer => _comparisons[peer].Next!);
            foreach (var peer in running)
            {
                if (!_answers.TryGetValue(peer, out var answer) || !_comparisons[peer].TryReceive(answer)) _comparisons.Remove(peer);
            }
        }
    }

    private void Note(NodeName peer, Key key, UInt128 hash)
    {
        if (!_differences.TryGetValue(key, out var there))
        {
            _isCutShort |= _differences.Count >= DifferencesMax;
            if (_isCutShort) return;
            _differences.Add(key, there = []);
        }

        there[peer] = hash;
    }

    /// <summary>
    /// Repairs one key after another. If more than half of the replicas have the same state, it wins. Otherwise everything that is live in any replica
    /// is kept. Rule 4 (key state) cannot be used: with equal clocks it would delete whatever one replica has lost, everywhere.
    /// </summary>
    private IEnumerable<Func<bool>> Repair()
    {
        var (self, replica, view) = (_auditor.Self, _auditor.Replica, _view!);
        foreach (var (key, there) in _differences.Where(difference => difference.Value.Keys.Any(_comparisons.ContainsKey)))
        {
            var here = view.HashOf(key);
            (NodeName Node, UInt128 Hash)[] votes = [(self, here), .. _comparisons.Keys.Order().Select(peer => (peer, there.GetValueOrDefault(peer, here)))];
            var majority = votes.GroupBy(vote => vote.Hash).Where(same => 2 * same.Count() > votes.Length).Select(same => (UInt128?)same.Key).SingleOrDefault();

            if (view.IsHuge(key))
            {
                NodeName[] damaged = [.. votes.Where(vote => vote.Hash != majority).Select(vote => vote.Node).Order()];
                _effects.Add(new AuditorEffect.Found(new AuditFinding(key, majority is not null, [.. damaged], [.. damaged])));
                continue;
            }

            // One copy of each state that is needed.
            var sources = votes.Where(vote => majority is null || vote.Hash == majority).DistinctBy(vote => vote.Hash).Select(vote => vote.Node).ToArray();
            yield return Ask(sources.Where(node => node != self), _ => new AuditProtocol.GetState(key));
            var states = _answers.Values.OfType<AuditProtocol.State>().Select(state => new Record(RecordKind.KeyStates, state.Record)).ToList();

            // A replica whose state has not arrived would lose what only it has.
            var unknown = votes.Where(vote => vote.Node != self && sources.Contains(vote.Node) && _answers.GetValueOrDefault(vote.Node) is not AuditProtocol.State).Select(vote => vote.Hash).ToArray();
            var repair = _auditor.Begin(async slicer =>
                await replica.Repairs.Of(key, sources.Contains(self) ? [.. states, await view.StateOf(key, slicer)] : states, slicer));
            yield return () => repair.IsCompleted;

            var odd = votes.Where(vote => vote.Hash != majority).ToDictionary(vote => vote.Node, vote => vote.Hash);
            var right = repair.GetResult();
            yield return Ask(odd.Keys.Where(node => right is not null && !unknown.Contains(odd[node])), node => new AuditProtocol.Repair(odd[node], right!.Value.Bytes));
            var notRepaired = odd.Keys.Where(node => _answers.GetValueOrDefault(node) is not AuditProtocol.Repaired { Result: RepairResult.Staged });
            var finding = new AuditFinding(key, majority is not null, [.. odd.Keys.Order()], [.. notRepaired.Order()]);
            if (finding.IsRepaired) _repaired++;
            _effects.Add(new AuditorEffect.Found(finding));
        }
    }

    /// <summary>Sends a request to each of several nodes. Returns the condition that all have answered or were given up.</summary>
    private Func<bool> Ask(IEnumerable<NodeName> nodes, Func<NodeName, AuditProtocol.Request> request)
    {
        _answers.Clear();
        foreach (var node in nodes) Send(node, request(node) with { Session = _session, Number = ++_number }, sends: 1);
        return () => _open.Count == 0;
    }

    private void Send(NodeName to, AuditProtocol.Request request, int sends)
    {
        _open[to] = new OpenRequest(request, sends, _now + AnswerTimeout);
        if (to == _auditor.Self) _auditor.Repair(to, (AuditProtocol.Repair)request, _effects);
        else _effects.Add(new AuditorEffect.Send(to, request));
    }

    private void CloseViews()
    {
        foreach (var peer in _peers) _effects.Add(new AuditorEffect.Send(peer, new AuditProtocol.CloseView { Session = _session }));
        Release();
    }

    /// <param name="otherwise">The result if no comparison was completed.</param>
    private void End(AuditResult otherwise)
    {
        if (Report is not null) return;
        NodeName[] compared = [.. _comparisons.Where(comparison => comparison.Value.Next is null).Select(comparison => comparison.Key).Order()];
        var result = _differences.Count > 0 ? (_repaired == _differences.Count && !_isCutShort ? AuditResult.Repaired : AuditResult.Differs)
            : compared.Length > 0 ? AuditResult.Equal
            : otherwise;
        Report = new AuditReport(result, [.. compared], _view?.KeysWalked ?? 0, _differences.Count, _repaired, _now - _startedAt);
        CloseViews();
    }

    /// <param name="Request">The request.</param>
    /// <param name="Sends">How often it was sent.</param>
    /// <param name="DueAt">When it is sent again, or its receiver is given up.</param>
    private readonly record struct OpenRequest(AuditProtocol.Request Request, int Sends, TimeSpan DueAt);
}
