using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Client;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Doctor;

/// <summary>Asks every node for a sign of life, so that the doctor does not wait again and again for one that hangs.</summary>
/// <remarks>
/// Silence alone proves little, because a busy node is slow too. So the wait for a silent node ends early only if the other nodes have
/// lost it as well. Its request stays open, and a late answer still counts.
/// </remarks>
internal sealed class RollCall : IAsyncDisposable
{
    private const int WitnessesMax = 5;

    // If the other nodes are slow, this machine or the network is. A silent node gets so many times their time in addition.
    private const int SlownessFactor = 3;

    private static readonly TimeSpan SilenceMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly CancellationTokenSource _stop;
    private readonly Dictionary<string, Task<Contact>> _calls;

    /// <summary>Calls the nodes. Each request to them may take as long as <paramref name="patience"/>.</summary>
    public RollCall(GossipClusterClient entry, IEnumerable<Member> members, TimeSpan patience, CancellationToken cancel)
    {
        Members = [.. members];
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        _calls = Members.ToDictionary(member => member.Name, member => CallAsync(entry, member, patience), StringComparer.Ordinal);
    }

    public ImmutableArray<Member> Members { get; }

    private IEnumerable<Contact> Ended => _calls.Values.Where(call => call.IsCompletedSuccessfully).Select(call => call.Result);

    /// <summary>Waits until each call has ended, or until the nodes that answer reach none of the silent ones.</summary>
    public async Task WaitAsync()
    {
        var all = Task.WhenAll(_calls.Values);
        while (await Task.WhenAny(all, Task.Delay(CheckInterval, _stop.Token)) != all)
        {
            _stop.Token.ThrowIfCancellationRequested();
            if (await AreSilentOnesLostAsync()) return;
        }

        await all;
    }

    /// <summary>The node with its client; null if it is silent. A node that refuses the connection is not silent.</summary>
    public NodeInSet? Find(Member member) =>
        _calls[member.Name] is { IsCompletedSuccessfully: true, Result: { IsSilent: false } contact } ? contact.Node : null;

    /// <summary>Gives the nodes whose calls have timed out another chance.</summary>
    public void CallSilentOnesAgain()
    {
        foreach (var (node, _, _) in Ended.Where(contact => contact.IsSilent).ToList()) _calls[node.Member.Name] = GreetAsync(node);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task all = Task.WhenAll(_calls.Values);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var contact in Ended) contact.Node.Client?.Dispose();
        _stop.Dispose();
    }

    private async Task<Contact> CallAsync(GossipClusterClient entry, Member member, TimeSpan patience)
    {
        var address = await MemberRoutes.AddressOfAsync(entry, member, _stop.Token);
        return await GreetAsync(new NodeInSet(member, address is null ? null : entry.ForOther(address, patience)));
    }

    private async Task<Contact> GreetAsync(NodeInSet node)
    {
        if (node.Client is not { } client) return new Contact(node);

        var askedAt = _watch.Elapsed;
        try
        {
            using var answer = await client.SendAsync(HttpMethod.Get, "/health/live", cancel: _stop.Token);
            var took = _watch.Elapsed - askedAt;
            return new Contact(node, OthersDueAt: askedAt + SilenceMin + (SlownessFactor * took));
        }
        catch (GossipClusterException failed)
        {
            return new Contact(node, IsSilent: failed.InnerException is OperationCanceledException);
        }
        catch (OperationCanceledException)
        {
            client.Dispose();
            throw;
        }
    }

    private async Task<bool> AreSilentOnesLostAsync()
    {
        var alive = Ended.Where(contact => contact.OthersDueAt is not null).OrderBy(contact => contact.OthersDueAt).ToList();
        if (alive.Count == 0 || _watch.Elapsed < alive[^1].OthersDueAt) return false;

        var questions = alive.Take(WitnessesMax)
            .Select(witness => witness.Node.AskAsync(client => client.GetAsync("/cluster/members", _stop.Token)));
        var views = Array.FindAll(await Task.WhenAll(questions), reply => reply.Error is null);
        var reached = views.SelectMany(view => view.Answer.As<ClusterAnswer>().All).Where(member => member.Reachable);
        return views.Length > 0 && reached.All(member => _calls.GetValueOrDefault(member.Name)?.IsCompleted != false);
    }

    /// <summary>Only a node that has answered has <c>OthersDueAt</c>: by then, a node like it would have answered too.</summary>
    private sealed record Contact(NodeInSet Node, TimeSpan? OthersDueAt = null, bool IsSilent = false);
}
