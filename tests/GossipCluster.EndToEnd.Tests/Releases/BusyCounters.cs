using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Clients that increment one number of each kind through all nodes, and know what its total must be.</summary>
/// <remarks>An increment without a clear answer may count once or not at all. With an idempotency key, it is repeated instead.</remarks>
internal sealed class BusyCounters : IDisposable
{
    // Binary and decimal floating point both add this amount without rounding.
    private const decimal Fraction = 0.25m;

    // Three clients then write at most 60 times a second, for which every release remembers all idempotency keys.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(10) };
    private readonly IReadOnlyList<ClusterNode> _nodes;
    private readonly CancellationToken _cancel;
    private readonly List<Counter> _counters;

    /// <param name="nodes">The nodes. They must ask for no token.</param>
    /// <param name="hasRedis">Whether they serve Redis clients.</param>
    /// <param name="cancel">Stops the clients.</param>
    public BusyCounters(IReadOnlyList<ClusterNode> nodes, bool hasRedis, CancellationToken cancel)
    {
        _nodes = nodes;
        _cancel = cancel;
        _counters =
        [
            OverHttp("counters", "plain", """{"increment":1}""", hasKeys: false, value => value),
            OverHttp("counters", "keyed", """{"increment":1}""", hasKeys: true, value => value),
            OverHttp("maps", "plain", """{"update":{"n_counter":1}}""", hasKeys: false, value => value["n_counter"]!),
            OverHttp("maps", "keyed", """{"update":{"n_counter":1}}""", hasKeys: true, value => value["n_counter"]!),
        ];
        if (!hasRedis) return;

        _counters.Add(OverRedis("INCR busy:number", "GET busy:number", amount: 1));
        _counters.Add(OverRedis("HINCRBY busy:hash n 1", "HGET busy:hash n", amount: 1));
        _counters.Add(OverRedis(FormattableString.Invariant($"INCRBYFLOAT busy:float {Fraction}"), "GET busy:float", Fraction));
        _counters.Add(OverRedis(FormattableString.Invariant($"ZINCRBY busy:zset {Fraction} a"), "ZSCORE busy:zset a", Fraction));
    }

    private enum Outcome
    {
        Acknowledged,
        NotApplied,
        Unknown,
    }

    /// <summary>Increments until <paramref name="until"/> has ended. Each number has as many clients as there are nodes.</summary>
    public Task RunAsync(Task until) => Task.WhenAll(
        from counter in _counters
        from client in Enumerable.Range(0, _nodes.Count)
        select RunClientAsync(counter, client, until));

    /// <summary>Waits until each number has this many more acknowledged increments.</summary>
    public Task WaitForMoreAsync(int increments, TimeSpan within)
    {
        var enough = _counters.ToDictionary(counter => counter, counter => counter.Acknowledged + increments);
        return Eventually.TrueAsync(
            _ => Task.FromResult(_counters.Find(counter => counter.Acknowledged < enough[counter])?.ToString()), within, _cancel);
    }

    /// <summary>When all replicas are equal: asserts the total of each number on each node. Returns a summary.</summary>
    public async Task<string> CheckAsync()
    {
        foreach (var counter in _counters)
        {
            foreach (var node in _nodes)
            {
                var total = await counter.ReadAsync(node);
                var least = counter.Amount * counter.Acknowledged;
                var most = counter.Amount * (counter.Acknowledged + counter.Unknown);
                Assert.True(least <= total && total <= most, $"{node.Name} has {total} instead of {least} to {most}. {counter}");
            }
        }

        return string.Join('\n', _counters);
    }

    public void Dispose() => _http.Dispose();

    private async Task RunClientAsync(Counter counter, int client, Task until)
    {
        for (var turn = client; !until.IsCompleted; turn++)
        {
            var outcome = await counter.IncrementAsync(turn);
            counter.Add(outcome);
            await Task.Delay(Pause, _cancel);
        }
    }

    private ClusterNode NodeOf(int turn) => _nodes[turn % _nodes.Count];

    private Counter OverHttp(string type, string key, string json, bool hasKeys, Func<JsonNode, JsonNode> numberIn)
    {
        var path = $"/types/{type}/buckets/busy/datatypes/{key}";
        return new Counter($"{type}/{key}", amount: 1, IncrementAsync, ReadAsync);

        Task<Outcome> IncrementAsync(int turn) => hasKeys ? PostRepeatedlyAsync(turn, path, json) : PostAsync(turn, path, json, id: null);

        async Task<decimal> ReadAsync(ClusterNode node)
        {
            var reply = await node.GetAsync(path);
            Assert.True(reply.Status == 200, $"{node.Name}: GET {path}: {reply}");
            return (decimal)numberIn(JsonNode.Parse(reply.Body)!["value"]!);
        }
    }

    /// <summary>Tries the nodes until one acknowledges the write. Then the next one gets it too, as after a lost answer.</summary>
    private async Task<Outcome> PostRepeatedlyAsync(int turn, string path, string json)
    {
        var id = Guid.CreateVersion7();
        await Eventually.EqualAsync(Outcome.Acknowledged, _ => PostToNextAsync(), Patience, _cancel);
        await PostToNextAsync();
        return Outcome.Acknowledged;

        Task<Outcome> PostToNextAsync()
        {
            turn++;
            return PostAsync(turn, path, json, id);
        }
    }

    private async Task<Outcome> PostAsync(int turn, string path, string json, Guid? id)
    {
        var node = NodeOf(turn);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(node.Url, path));
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        request.Headers.Add("Accept", "application/json, application/problem+json");
        if (id is not null) request.Headers.Add("Idempotency-Key", id.ToString());
        try
        {
            using var answer = await _http.SendAsync(request, _cancel);
            if (answer.IsSuccessStatusCode) return Outcome.Acknowledged;

            var body = await answer.Content.ReadAsStringAsync(_cancel);
            Assert.True(answer.StatusCode == HttpStatusCode.ServiceUnavailable, $"{node.Name}: POST {path}: {answer.StatusCode} {body}");
            return body.Contains("\"title\":\"unavailable\"", StringComparison.Ordinal) ? Outcome.NotApplied : Outcome.Unknown;
        }
        catch (HttpRequestException failed)
        {
            return failed.HttpRequestError == HttpRequestError.ConnectionError ? Outcome.NotApplied : Outcome.Unknown;
        }
        catch (TaskCanceledException) when (!_cancel.IsCancellationRequested)
        {
            return Outcome.Unknown;
        }
    }

    private Counter OverRedis(string increment, string read, decimal amount)
    {
        return new Counter(increment, amount, IncrementAsync, ReadAsync);

        async Task<Outcome> IncrementAsync(int turn)
        {
            var node = NodeOf(turn);
            var reply = await RedisClients.SendAsync(node, increment);
            return reply?.Split(' ')[0] switch
            {
                null or "-TRYAGAIN" or "-LOADING" => Outcome.NotApplied,
                "-UNCERTAIN" or RedisClient.Closed => Outcome.Unknown,
                ['-', ..] => throw new InvalidOperationException($"{node.Name}: {increment}: {reply}"),
                _ => Outcome.Acknowledged,
            };
        }

        async Task<decimal> ReadAsync(ClusterNode node)
        {
            decimal total = 0;
            await Eventually.TrueAsync(
                async _ =>
                {
                    var reply = await node.RedisAsync(read);
                    return decimal.TryParse(reply, CultureInfo.InvariantCulture, out total) ? null : $"{node.Name}: {read}: {reply}";
                },
                Patience,
                _cancel);
            return total;
        }
    }

    /// <summary>One number, and the outcomes of its increments.</summary>
    private sealed class Counter(string name, decimal amount, Func<int, Task<Outcome>> increment, Func<ClusterNode, Task<decimal>> read)
    {
        private int _acknowledged;
        private int _unknown;

        public decimal Amount => amount;

        public int Acknowledged => Volatile.Read(ref _acknowledged);

        public int Unknown => Volatile.Read(ref _unknown);

        /// <summary>Increments once. The turn selects the node.</summary>
        public Task<Outcome> IncrementAsync(int turn) => increment(turn);

        public Task<decimal> ReadAsync(ClusterNode node) => read(node);

        public void Add(Outcome outcome)
        {
            if (outcome == Outcome.Acknowledged) Interlocked.Increment(ref _acknowledged);
            if (outcome == Outcome.Unknown) Interlocked.Increment(ref _unknown);
        }

        public override string ToString() => $"{name}: {Acknowledged} increments were acknowledged, and {Unknown} had no clear answer.";
    }
}
