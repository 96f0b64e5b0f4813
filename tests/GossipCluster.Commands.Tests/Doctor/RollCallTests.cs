using System.Net.Http.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Doctor;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Tests.Doctor;

/// <summary>n3 is silent until a test lets it answer. Requests have an hour, so only the views of n1 and n2 end a wait.</summary>
public sealed class RollCallTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromHours(1);
    private static readonly Member[] Members =
        [.. Enumerable.Range(1, 3).Select(n => new Member($"n{n}") { Http = $"http://127.0.0.1:{n}" })];

    private TaskCompletionSource _answers = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Func<int, bool> _reachesThird = _ => false;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silent_node_that_no_other_reaches_is_not_awaited()
    {
        using var entry = Entry();
        await using var nodes = new RollCall(entry, Members, Patience, Cancel);

        await nodes.WaitAsync().WaitAsync(TimeSpan.FromMinutes(2), Cancel);

        Assert.Equal([true, true, false], Members.Select(member => nodes.Find(member) is not null));
    }

    [Fact]
    public async Task A_slow_node_is_awaited_while_one_other_reaches_it()
    {
        var questions = 0;
        _reachesThird = witness =>
        {
            if (witness == 2 && ++questions == 3) _answers.SetResult();
            return witness == 2;
        };
        using var entry = Entry();
        await using var nodes = new RollCall(entry, Members, Patience, Cancel);

        await nodes.WaitAsync();

        Assert.NotNull(nodes.Find(Members[2]));
    }

    [Fact]
    public async Task A_late_answer_counts()
    {
        using var entry = Entry();
        await using var nodes = new RollCall(entry, Members, Patience, Cancel);
        await nodes.WaitAsync();

        _reachesThird = _ => true;
        _answers.SetResult();
        await nodes.WaitAsync();

        Assert.NotNull(nodes.Find(Members[2]));
    }

    [Fact]
    public async Task A_node_whose_call_has_timed_out_can_be_called_again()
    {
        _answers.SetException(new OperationCanceledException());
        _reachesThird = _ => true;
        using var entry = Entry();
        await using var nodes = new RollCall(entry, Members, Patience, Cancel);
        await nodes.WaitAsync();
        Assert.Null(nodes.Find(Members[2]));

        _answers = new TaskCompletionSource();
        _answers.SetResult();
        nodes.CallSilentOnesAgain();
        await nodes.WaitAsync();

        Assert.NotNull(nodes.Find(Members[2]));
    }

    private GossipClusterClient Entry() =>
        new(new GossipClusterClientOptions { Nodes = [new Uri(Members[0].Http!)], Handler = () => new Network(this) });

    private sealed class Network(RollCallTests test) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var node = request.RequestUri!.Port;
            if (node == 3) await test._answers.Task.WaitAsync(cancellationToken);
            if (request.RequestUri.AbsolutePath != "/cluster/members") return new HttpResponseMessage();

            var members = new[] { new { name = "n3", reachable = test._reachesThird(node) } };
            return new HttpResponseMessage { Content = JsonContent.Create(new { node = $"n{node}", members, left = members[..0] }) };
        }
    }
}
