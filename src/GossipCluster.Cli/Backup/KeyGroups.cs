using System.Runtime.InteropServices;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>Divides keys into groups that fit into one request, so that only one group at a time is in memory.</summary>
internal static class KeyGroups
{
    public static async IAsyncEnumerable<List<KeyContent>> InGroupsAsync(
        this IAsyncEnumerable<KeyContent> keys, int countMax = BatchSender.WritesMax)
    {
        var group = new List<KeyContent>();
        var bytes = 0L;
        await foreach (var key in keys)
        {
            group.Add(key);
            bytes += JsonMarshal.GetRawUtf8Value(key.Value).Length + (key.Registers?.Length ?? 0);
            if (group.Count < countMax && bytes < BatchSender.LengthMax) continue;
            yield return group;
            group = [];
            bytes = 0;
        }

        if (group.Count > 0) yield return group;
    }
}
