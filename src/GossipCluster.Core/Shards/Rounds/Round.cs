using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Rounds;

/// <summary>One question to some peers: asks them, asks again, collects their clocks, and says when enough have answered.</summary>
/// <remarks>
/// The owner sends the question and matches answers to the round. It calls <see cref="Continue"/> to start, and whenever time has passed
/// or a peer has answered.
/// </remarks>
internal sealed class Round
{
    // In a larger round, a search of all peers for each answer would be too slow.
    private const int FewPeersMax = 16;

    // Some rounds wait for hours, until a member returns.
    private static readonly TimeSpan BackOffMax = TimeSpan.FromSeconds(4);

    private readonly IRoundHost _host;
    private readonly RoundTerms _terms;
    private readonly Action<NodeName> _ask;
    private readonly Peer[] _peers;
    private readonly TimeSpan _startedAt;
    private TimeSpan _resendAt = TimeSpan.MaxValue;
    private TimeSpan _patientSince;
    private int _answerCount;
    private int _closedCount;

    /// <param name="host">This node.</param>
    /// <param name="peers">Whom to ask, in the order of preference.</param>
    /// <param name="terms">The terms.</param>
    /// <param name="ask">Sends the question to a peer. It may answer at once.</param>
    public Round(IRoundHost host, IEnumerable<NodeName> peers, in RoundTerms terms, Action<NodeName> ask)
    {
        _host = host;
        _terms = terms;
        _ask = ask;
        _peers = [.. peers.Select(node => new Peer { Node = node })];
        _startedAt = host.Now;
        _patientSince = host.Now;
    }

    private enum Standing : byte
    {
        Unasked,
        Asked,
        Answered,

        /// <summary>The peer takes no part any more.</summary>
        Out,
    }

    /// <summary>The union of the clocks in all answers, also of those that do not count.</summary>
    public DotSet Clock { get; private set; } = DotSet.Empty;

    /// <summary>True once the question has been sent.</summary>
    public bool HasAsked { get; private set; }

    /// <summary>True if enough answers count.</summary>
    public bool IsWon => _terms.Needed is { } needed ? CountedCount >= needed : !HasOpen && CountedCount == _answerCount;

    /// <summary>False while so many peers have yet to answer that one more answer need not wake the owner.</summary>
    public bool IsNearEnd => _peers.Length - _closedCount <= FewPeersMax;

    public bool IsOverdue => _host.Now - _patientSince >= _terms.Patience;

    /// <summary>True if the round is won, if no further answer can come, or if its time is over.</summary>
    public bool HasEnded => IsWon || !HasOpen || IsOverdue;

    /// <summary>The peers whose answers the round waits for.</summary>
    public IEnumerable<NodeName> Open => _peers.Where(peer => IsOpen(peer)).Select(peer => peer.Node);

    /// <summary>The peers that have answered, the fastest first.</summary>
    public IEnumerable<NodeName> Answered =>
        _peers.Where(peer => peer.Standing == Standing.Answered).OrderBy(peer => peer.Place).Select(peer => peer.Node);

    /// <summary>The reachable peers that have not declined.</summary>
    public IEnumerable<NodeName> Willing =>
        _peers.Where(peer => peer.Standing != Standing.Out && _host.Reaches(peer.Node)).Select(peer => peer.Node);

    private bool HasOpen
    {
        get
        {
            if (_terms.WaitsForUnreachable) return _closedCount < _peers.Length;
            foreach (ref readonly var peer in _peers.AsSpan())
            {
                if (IsOpen(peer)) return true;
            }

            return false;
        }
    }

    private int CountedCount
    {
        get
        {
            var count = 0;
            foreach (ref readonly var peer in _peers.AsSpan())
            {
                if (Counts(peer)) count++;
            }

            return count;
        }
    }

    /// <summary>True if the answer of a peer counts.</summary>
    public bool Counts(NodeName node) => IndexOf(node) is >= 0 and var index && Counts(_peers[index]);

    /// <summary>Asks the peers whose turn it is, for the first time or again.</summary>
    public void Continue()
    {
        if (_host.Now >= _resendAt) AskAgain();
        else AskUnasked();
    }

    /// <summary>Repeats the question now, and fetches what is missing of the answers.</summary>
    public void AskAgain()
    {
        _resendAt = TimeSpan.MaxValue;
        foreach (ref var peer in _peers.AsSpan())
        {
            if (peer.Standing == Standing.Asked && _terms.MayRepeat?.Invoke(peer.Node) != false) peer.Standing = Standing.Unasked;
            else if (peer.Standing == Standing.Answered) Fetch(peer);
        }

        AskUnasked();
    }

    /// <summary>A peer has answered. Returns false if it was not to answer, or has answered before.</summary>
    /// <remarks>The changes of a late answer are fetched as soon as those of an early one.</remarks>
    public bool Receive(NodeName from, DotSet clock)
    {
        if (Close(from, Standing.Answered, clock) is not { } index) return false;
        _peers[index].Place = _answerCount;
        _answerCount++;
        if (_terms.FetchesAtOnce) Fetch(_peers[index]);
        else if (!Counts(_peers[index])) AskSoon();
        return true;
    }

    /// <summary>A peer takes no part: its answer does not count, or none is expected. Returns false like <see cref="Receive"/>.</summary>
    public bool Decline(NodeName from, DotSet clock) => Close(from, Standing.Out, clock) is not null;

    /// <summary>A peer may soon answer otherwise, so the next question does not wait for the back-off.</summary>
    public void AskSoon()
    {
        if (_host.Now + _terms.ResendAfter is { } soon && soon < _resendAt) _resendAt = soon;
    }

    /// <summary>The patience starts again, because the round makes progress.</summary>
    public void Prolong() => _patientSince = _host.Now;

    private void AskUnasked()
    {
        var age = _host.Now - _startedAt;
        var wanted = _terms.Needed is { } needed && age < _terms.HedgeAfter ? needed : _peers.Length;
        foreach (ref var peer in _peers.AsSpan())
        {
            // The question or the answer may have been lost, so the peer is asked again if it returns.
            if (peer.Standing == Standing.Asked && !_host.Reaches(peer.Node)) peer.Standing = Standing.Unasked;
            if (peer.Standing is Standing.Asked or Standing.Answered) wanted--;
        }

        foreach (ref var peer in _peers.AsSpan())
        {
            if (wanted <= 0 || peer.Standing != Standing.Unasked || !_host.Reaches(peer.Node)) continue;
            wanted--;
            peer.Standing = Standing.Asked;
            HasAsked = true;
            _ask(peer.Node);
        }

        if (_resendAt != TimeSpan.MaxValue || _terms.ResendAfter is not { } pause) return;
        var backOff = _terms.BacksOff ? age / 2 : TimeSpan.Zero;
        _resendAt = _host.Now + pause + (backOff < BackOffMax ? backOff : BackOffMax);
    }

    private int? Close(NodeName from, Standing standing, DotSet clock)
    {
        var index = IndexOf(from);
        if (index < 0 || _peers[index].Standing is Standing.Answered or Standing.Out) return null;

        _closedCount++;
        _peers[index].Standing = standing;
        _peers[index].Clock = clock;
        Clock = Clock.Union(clock);
        return index;
    }

    private void Fetch(in Peer peer)
    {
        if (!Counts(peer) && _host.Reaches(peer.Node)) _terms.FetchesInto?.Pull(peer.Node);
    }

    private bool Counts(in Peer peer) => peer.Standing == Standing.Answered && _terms.FetchesInto?.HasAll(peer.Clock!) != false;

    private bool IsOpen(in Peer peer) =>
        peer.Standing is Standing.Unasked or Standing.Asked && (_terms.WaitsForUnreachable || _host.Reaches(peer.Node));

    private int IndexOf(NodeName node)
    {
        // Rounds with all members are sorted by name, apart from a few nodes at the end.
        if (_peers.Length > FewPeersMax && _peers.AsSpan().BinarySearch(new ByName(node)) is >= 0 and var found) return found;
        for (var index = 0; index < _peers.Length; index++)
        {
            if (_peers[index].Node == node) return index;
        }

        return -1;
    }

    private readonly struct ByName(NodeName node) : IComparable<Peer>
    {
        public int CompareTo(Peer other) => node.CompareTo(other.Node);
    }

    private struct Peer
    {
        public NodeName Node;
        public Standing Standing;
        public DotSet? Clock;

        /// <summary>How many peers answered before this one.</summary>
        public int Place;
    }
}
