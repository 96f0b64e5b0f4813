using System.Runtime.InteropServices;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>Divides keys into groups that fit into one request, so that only one group at a time is in memory.</summary>
internal static class KeyGroups
{
    public static IAsyncEnumerable<List<KeyContent>> InGroupsAsync(
        this IAsyncEnumerable<KeyContent> keys, int countMax = BatchSender.WritesMax) =>
        keys.InGroupsAsync(countMax, BatchSender.LengthMax, BytesOf);

    /// <summary>A group ends with the line that reaches one of the limits.</summary>
    public static async IAsyncEnumerable<List<T>> InGroupsAsync<T>(
        this IAsyncEnumerable<T> lines, int countMax, long bytesMax, Func<T, int> bytesOf)
    {
        var group = new List<T>();
        var bytes = 0L;
        await foreach (var line in lines)
        {
            group.Add(line);
            bytes += bytesOf(line);
            if (group.Count < countMax && bytes < bytesMax) continue;
            yield return group;
            group = [];
            bytes = 0;
        }

        if (group.Count > 0) yield return group;
    }

    private static int BytesOf(KeyContent key) => JsonMarshal.GetRawUtf8Value(key.Value).Length + (key.Registers?.Length ?? 0);
}
