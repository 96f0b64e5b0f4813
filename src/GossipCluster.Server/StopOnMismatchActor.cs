using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Metadata;

namespace GossipCluster.Node;

/// <summary>Ends the process if its options do not match the cluster that it finds.</summary>
internal sealed class StopOnMismatchActor : ReceiveActor
{
    public StopOnMismatchActor(ExitCode exit, IHostApplicationLifetime lifetime) => Receive<MetadataProtocol.ClusterMismatch>(mismatch =>
    {
        Context.GetLogger().Error("The process exits with code 3. {Sentence}", mismatch.Sentence);
        exit.Value = ExitCode.AnotherCluster;
        lifetime.StopApplication();
    });

    public static Props CreateProps(ExitCode exit, IHostApplicationLifetime lifetime) => Props.Create(() => new StopOnMismatchActor(exit, lifetime));
}
