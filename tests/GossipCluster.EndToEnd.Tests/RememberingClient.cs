using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>
/// A client with its own counter and its own set. It adds unique elements, and remembers which writes were acknowledged and which were
/// only attempted. If a node fails, it continues with the next one.
/// </summary>
internal sealed class RememberingClient(string bucket, int number, IReadOnlyList<ClusterNode> nodes, bool reads = false) : IDisposable
{
    /// <summary>
    /// How long a coordinator waits for primaries that do not answer. In a longer request, a fallback may have written the
    /// copy or answered the read.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly GossipClusterClient[] _clients = [.. nodes.Select(node => new GossipClusterClient(new GossipClusterClientOptions { Nodes = [node.Url] }))];
    private readonly string _key = "client-" + number.ToString(CultureInfo.InvariantCulture);
    private readonly List<string> _acknowledgedElements = [];
    private readonly List<string> _promptElements = [];
    private string? _session;
    private int _acknowledgedIncrements;
    private int _attemptedIncrements;

    public int Acknowledged => _acknowledgedIncrements + _acknowledgedElements.Count;

    /// <summary>Failed requests and the nodes that they were sent to.</summary>
    public ConcurrentQueue<(string Node, TimeSpan At, GossipClusterException Failure)> Failures { get; } = new();

    public int Attempts { get; private set; }

    /// <summary>The number of reads with the token of the last answer that lacked an acknowledged write.</summary>
    public int StaleReads { get; private set; }

    /// <summary>The number of reads without a token that lacked an acknowledged write, if neither request took longer than <see cref="Patience"/>.</summary>
    public int StalePlainReads { get; private set; }

    /// <summary>The number of requests that took longer than a second.</summary>
    public int SlowCount { get; private set; }

    /// <summary>Sends one write after another until <paramref name="until"/> returns true.</summary>
    public async Task WriteAsync(Stopwatch clock, Func<bool> until, CancellationToken cancel)
    {
        for (var write = 0; !until(); write++)
        {
            // Clients start with different nodes, and change the node after each failure.
            var node = (number + Failures.Count) % nodes.Count;
            var started = clock.Elapsed;
            try
            {
                if (reads && write % 3 == 2)
                {
                    // Every second read uses the token of the last answer.
                    var isPlain = write % 2 == 0;
                    var read = await _clients[node].Sets.ReadAsync(bucket, _key, new ReadOptions { AtLeast = isPlain ? null : _session }, cancel);
                    if (!isPlain && Lacks(read.Value, _acknowledgedElements)) StaleReads++;
                    if (isPlain && clock.Elapsed - started < Patience && Lacks(read.Value, _promptElements)) StalePlainReads++;
                    if (!isPlain) _session = read.Context ?? _session;
                }
                else if (write % 2 == 0)
                {
                    _attemptedIncrements++;
                    await _clients[node].Counters.IncrementAsync(bucket, _key, cancel: cancel);
                    _acknowledgedIncrements++;
                }
                else
                {
                    var element = string.Create(CultureInfo.InvariantCulture, $"{_key}-{write}");
                    _session = (await _clients[node].Sets.AddAsync(bucket, _key, element, new WriteOptions { Context = _session }, cancel)).Context ?? _session;
                    _acknowledgedElements.Add(element);
                    if (clock.Elapsed - started < Patience) _promptElements.Add(element);
                }
            }
            catch (GossipClusterException failed)
            {
                Failures.Enqueue((nodes[node].Name, started, failed));
            }

            Attempts++;
            if (clock.Elapsed - started > TimeSpan.FromSeconds(1)) SlowCount++;
        }
    }

    /// <summary>
    /// Reads everything back through a node. Null if every acknowledged write is present and no increment counts twice, otherwise what is
    /// wrong.
    /// </summary>
    public async Task<string?> ComplaintAsync(GossipClusterClient through, CancellationToken cancel)
    {
        var counter = (await through.Counters.ReadAsync(bucket, _key, cancel: cancel)).Value;
        if (counter < _acknowledgedIncrements || counter > _attemptedIncrements)
        {
            return $"counter {_key} is {counter}; {_acknowledgedIncrements} increments were acknowledged and {_attemptedIncrements} attempted";
        }

        var elements = (await through.Sets.ReadAsync(bucket, _key, cancel: cancel)).Value!;
        var lost = _acknowledgedElements.Except(elements, StringComparer.Ordinal).ToArray();
        return lost.Length == 0 ? null : $"set {_key} lost {lost.Length} of {_acknowledgedElements.Count} acknowledged elements, the first is {lost[0]}";
    }

    private static bool Lacks(IEnumerable<string>? read, List<string> written) => written.Except(read ?? [], StringComparer.Ordinal).Any();

    public void Dispose()
    {
        foreach (var client in _clients) client.Dispose();
    }
}
