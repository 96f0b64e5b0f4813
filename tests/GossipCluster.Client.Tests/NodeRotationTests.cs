using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Client.Tests;

public sealed class NodeRotationTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly Channel<Probe> _probes = Channel.CreateUnbounded<Probe>();
    private readonly NodeRotation _rotation;

    public NodeRotationTests() => _rotation = new NodeRotation(["a", "b", "c"], AskAsync, _clock);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void Requests_rotate_over_the_nodes() => Assert.Equal("abcabc", Turns(6));

    [Fact]
    public void A_node_that_had_trouble_is_not_preferred_for_some_time()
    {
        var node = _rotation.Next([]);
        node.Tag = 7;
        Assert.Same(node, _rotation.Next([], preferred: 7));

        _rotation.StopPreferring(node);
        Assert.NotSame(node, _rotation.Next([], preferred: 7));

        _clock.Advance(NodeRotation.UnpreferredFor);
        Assert.Same(node, _rotation.Next([], preferred: 7));
    }

    [Fact]
    public void A_failed_request_goes_to_a_node_that_it_has_not_tried()
    {
        var (first, second) = (_rotation.Next([]), _rotation.Next([]));

        Assert.NotSame(first, _rotation.Next([first]));
        Assert.Equal("c", _rotation.Next([first, second]).Address);
    }

    [Fact]
    public async Task The_other_nodes_share_the_requests_of_a_failed_node_until_a_probe_finds_it_ready()
    {
        _rotation.Failed(_rotation.Next([]));

        var refused = await ProbeAsync();
        Assert.Equal("a/health/ready", refused.Url);
        refused.Answer.SetException(new HttpRequestException("refused", new SocketException((int)SocketError.ConnectionRefused)));
        Assert.Equal("bcbcbc", Sorted(Turns(6)));

        (await ProbeAsync()).Answer.SetResult(HttpStatusCode.ServiceUnavailable);
        var ready = await ProbeAsync();
        Assert.Equal("bcbcbc", Sorted(Turns(6)));

        ready.Answer.SetResult(HttpStatusCode.OK);
        await UntilAsync(() => Turns(3).Contains('a', StringComparison.Ordinal));
    }

    [Fact]
    public void Requests_rotate_over_all_nodes_if_no_node_is_in_rotation()
    {
        foreach (var node in Nodes()) _rotation.Failed(node);

        Assert.Equal("abc", string.Concat(Turns(3).Order()));
    }

    [Fact]
    public async Task A_slow_node_that_answers_a_ping_keeps_its_requests()
    {
        var node = _rotation.Next([]);
        var pending = node.Hanging.Token;

        _rotation.Slow(node);
        var ping = await ProbeAsync();
        ping.Answer.SetResult(HttpStatusCode.OK);
        await UntilAsync(() => !node.IsProbed);

        Assert.Equal("a/ping", ping.Url);
        Assert.True(node.IsInRotation);
        Assert.False(pending.IsCancellationRequested);
    }

    [Fact]
    public async Task A_node_that_fails_a_request_during_a_ping_is_out_of_rotation_until_it_is_ready()
    {
        var node = _rotation.Next([]);
        _rotation.Slow(node);
        var ping = await ProbeAsync();

        _rotation.Failed(node);
        ping.Answer.SetResult(HttpStatusCode.OK);
        var ready = await ProbeAsync();

        Assert.Equal("a/health/ready", ready.Url);
        Assert.False(node.IsInRotation);
        ready.Answer.SetResult(HttpStatusCode.OK);
        await UntilAsync(() => node.IsInRotation);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_a_ping_loses_its_requests_and_gets_no_new_ones()
    {
        var node = _rotation.Next([]);
        var pending = node.Hanging.Token;

        _rotation.Slow(node);
        await ProbeAsync();
        _clock.Advance(NodeRotation.ProbeTimeout);
        await UntilAsync(() => pending.IsCancellationRequested);

        Assert.False(node.IsInRotation);
        Assert.False(node.Hanging.IsCancellationRequested);
    }

    [Fact]
    public async Task A_node_that_refuses_new_connections_can_still_answer_its_pending_requests()
    {
        var node = _rotation.Next([]);
        var pending = node.Hanging.Token;

        _rotation.Slow(node);
        (await ProbeAsync()).Answer.SetException(new HttpRequestException("refused", new SocketException((int)SocketError.ConnectionRefused)));
        await UntilAsync(() => !node.IsInRotation);

        Assert.False(pending.IsCancellationRequested);
    }

    [Fact]
    public async Task Requests_keep_their_full_timeout_if_no_other_node_is_in_rotation()
    {
        var nodes = Nodes();
        foreach (var other in nodes[1..]) _rotation.Failed(other);
        await ProbeAsync();
        await ProbeAsync();
        var pending = nodes[0].Hanging.Token;

        _rotation.Slow(nodes[0]);
        await ProbeAsync();
        _clock.Advance(NodeRotation.ProbeTimeout);
        await UntilAsync(() => !nodes[0].IsInRotation);

        Assert.False(pending.IsCancellationRequested);
    }

    public void Dispose() => _rotation.Dispose();

    private NodeRotation.Node[] Nodes() => [.. Enumerable.Range(0, 3).Select(_ => _rotation.Next([]))];

    private string Turns(int count) => string.Concat(Enumerable.Range(0, count).Select(_ => _rotation.Next([]).Address));

    // Earlier requests decide which of the two is first.
    private static string Sorted(string turns) => turns[0] == 'b' ? turns : turns[1..] + turns[0];

    private async Task<HttpStatusCode> AskAsync(string url, CancellationToken cancel)
    {
        var probe = new Probe(url, new TaskCompletionSource<HttpStatusCode>());
        _probes.Writer.TryWrite(probe);
        return await probe.Answer.Task.WaitAsync(cancel);
    }

    /// <summary>Advances the clock until there is a probe.</summary>
    private async Task<Probe> ProbeAsync()
    {
        Probe? probe = null;
        await UntilAsync(() =>
        {
            if (_probes.Reader.TryRead(out probe)) return true;
            _clock.Advance(NodeRotation.ProbeInterval / 10);
            return false;
        });
        return probe!;
    }

    private static async Task UntilAsync(Func<bool> isSo)
    {
        for (var deadline = Environment.TickCount64 + 30_000; !isSo(); await Task.Delay(5, Cancel)) Assert.True(Environment.TickCount64 < deadline);
    }

    private sealed record Probe(string Url, TaskCompletionSource<HttpStatusCode> Answer);
}
