using System.Collections.Concurrent;
using System.Xml.Linq;
using GossipCluster.Client;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions.DataProtection;

/// <summary>The keys and revocations of Data Protection, as elements of one grow-only set that never expires.</summary>
/// <remarks>
/// Data Protection creates a key if it sees none, and instances on the other side of a split could not read what that key protects. So an
/// empty answer counts only from a majority of the primaries, and so does a write.
/// </remarks>
internal sealed partial class KeyRepository(IGossipCluster store, string name, ILogger log) : IXmlRepository
{
    private const string Bucket = "data-protection";

    // The last answer of a majority, and what this instance has seen or written since then.
    private volatile ConcurrentDictionary<string, bool> _copy = new(StringComparer.Ordinal);

    // Task.Run leaves the caller's synchronization context, which is blocked.
    public IReadOnlyCollection<XElement> GetAllElements() => [.. Task.Run(ReadAsync).GetAwaiter().GetResult().Select(XElement.Parse)];

    public void StoreElement(XElement element, string friendlyName)
    {
        var text = element.ToString(SaveOptions.DisableFormatting);
        Task.Run(() => StoreAsync(text)).GetAwaiter().GetResult();
        _copy[text] = true;
    }

    private async Task StoreAsync(string text)
    {
        try
        {
            await OnMajorityAsync(primaries => store.GrowOnlySets.AddAsync(Bucket, name, [text], new() { PW = primaries }));
        }
        catch (GossipClusterException failed) when (IsQuorumOfThisClass(failed))
        {
            throw failed.Saying("A key for Data Protection needs a majority of the nodes that store the keys, which has not answered.");
        }
    }

    private async Task<IEnumerable<string>> ReadAsync()
    {
        try
        {
            var all = await OnMajorityAsync(ReadAsync);
            _copy = new(all.Select(text => KeyValuePair.Create(text, true)), StringComparer.Ordinal);
            return all;
        }
        catch (GossipClusterException failed) when (failed.Failure != Failure.Refused)
        {
            if (failed.Failure == Failure.Unavailable) await AddFromOnePrimaryAsync();
            if (_copy.IsEmpty) throw NoKeys(failed);
            SayUsingCopy(log, failed);
            return _copy.Keys;
        }
    }

    private async Task AddFromOnePrimaryAsync()
    {
        try
        {
            foreach (var text in await ReadAsync(Quorum.One)) _copy[text] = true;
        }
        catch (GossipClusterException)
        {
            // The caller reports the first failure.
        }
    }

    private async Task<IReadOnlyList<string>> ReadAsync(Quorum primaries) =>
        (await store.GrowOnlySets.ReadAsync(Bucket, name, new() { PR = primaries })).Value!;

    /// <summary>Quorums count the three copies of a key, also in a cluster of one node. There, that node is the majority.</summary>
    private async Task<T> OnMajorityAsync<T>(Func<Quorum, Task<T>> request)
    {
        try
        {
            return await request(Quorum.Majority);
        }
        catch (GossipClusterException failed) when (failed.Failure == Failure.Unavailable)
        {
            if (!await HasOneNodeAsync()) throw;
            return await request(Quorum.One);
        }
    }

    /// <summary>A decrement of a limit needs two disks unless the ring has one node. So a node that is only cut off refuses it.</summary>
    private async Task<bool> HasOneNodeAsync()
    {
        try
        {
            var (key, expires) = (new DataKey("limits", Bucket, "probe"), new WriteOptions { TimeToLive = TimeSpan.FromMinutes(1) });
            return (await store.WriteJsonAsync(key, Operation.Take(amount: 1, initial: int.MaxValue), expires)).Copies == 1;
        }
        catch (GossipClusterException failed)
        {
            if (failed.Failure == Failure.Refused) SayCannotCountNodes(log, failed);
            return false;
        }
    }

    /// <summary>The node's message then names a parameter that the application has not set.</summary>
    private static bool IsQuorumOfThisClass(GossipClusterException failed) => failed.Title == "quorum-not-reached";

    private static GossipClusterException NoKeys(GossipClusterException cause)
    {
        const string sentence = "This instance has no keys for Data Protection, and a majority of their nodes has not answered.";
        return cause.Saying(IsQuorumOfThisClass(cause) ? sentence : $"{sentence} {cause.Sentence}");
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A majority of the nodes with the keys for Data Protection has not answered. This instance uses the keys that it knows")]
    private static partial void SayUsingCopy(ILogger log, Exception error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "If the cluster has only one node, Data Protection also needs the permission write:limits/data-protection")]
    private static partial void SayCannotCountNodes(ILogger log, Exception error);
}
