using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Runtime;

/// <summary>The node's ActorSystem, and Akka.Cluster as the node sees it. For operators: no data depends on it. Safe for many threads.</summary>
public interface IRuntime
{
    /// <summary>The ActorSystem; null while none runs.</summary>
    SystemState? System { get; }

    /// <summary>Akka.Cluster; null while no ActorSystem runs.</summary>
    MembershipState? Membership { get; }

    /// <summary>Lists the actors under a path without disturbing them.</summary>
    /// <param name="path">As in <c>/user/gossip</c>; <c>/</c> for all.</param>
    /// <param name="depth">How many levels below it. At least 1.</param>
    /// <param name="countMax">The maximum number of actors.</param>
    /// <returns>Null if no actor has this path.</returns>
    ActorTree? Actors(string path, int depth, int countMax);

    /// <summary>Downs members: Akka.Cluster removes them for good. Ring and data do not change. A downed node that still runs restarts its ActorSystem and joins again.</summary>
    /// <param name="member">A node's name or a member's address; null for all that are unreachable.</param>
    /// <param name="isForced">Down a reachable member too.</param>
    DownReply Down(string? member, bool isForced);

    /// <summary>Events of Akka.Cluster; first one for each present member. The sequence ends with the ActorSystem, or if the reader is too slow.</summary>
    IAsyncEnumerable<MembershipEvent> EventsAsync(CancellationToken cancel);
}

/// <summary>An ActorSystem.</summary>
/// <param name="Name">Its name, a part of its address.</param>
/// <param name="Address">Where other nodes reach it.</param>
/// <param name="Uptime">Time since its start.</param>
/// <param name="AkkaVersion">The version of Akka.NET.</param>
/// <param name="Restarts">How many ActorSystems this process had before it.</param>
public sealed record SystemState(string Name, Address Address, TimeSpan Uptime, string AkkaVersion, int Restarts);

/// <summary>A list of actors.</summary>
/// <param name="Paths">Without the address, parents before their children.</param>
/// <param name="LeftOut">How many children of these the limits left out. Children below those are not counted.</param>
public sealed record ActorTree(ImmutableArray<string> Paths, int LeftOut);

/// <summary>Akka.Cluster as one node sees it.</summary>
/// <param name="Self">The address of that node.</param>
/// <param name="Leader">Null if the node has not joined.</param>
/// <param name="Members">Ordered by address.</param>
public sealed record MembershipState(Address Self, Address? Leader, ImmutableArray<MemberState> Members);

/// <summary>A member of Akka.Cluster: one incarnation of a node.</summary>
/// <param name="Node">The name of the node; null if the member has no such role.</param>
/// <param name="Address">The address of its ActorSystem.</param>
/// <param name="Roles">All its roles.</param>
/// <param name="Status">Its status in lower case, as in <c>weaklyup</c>.</param>
/// <param name="IsReachable">Whether Akka.Cluster considers it reachable.</param>
/// <param name="Version">The version of the product.</param>
public sealed record MemberState(NodeName? Node, Address Address, ImmutableArray<string> Roles, string Status, bool IsReachable, string Version);

/// <summary>An event of Akka.Cluster.</summary>
/// <param name="At">When this node received it.</param>
/// <param name="Name">The event in lower case with hyphens, as in <c>member-up</c>.</param>
/// <param name="Member">The member concerned; null if there is no leader any more.</param>
public sealed record MembershipEvent(DateTimeOffset At, string Name, MemberState? Member);

/// <summary>The result of downing members.</summary>
public abstract record DownReply
{
    /// <summary>Akka.Cluster will remove these members. Empty if none was unreachable.</summary>
    public sealed record Asked(ImmutableArray<MemberState> Members) : DownReply;

    /// <summary>No member has this name or address.</summary>
    public sealed record Unknown : DownReply;

    /// <summary>The member is reachable, and the request was not forced.</summary>
    public sealed record Reachable(MemberState Member) : DownReply;

    /// <summary>No ActorSystem runs at the moment.</summary>
    public sealed record Unavailable : DownReply;
}
