namespace GossipCluster.Commands.Doctor;

/// <summary>Finds settings that would make a failure worse. The cluster is healthy with them, so they change no exit code.</summary>
internal static class Advice
{
    public static IEnumerable<Finding> For(ClusterSnapshot snapshot) =>
        from node in snapshot.Members
        where node.Self is { FormsAlone: true } && snapshot.Members.Skip(1).Any()
        let hasOtherSeeds = node.Self!.SeedCount > 1
        select new Finding(
            "forms-anew", Gravity.Care, [node.Name],
            $"If {node.Name} loses its disk{(hasOtherSeeds ? " and reaches no other seed" : null)}, it forms a new, empty cluster.",
            "Until it meets the other nodes, it reports that it is ready, and answers 404 for existing keys.",
            hasOtherSeeds
                ? $"Set seeds-to-form to {node.Self!.SeedCount} on {node.Name}. This advice ends with its next start."
                : $"Give {node.Name} the addresses of several members as seeds, and set seeds-to-form to their number.");
}
