using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>How many bytes one list of a request may have. The size adapts to slow links and to the limits of proxies.</summary>
internal sealed class RequestBudget<T>(Func<T, int> bytesOf)
{
    private int _bytesMax = SyncRequest.BytesMax;

    /// <summary>The first items that fit, but at least one.</summary>
    public List<T> Take(IEnumerable<T> items, int bytesMax = SyncRequest.BytesMax)
    {
        List<T> taken = [];
        var bytes = 0;
        foreach (var item in items)
        {
            bytes += bytesOf(item);
            if (bytes > Math.Min(_bytesMax, bytesMax) && taken.Count > 0) break;
            taken.Add(item);
        }

        return taken;
    }

    public void Failed(IReadOnlyList<T> sent)
    {
        if (sent.Count > 1) _bytesMax = sent.Sum(bytesOf) / 2;
    }

    public void Passed(IReadOnlyList<T> sent)
    {
        if (sent.Count > 0) _bytesMax = Math.Min(2 * _bytesMax, SyncRequest.BytesMax);
    }
}
