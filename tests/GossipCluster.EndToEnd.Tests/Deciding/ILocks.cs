namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>One client of a store that has locks. Errors of the store throw <see cref="IOException"/>.</summary>
internal interface ILocks : IDisposable
{
    Task<bool> TryTakeAsync(string key, string owner);

    Task<bool> ReleaseAsync(string key, string owner);
}
