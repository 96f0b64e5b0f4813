using System.Diagnostics;
using System.Net;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Compare;

/// <content>The workloads that use the .NET client of the candidate's version.</content>
internal sealed partial class Candidate
{
    private const int KeysPerConnection = 20;
    private const int ElementEdits = 100;

    private readonly Dictionary<string, Func<string, CancellationToken, Task>> _calls = new(StringComparer.Ordinal);

    /// <summary>Reports the bytes for a change of one of 1,000 elements. Needs <c>ss</c> of iproute2.</summary>
    public async Task<string> ChangeElementsAsync(CancellationToken cancel)
    {
        await using var relay = ByteRelay.To(_cluster[0].Url.Host, _cluster[0].Url.Port);
        var edit = ClientEdits.Load(_folder, nameof(ClientEdits.OfElement), [new Uri($"http://127.0.0.1:{relay.Port}")], _cluster[0].Token);
        for (var round = 0; round < 10; round++) await edit("long", cancel);

        var (requested, sent) = (relay.RequestByteCount, (await ReadSocketsAsync(cancel)).Sum());
        var watch = Stopwatch.StartNew();
        for (var round = 0; round < ElementEdits; round++) await edit("long", cancel);
        watch.Stop();
        var afterEdits = (await ReadSocketsAsync(cancel)).Sum();

        await Task.Delay(watch.Elapsed, cancel);
        var idle = (await ReadSocketsAsync(cancel)).Sum() - afterEdits;
        return Invariant($"{Name}: an edit of one of 1,000 elements takes {watch.Elapsed.TotalMilliseconds / ElementEdits:0.0} ms. ")
            + Invariant($"The client sends {(relay.RequestByteCount - requested) / ElementEdits:N0} bytes, with its read and headers. ")
            + Invariant($"All nodes together send each other {(afterEdits - sent) / ElementEdits:N0} bytes, ")
            + Invariant($"and {idle / ElementEdits:N0} in the same time without edits.")
            + await WriteElementsAsync(cancel);
    }

    /// <summary>The same change over HTTP, without a read. Returns nothing for a version that refuses it.</summary>
    private async Task<string> WriteElementsAsync(CancellationToken cancel)
    {
        var address = new Uri("/types/documents/buckets/edits/datatypes/long", UriKind.Relative);
        var before = (await ReadSocketsAsync(cancel)).Sum();
        for (var id = 1; id <= ElementEdits; id++)
        {
            var edit = Invariant($$$"""{"set":{"/lines/~={\"id\":{{{id}}}}/quantity":7}}""");
            using var body = new StringContent(edit, encoding: null, "application/json");
            using var response = await _clients[id % _clients.Length].PostAsync(address, body, cancel);
            if (response.StatusCode == HttpStatusCode.BadRequest) return string.Empty;
            if (!response.IsSuccessStatusCode) throw new InvalidOperationException(await response.Content.ReadAsStringAsync(cancel));
        }

        var sent = (await ReadSocketsAsync(cancel)).Sum() - before;
        return Invariant($" For a write without a read or a guard, they send {sent / ElementEdits:N0} bytes.");
    }

    /// <summary>Each connection has its own keys, so no edit has a conflict.</summary>
    private Task CallAsync(string method, int connection, CancellationToken cancel) =>
        CallOf(method)(Invariant($"{method}-{connection}-{Random.Shared.Next(KeysPerConnection)}"), cancel);

    private Func<string, CancellationToken, Task> CallOf(string method)
    {
        lock (_calls)
        {
            if (_calls.TryGetValue(method, out var loaded)) return loaded;

            _calls[method] = ClientEdits.Load(_folder, method, [.. _cluster.Select(node => node.Url)], _cluster[0].Token);
            return _calls[method];
        }
    }

    /// <summary>Much of an edit's work is done in the client.</summary>
    private double CpuSecondsOf(Workload workload) =>
        CpuSeconds() + (workload.ClientCall is null ? 0 : Environment.CpuUsage.TotalTime.TotalSeconds);
}
