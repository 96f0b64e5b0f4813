using System.Collections;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Testing;

namespace GossipCluster.Node.Tests.Testing;

public sealed class LinkFaultsTests
{
    [Fact]
    public async Task A_fault_is_set_again_if_the_starting_transport_does_not_answer()
    {
        var environment = new Hashtable { ["GOSSIPCLUSTER__TESTING__CUT"] = "127.0.0.1:1" };
        var settings = NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(["--name", "n1"]), environment, [])!;
        using var faults = new LinkFaults(settings);
        var system = ActorSystem.Create("faults", ConfigurationFactory.ParseString($$"""
            akka.actor.provider = remote
            akka.loglevel = OFF
            akka.remote.adapters.late = "{{typeof(LateAdapter.Provider).FullName}},GossipCluster.Server.Tests"
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, applied-adapters = [late] }
            """));
        try
        {
            await faults.BeginAsync(system);

            Assert.Equal(2, LateAdapter.Commands);
        }
        finally
        {
            await system.Terminate();
        }
    }

    /// <summary>Lets the first command time out.</summary>
    private sealed class LateAdapter(Transport wrapped) : AbstractTransportAdapter(wrapped)
    {
        public static int Commands { get; private set; }

        protected override SchemeAugmenter SchemeAugmenter { get; } = new("late");

        public override Task<bool> ManagementCommand(object message) =>
            ++Commands == 1 ? Task.FromException<bool>(new AskTimeoutException("No answer.")) : Task.FromResult(true);

        protected override Task<IAssociationEventListener> InterceptListen(
            Address listenAddress, Task<IAssociationEventListener> listenerTask) =>
            Task.FromResult<IAssociationEventListener>(new ActorAssociationEventListener(ActorRefs.Nobody));

        protected override void InterceptAssociate(Address remoteAddress, TaskCompletionSource<AssociationHandle> statusPromise) =>
            statusPromise.SetCanceled();

        public sealed class Provider : ITransportAdapterProvider
        {
            public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) => new LateAdapter(wrappedTransport);
        }
    }
}
