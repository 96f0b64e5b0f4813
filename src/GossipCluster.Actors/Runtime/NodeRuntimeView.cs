using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;
using GossipCluster.Actors.Membership;

namespace GossipCluster.Actors.Runtime;

/// <summary>The runtime of a node. Its ActorSystem may be replaced while the process runs.</summary>
public sealed class NodeRuntimeView(TimeProvider clock) : IRuntime
{
    // A large cluster that starts sends some hundred events at once.
    private const int EventsWaitingMax = 4096;

    private static readonly string AkkaVersion = typeof(ActorSystem).Assembly.GetName().Version!.ToString(3);
    private volatile ActorSystem? _system;
    private int _attached;

    /// <inheritdoc/>
    public SystemState? System => Present is { } system ? new SystemState(system.Name, Akka.Cluster.Cluster.Get(system).SelfAddress, system.Uptime, AkkaVersion, _attached - 1) : null;

    /// <inheritdoc/>
    public MembershipState? Membership
    {
        get
        {
            if (Present is not { } system) return null;
            var cluster = Akka.Cluster.Cluster.Get(system);
            var state = cluster.State;
            return new MembershipState(
                cluster.SelfAddress, state.Leader, [.. state.Members.Select(member => StateOf(member, !state.Unreachable.Contains(member))).OrderBy(member => member.Address.ToString(), StringComparer.Ordinal)]);
        }
    }

    private ActorSystem? Present => _system is { WhenTerminated.IsCompleted: false } system ? system : null;

    /// <inheritdoc/>
    public ActorTree? Actors(string path, int depth, int countMax) => Present is { } system ? ActorWalk.Of(system, path, depth, countMax) : null;

    /// <inheritdoc/>
    public DownReply Down(string? member, bool isForced)
    {
        if (Present is not { } system || Membership is not { } membership) return new DownReply.Unavailable();
        var known = membership.Members.Where(state => member is null || state.Node?.Text == member || state.Address.ToString() == member).ToImmutableArray();
        if (member is not null && known.IsEmpty) return new DownReply.Unknown();

        // A node that restarted is a member twice. Unless forced, down only its former incarnation, which is unreachable.
        var gone = known.Where(state => !state.IsReachable).ToImmutableArray();
        if (gone.IsEmpty && member is not null)
        {
            if (!isForced) return new DownReply.Reachable(known[0]);
            gone = known;
        }

        var cluster = Akka.Cluster.Cluster.Get(system);
        foreach (var state in gone) cluster.Down(state.Address);
        return new DownReply.Asked(gone);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<MembershipEvent> EventsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        if (Present is not { } system) yield break;
        var events = Channel.CreateBounded<MembershipEvent>(EventsWaitingMax);
        var actor = system.ActorOf(MembershipEventsActor.CreateProps(events.Writer, clock));
        try
        {
            await foreach (var happened in events.Reader.ReadAllAsync(cancel)) yield return happened;
        }
        finally
        {
            system.Stop(actor);
        }
    }

    /// <summary>Called by the host when an ActorSystem has started.</summary>
    public void Attach(ActorSystem system)
    {
        _attached++;
        _system = system;
    }

    internal static MemberState StateOf(Member member, bool isReachable) => new(
        MemberRoles.TryNodeOf(member, out var node) ? node : null,
        member.Address,
        [.. member.Roles.Order(StringComparer.Ordinal)],
        member.Status.ToString().ToLowerInvariant(),
        isReachable,
        member.AppVersion.ToString());
}
