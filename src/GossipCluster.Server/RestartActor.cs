using Akka.Actor;
using GossipCluster.Actors.Membership;

namespace GossipCluster.Node;

/// <summary>Passes requests for a new ActorSystem to <see cref="NodeRuntime"/>.</summary>
internal sealed class RestartActor : ReceiveActor
{
    public RestartActor(NodeRuntime runtime) => Receive<RestartWanted>(runtime.Restart);

    public static Props CreateProps(NodeRuntime runtime) => Props.Create(() => new RestartActor(runtime));
}
