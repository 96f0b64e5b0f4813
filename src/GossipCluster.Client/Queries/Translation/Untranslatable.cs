namespace GossipCluster.Client.Queries;

/// <summary>The error for an expression whose result in the cluster could differ from that of LINQ.</summary>
internal static class Untranslatable
{
    public const string ComputeIt =
        "Nodes compute Trim, ToLower, Length, Count, Date, HasFlag, Contains, EndsWith and SearchText. "
        + "Store any other result in a property of the class, and use that.";

    /// <summary>Returns the member, unless its getter reads the clock.</summary>
    public static DocumentMember IfTimeless(DocumentMember member) => member.Stored is { } stored && ClockReads.AreIn(stored)
        ? throw Because(
            stored, "It reads the clock, so its stored value goes stale. Compare the time itself, as in x.Ends < DateTimeOffset.UtcNow.")
        : member;

    public static NotSupportedException Because(object part, string cure) => new($"A query or index cannot use '{part}'. {cure}");
}
