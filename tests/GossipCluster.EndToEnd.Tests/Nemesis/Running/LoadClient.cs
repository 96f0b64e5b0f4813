using System.Globalization;
using GossipCluster.Client;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>
/// One client of the mixed load. It sends strict and plain requests for all data types to all nodes, and repeats a failed request on
/// another node.
/// </summary>
/// <remarks>
/// Clients with even numbers send the token of the last answer for a key with their next request for it. Most removes carry the token of a
/// read that has just returned the element. A write is sent up to four times with the same idempotency key, sometimes also after it has
/// succeeded. In the history it is one operation, because it must take effect once.
/// </remarks>
internal sealed class LoadClient(int process, int seed, LoadKeys keys, HistoryRecorder history, LoadGate gate, Func<IReadOnlyList<ClusterNode>> nodes) : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ShunFor = TimeSpan.FromSeconds(5);

    // How often a write is sent before the client gives up.
    private const int SendsMax = 3;

    private readonly Random _random = new(unchecked((seed * 397) ^ process));
    private readonly Dictionary<Uri, GossipClusterClient> _clients = [];
    private readonly Dictionary<string, TimeSpan> _shunned = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (int Operation, string Token)> _tokens = new(StringComparer.Ordinal);
    private readonly List<(string Key, string Element)> _removed = [];
    private int _elements;

    private bool PassesTokens => process % 2 == 0;

    /// <summary>Sends one request after another, about ten a second at most, until <paramref name="until"/> returns true.</summary>
    public async Task RunAsync(Func<bool> until, CancellationToken cancel)
    {
        while (!until())
        {
            using (await gate.EnterAsync(cancel)) await StepAsync(cancel);
            await Task.Delay(_random.Next(20, 140), cancel);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var client in _clients.Values) client.Dispose();
    }

    private Task StepAsync(CancellationToken cancel) => _random.Next(100) switch
    {
        < 20 => AddAsync(cancel),
        < 30 => RemoveAsync(Act.ReadSet, keys.SetToRead(_random), Act.Remove, cancel),
        < 42 => ReadAsync(Act.ReadSet, keys.SetToRead(_random), cancel),
        < 54 => IncrementAsync(cancel),
        < 62 => ReadAsync(Act.ReadCounter, LoadKeys.Counter(_random), cancel),
        < 67 => WriteAsync(Act.Assign, LoadKeys.Register(process), Unique("r"), cancel),
        < 72 => ReadAsync(Act.ReadRegister, LoadKeys.Register(_random.Next(2) == 0 ? process : _random.Next(MixedLoad.ClientCount)), cancel),
        < 77 => WriteAsync(Act.Enable, keys.FlagToWrite(_random), Projection.Enabled, cancel),
        < 82 => RemoveAsync(Act.ReadFlag, keys.FlagToRead(_random), Act.Disable, cancel),
        < 85 => ReadAsync(Act.ReadFlag, keys.FlagToRead(_random), cancel),
        < 89 => WriteAsync(Act.AddDistinct, LoadKeys.Distinct(_random), Unique("d"), cancel),
        < 91 => ReadAsync(Act.ReadDistinct, LoadKeys.Distinct(_random), cancel),
        < 96 => TwiceAsync(Strictly(new Request(process, string.Empty, keys.MapToWrite(_random), Act.UpdateMap) { Element = Unique("m"), By = _random.Next(1, 6) }), cancel),
        < 98 => RemoveAsync(Act.ReadMap, keys.MapToRead(_random), Act.RemoveFromMap, cancel),
        _ => ReadAsync(Act.ReadMap, keys.MapToRead(_random), cancel),
    };

    private string Unique(string letter) => string.Create(CultureInfo.InvariantCulture, $"{letter}{process}-{_elements++}");

    private Task ReadAsync(Act act, string key, CancellationToken cancel) => TwiceAsync(Strictly(new Request(process, string.Empty, key, act)), cancel);

    private Task WriteAsync(Act act, string key, string element, CancellationToken cancel) => TwiceAsync(Strictly(new Request(process, string.Empty, key, act) { Element = element }), cancel);

    private Task AddAsync(CancellationToken cancel)
    {
        var (key, element) = _removed.Count > 0 && _random.Next(8) == 0
            ? _removed[_random.Next(_removed.Count)]
            : (keys.SetToWrite(_random), Unique("e"));
        var request = Strictly(new Request(process, string.Empty, key, Act.Add) { Element = element });
        return TwiceAsync(request, cancel);
    }

    private Task IncrementAsync(CancellationToken cancel)
    {
        var key = LoadKeys.Counter(_random);
        var request = Strictly(new Request(process, string.Empty, key, Act.Increment) { By = LoadKeys.By(key, _random) });
        return TwiceAsync(request, cancel);
    }

    /// <summary>
    /// Removes an element that a read has just returned. One in ten removes from a set carries no token. Removes from flags and maps always
    /// carry one, because only the token limits them to what the client has read.
    /// </summary>
    private async Task RemoveAsync(Act read, string key, Act remove, CancellationToken cancel)
    {
        var shown = await TwiceAsync(new Request(process, string.Empty, key, read), cancel);
        if (shown is not ({ Token: { } token, Elements: { Count: > 0 } elements }, var number)) return;
        var element = elements.ElementAt(_random.Next(elements.Count));
        var request = Strictly(new Request(process, string.Empty, key, remove) { Element = element });
        var done = await TwiceAsync(request, cancel, remove == Act.Remove && _random.Next(10) == 0 ? null : (number, token), mayTakeToken: false);
        if (done is null || remove != Act.Remove) return;
        if (_removed.Count == 16) _removed.RemoveAt(0);
        _removed.Add((key, element));
    }

    private Request Strictly(Request request) => request with { IsStrict = _random.Next(4) == 0 };

    /// <summary>Sends a request to one node and, if that fails, to another.</summary>
    private async Task<(Answer Answer, int Number)?> TwiceAsync(Request request, CancellationToken cancel, (int Operation, string Token)? token = null, bool mayTakeToken = true)
    {
        if (mayTakeToken && PassesTokens && _tokens.TryGetValue(request.Key, out var last)) token = last;
        if (!request.Act.ToString().StartsWith("Read", StringComparison.Ordinal)) return await WriteAsync(request, token, cancel);
        string? failed = null;
        for (var attempt = 0; attempt < 2; attempt++)
        {
            if (Pick(failed) is not { } node) return null;
            var sent = request with { Node = node.Name, Basis = token?.Operation };
            var number = history.Invoked(sent);
            var (phase, answer) = await SendAsync(node, sent, token?.Token, null, cancel);
            history.Ended(number, phase, answer);
            if (phase == Phase.Ok) return Keep(request, answer, number);
            if (answer.Status is >= 400 and < 500) return null;
            _shunned[failed = node.Name] = history.Now + ShunFor;
        }

        return null;
    }

    private async Task<(Answer Answer, int Number)?> WriteAsync(Request request, (int Operation, string Token)? token, CancellationToken cancel)
    {
        if (Pick(null) is not { } node) return null;
        var sent = request with { Node = node.Name, Basis = token?.Operation };
        var (number, id, mayBeDone) = (history.Invoked(sent), Guid.CreateVersion7(), false);
        for (var attempt = 1; ; attempt++)
        {
            var (phase, answer) = await SendAsync(node, sent, token?.Token, id, cancel);
            mayBeDone |= phase == Phase.Unknown;
            if (phase != Phase.Ok) _shunned[node.Name] = history.Now + ShunFor;
            if (phase == Phase.Ok || attempt == SendsMax || answer.Status is >= 400 and < 500 || Pick(node.Name) is not { } next)
            {
                history.Ended(number, phase == Phase.Ok ? phase : mayBeDone ? Phase.Unknown : phase, answer);
                if (phase != Phase.Ok) return null;

                // As a proxy might do that has lost the answer. A remove without a token would then remove what was added since.
                if ((token is not null || request.Act != Act.Remove) && _random.Next(4) == 0 && Pick(node.Name) is { } other) await SendAsync(other, sent, token?.Token, id, cancel);
                return Keep(request, answer, number);
            }

            node = next;
        }
    }

    private (Answer Answer, int Number) Keep(Request request, Answer answer, int number)
    {
        if (answer.Token is { } context) _tokens[request.Key] = (number, context);
        return (answer, number);
    }

    /// <summary>Chooses a node, preferably not one that has just failed.</summary>
    private ClusterNode? Pick(string? except)
    {
        var all = nodes().Where(node => node.Name != except).ToArray();
        var good = all.Where(node => !_shunned.TryGetValue(node.Name, out var until) || until < history.Now).ToArray();
        if (good.Length > 0) all = good;
        return all.Length == 0 ? null : all[_random.Next(all.Length)];
    }

    private async Task<(Phase Phase, Answer Answer)> SendAsync(ClusterNode node, Request request, string? token, Guid? id, CancellationToken cancel)
    {
        try
        {
            return (Phase.Ok, await Requests.SendAsync(ClientOf(node), request, token, cancel, id));
        }
        catch (GossipClusterException failure)
        {
            // A 503 also means that the request had no effect if its title says so (docs/develop/http.md). The checkers rely on this.
            return (failure.MayHaveBeenApplied ? Phase.Unknown : Phase.Failed, new Answer
            {
                Status = (int?)failure.Status ?? 0,
                Why = (failure.Title is { } title ? $"{title}, {failure.Message}" : failure.Message).ReplaceLineEndings(" "),
            });
        }
    }

    private GossipClusterClient ClientOf(ClusterNode node)
    {
        if (!_clients.TryGetValue(node.Url, out var client)) _clients[node.Url] = client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [node.Url], RequestTimeout = RequestTimeout });
        return client;
    }
}
