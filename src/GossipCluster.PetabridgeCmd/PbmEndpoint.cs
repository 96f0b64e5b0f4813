using Akka.Actor;
using Akka.Hosting;
using GossipCluster.Commands.Catalog;
using Petabridge.Cmd.Host;

namespace GossipCluster.Pbm;

/// <summary>Makes the operator commands available in <c>pbm</c>; see docs/operate/petabridge-cmd.md.</summary>
public static class PbmEndpoint
{
    // The host of pbm has its own "actor" palette with the same commands.
    private const string BuiltIn = "actor";

    /// <summary>Registers the palettes and starts to listen, by default on port 9110 (<c>petabridge.cmd.port</c>).</summary>
    /// <param name="system">The ActorSystem of the node.</param>
    /// <param name="node">The HTTP address of the node, to which the commands send their requests.</param>
    public static void Start(ActorSystem system, Uri node)
    {
        var pbm = PetabridgeCmd.Get(system);
        Register(pbm, node);
        pbm.Start();
    }

    /// <summary>Registers the palettes in an application that builds its ActorSystem with Akka.Hosting.</summary>
    public static AkkaConfigurationBuilder AddGossipClusterCommands(this AkkaConfigurationBuilder akka, Uri node) =>
        akka.AddPetabridgeCmd(pbm => Register(pbm, node));

    private static void Register(PetabridgeCmd pbm, Uri node)
    {
        foreach (var palette in Palettes.All.Where(palette => palette.Name != BuiltIn)) pbm.RegisterCommandPalette(new PaletteHandler(palette, node));
    }
}
