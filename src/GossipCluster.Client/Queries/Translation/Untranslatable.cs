namespace GossipCluster.Client.Queries;

/// <summary>The error for an expression whose result in the cluster could differ from that of LINQ.</summary>
internal static class Untranslatable
{
    public const string ComputeIt = "Store the result in a property of the class, which can be a computed one, and use that.";

    public static NotSupportedException Because(object part, string cure) => new($"A query or index cannot use '{part}'. {cure}");
}
