namespace GossipCluster.Commands.Doctor;

/// <summary>Finds a restore that has not ended. Nodes cannot tell whether its command still runs.</summary>
internal static class RestoreCheck
{
    private const string Id = "restore-unfinished";

    public static Check Instance { get; } = new(Id, "Each restore of the cluster has ended.", Find);

    private static IEnumerable<Finding> Find(ClusterSnapshot snapshot)
    {
        var backup = snapshot.Answering.Select(node => node.Self!.UnfinishedRestore).OfType<string>().FirstOrDefault();
        if (backup is null) yield break;

        yield return new Finding(
            Id, Gravity.Care, [],
            $"The restore of the backup {backup} has not ended.",
            "Keys may be missing, and no device can sync.",
            $"If the command no longer runs, continue it: gossip backup restore DIR --backup {backup}",
            "If it refuses because clients have written, restore into a new cluster.");
    }
}
