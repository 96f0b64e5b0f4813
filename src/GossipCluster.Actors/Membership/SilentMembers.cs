using Akka.Actor;
using GossipCluster.Actors.Links;

namespace GossipCluster.Actors.Membership;

/// <summary>Tells the links which members of Akka.Cluster do not answer the heartbeats of this node.</summary>
/// <remarks>
/// The links then reset Akka's connections to them (<see cref="SilentConnections"/>). Links on demand do not probe these connections, and
/// one useless connection would block every change of the membership.
/// </remarks>
internal sealed class SilentMembers(IActorRef links)
{
    private HashSet<Address> _silent = [];

    /// <summary>Takes all members that are silent now.</summary>
    public void Report(IEnumerable<Address> members)
    {
        var before = _silent;
        _silent = [.. members];
        foreach (var address in before.Except(_silent)) links.Tell(new LinkProtocol.Answered(address));
        foreach (var address in _silent) links.Tell(new LinkProtocol.Asked(address));
    }
}
