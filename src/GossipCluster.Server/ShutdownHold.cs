using Akka;
using Akka.Actor;

namespace GossipCluster.Node;

/// <summary>Prevents anything except the owner from shutting down an ActorSystem.</summary>
/// <remarks>
/// Parts of Akka start CoordinatedShutdown on their own, for reasons that should not stop a node. CoordinatedShutdown runs only once, so this class starts it together with the
/// ActorSystem and holds it in its first phase, <c>node-owned</c> in <c>hocon/akka.conf</c>, until the owner releases it. Any later call joins the run that is waiting.
/// </remarks>
internal sealed class ShutdownHold
{
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ShutdownHold()
    {
    }

    /// <summary>Starts the hold.</summary>
    public static ShutdownHold On(ActorSystem system)
    {
        var hold = new ShutdownHold();
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask("node-owned", "until-the-node-ends", async () =>
        {
            await hold._released.Task;
            return Done.Instance;
        });
        _ = shutdown.Run(OwnerEnds.Instance);
        return hold;
    }

    /// <summary>Lets the shutdown continue with its next phases, which end the ActorSystem.</summary>
    public void Release() => _released.TrySetResult();

    private sealed class OwnerEnds : CoordinatedShutdown.Reason
    {
        public static readonly OwnerEnds Instance = new();

        public override int ExitCode => Node.ExitCode.Clean;
    }
}
