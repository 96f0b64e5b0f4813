using GossipCluster.Commands.Repairs;

namespace GossipCluster.Commands.Doctor;

/// <summary>The commands that check the health of the cluster and compare replicas.</summary>
public static class HealthPalette
{
    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("health", "Checks the health of the cluster, and compares replicas.",
    [
        DoctorCommand.Definition,
        Top.TopCommand.Definition,
        EntropyCommand.Definition,
        AuditCommand.Definition,
        PurgeCommand.Definition,
    ])
    { IsTopLevel = true };
}
