using System.Collections.Immutable;
using System.Net;
using System.Security.Authentication;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Actors;
using GossipCluster.Commands.Cluster;
using GossipCluster.Commands.Data;
using GossipCluster.Commands.Doctor;
using GossipCluster.Commands.Repairs;
using GossipCluster.Commands.Security;
using GossipCluster.Commands.Types;

namespace GossipCluster.Commands.Catalog;

/// <summary>All commands for operators, available through every interface.</summary>
public static class Palettes
{
    /// <summary>The palettes in the order of the help text.</summary>
    public static ImmutableArray<CommandPalette> All { get; } =
    [
        .. new[]
        {
            HealthPalette.Create(), ClusterPalette.Create(), RingPalette.Create(), HintsPalette.Create(), SyncPalette.Create(), TypesPalette.Create(), DataPalette.Create(), TokenPalette.Create(),
            LeasePalette.Create(), DevicePalette.Create(), ActorPalette.Create(),
        }.Select(WithAdvice),
    ];

    /// <summary>Turns errors of the client into messages that also say what to do next.</summary>
    public static CommandPalette WithAdvice(CommandPalette palette)
    {
        ArgumentNullException.ThrowIfNull(palette);
        return palette with { Commands = [.. palette.Commands.Select(command => command with { Handler = WithAdvice(command.Handler) })] };
    }

    private static CommandHandler WithAdvice(CommandHandler handler) => async (run, cancel) =>
    {
        try
        {
            return await handler(run, cancel);
        }
        catch (GossipClusterException failed)
        {
            var isGuardFailed = failed is { Title: "guard-failed" or "local-guard-failed", MayHaveBeenApplied: false };
            var code = failed.IsConditionFailed || isGuardFailed ? ExitCode.ConditionFailed : ExitCode.Failed;
            throw new CommandException($"{failed.Sentence.TrimEnd().TrimEnd('.')}.{AdviceOf(failed)}", code);
        }
        catch (Exception failed) when (failed is JsonException or KeyNotFoundException && failed.Source == "System.Text.Json")
        {
            throw new CommandException($"{run.Node.Nodes[0]} sent an answer that this command cannot read. Is it a GossipCluster node?");
        }
    };

    private static string AdviceOf(GossipClusterException failed) => failed switch
    {
        { Status: HttpStatusCode.Unauthorized } => $" Set {AdminToken.Variable} to a token, or GOSSIPCLUSTER__CLUSTER_SECRET to the secret of the cluster.",
        _ when failed.GetBaseException() is AuthenticationException tls && tls.Message.Contains("certificate", StringComparison.Ordinal) =>
            " The address must be a name in the certificate. For an authority of your own, set SSL_CERT_FILE to its certificate.",
        { Failure: Failure.NotSent } => " To use another node, set --node or GOSSIPCLUSTER_NODE.",
        { Title: "limit-reached", IsSoldOut: true } => " Sold out: all nodes together have too little.",
        { Title: "limit-reached" } => " Out of reach: nodes that are away may have more. To see which: gossip cluster show",
        { Title: "unknown-bucket-type" } => " To list the bucket types: gossip types list",
        { Title: "unavailable", MayHaveBeenApplied: false } => " To see why: gossip doctor",
        { Title: "quorum-not-reached", MayHaveBeenApplied: false } => " To see which nodes are away: gossip cluster show",
        { Title: "quorum-not-reached" } => " To see which nodes are away: gossip cluster show. A write may have been applied nevertheless: read the value before you repeat an increment.",
        { MayHaveBeenApplied: true } => " A change may have been applied nevertheless. Check before you repeat it.",
        _ => string.Empty,
    };
}
