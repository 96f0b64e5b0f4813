namespace GossipCluster.Offline.Protocol;

/// <summary>How an edit is uploaded to a server that takes only basic steps.</summary>
/// <param name="Json">The basic steps that are known in advance; null if the edit has to wait for a server that takes more.</param>
/// <param name="Rewritten">The arrays and sums that are set to what the edit makes of them at the time of the upload.</param>
/// <param name="Guarded">The members that must stay as the device has seen them at that time.</param>
internal sealed record Fallback(string? Json, IReadOnlyList<string> Rewritten, IReadOnlyList<string> Guarded)
{
    public static readonly Fallback Wait = new(Json: null, Rewritten: [], Guarded: []);

    public bool NeedsDocument() => Rewritten.Count > 0 || Guarded.Count > 0;
}
