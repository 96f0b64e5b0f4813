using System.Net;
using System.Net.Sockets;

namespace GossipCluster.Client;

/// <summary>Chooses the node for each request and tracks which nodes are ready.</summary>
/// <remarks>
/// <code>
///                 ── a request fails ─────────────────────────────>
///   in rotation   ── a request is slow, and a ping has no answer ─>   left out, probed every second
///                 &lt;─ a probe finds the node ready ────────────────
/// </code>
/// Requests go round-robin over the nodes in rotation, or over all nodes if none is in rotation. A node that hangs answers no ping, so the requests that wait for it are
/// cancelled as soon as a ping times out. A node that is only slow answers the ping, and its requests keep their full time limit.
/// </remarks>
internal sealed class NodeRotation(IReadOnlyList<string> addresses, Func<string, CancellationToken, Task<HttpStatusCode>> get, TimeProvider clock) : IDisposable
{
    /// <summary>How long a request may take before its node is pinged, and the pause before the next ping. A node that hangs delays a request by this plus <see cref="ProbeTimeout"/>.</summary>
    public static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>The time limit for a ping or a probe: longer than a garbage collection or the resending of a lost packet.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(1500);

    /// <summary>The pause between probes of a node that is out of rotation.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    /// <summary>For how long a node gets only its usual share of requests, after it was slow or has failed.</summary>
    public static readonly TimeSpan UnpreferredFor = TimeSpan.FromSeconds(10);

    private readonly Node[] _nodes = [.. addresses.Select(address => new Node { Address = address, Hanging = new CancellationTokenSource() })];
    private readonly CancellationTokenSource _disposed = new();
    private readonly Lock _lock = new();
    private int _turn = -1;

    /// <summary>The number of nodes, in rotation or not.</summary>
    public int Count => _nodes.Length;

    /// <summary>Chooses the node for a request.</summary>
    /// <param name="tried">The nodes on which this request has failed; fewer than all nodes.</param>
    /// <param name="preferred">The <see cref="Node.Tag"/> of the best node for the first attempt; 0 for none.</param>
    public Node Next(IReadOnlyCollection<Node> tried, uint preferred = 0)
    {
        if (tried.Count == 0 && FindPreferred(preferred) is { } best) return best;
        if (tried.Count == 0 && Array.TrueForAll(_nodes, node => node.IsInRotation)) return InTurn(_nodes);

        return NextUntried(tried);
    }

    /// <summary>A node that is slow, full or limits its clients must not get more than its share of requests.</summary>
    public void StopPreferring(Node node) => node.TroubleAt = clock.GetTimestamp();

    /// <summary>Takes a node out of rotation until a probe finds it ready.</summary>
    public void Failed(Node node)
    {
        lock (_lock) node.IsInRotation = false;
        Slow(node);
    }

    /// <summary>Pings a node that keeps a request waiting, and takes it out of rotation if it does not answer.</summary>
    public void Slow(Node node)
    {
        // A single node gets all requests, whatever a probe would find.
        if (Count == 1) return;

        StopPreferring(node);
        lock (_lock)
        {
            if (node.IsProbed) return;
            node.IsProbed = true;
        }

        // Task.Run leaves the synchronization context of the caller.
        _ = Task.Run(() => ProbeAsync(node));
    }

    /// <inheritdoc/>
    public void Dispose() => _disposed.Cancel();

    private Node NextUntried(IReadOnlyCollection<Node> tried)
    {
        var untried = Array.FindAll(_nodes, node => !tried.Contains(node));
        var serving = Array.FindAll(untried, node => node.IsInRotation);
        return InTurn(serving.Length > 0 ? serving : untried);
    }

    private Node InTurn(Node[] choice) => choice[(uint)Interlocked.Increment(ref _turn) % choice.Length];

    private Node? FindPreferred(uint tag)
    {
        foreach (var node in tag == 0 ? [] : _nodes)
        {
            var isCalm = node.TroubleAt == 0 || clock.GetElapsedTime(node.TroubleAt) >= UnpreferredFor;
            if (node.Tag == tag && node.IsInRotation && isCalm) return node;
        }

        return null;
    }

    private async Task ProbeAsync(Node node)
    {
        while (!await ServesAsync(node))
        {
            await Task.Delay(ProbeInterval, clock, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_disposed.IsCancellationRequested) return;
        }
    }

    private async Task<bool> ServesAsync(Node node)
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _disposed.Token);
        var isPing = node.IsInRotation;
        try
        {
            // A load balancer may have neither resource, yet it forwards requests. So any status below 500 counts as ready.
            var status = await get(node.Address + (isPing ? "/ping" : "/health/ready"), either.Token);
            lock (_lock)
            {
                // A request may have failed during the ping. Then only /health/ready can bring the node back.
                var serves = (int)status < 500 && (node.IsInRotation || !isPing);
                (node.IsInRotation, node.IsProbed) = (serves, !serves);
                return serves;
            }
        }
        catch (HttpRequestException refused) when (refused.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
        {
            // A node that is stopping accepts no new connections but still answers open requests, so these are not cancelled.
            return node.IsInRotation = false;
        }
        catch (Exception silent) when (silent is HttpRequestException or OperationCanceledException)
        {
            node.IsInRotation = false;
            if (Array.Exists(_nodes, other => other.IsInRotation)) EndRequests(node);
            return false;
        }
    }

    /// <summary>Cancels the requests that wait for this node now. Later requests are not affected.</summary>
    private static void EndRequests(Node node)
    {
        var hanging = node.Hanging;
        node.Hanging = new CancellationTokenSource();
        hanging.Cancel();
    }

    /// <summary>The state of one node in this client.</summary>
    internal sealed class Node
    {
        /// <summary>The base address, without a slash at the end.</summary>
        public required string Address { get; init; }

        /// <summary>Cancelled when the node turns out to hang. All requests to the node use this token.</summary>
        public required CancellationTokenSource Hanging { get; set; }

        /// <summary>Whether the node gets requests.</summary>
        public bool IsInRotation { get; set; } = true;

        /// <summary>Whether a ping or probe of this node is running.</summary>
        public bool IsProbed { get; set; }

        /// <summary>The name of the node in <see cref="RouteHints"/>, from its last answer; 0 if that is not known.</summary>
        public uint Tag { get; set; }

        /// <summary>The timestamp at which it was last slow or has failed; 0 for never.</summary>
        public long TroubleAt { get; set; }

        /// <summary>How many attempts in a row have run out of time.</summary>
        public int Timeouts { get; set; }

        /// <summary>True if the node may need more time for a connection. One timeout can be a dead node behind a load balancer.</summary>
        public bool SeemsSlow => Timeouts >= 2;
    }
}
