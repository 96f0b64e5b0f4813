using System.Text;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Redis.Streams;

/// <summary>The errors that several commands of consumer groups have.</summary>
internal static class GroupErrors
{
    public static RedisCommandException NoKeyOrGroup(KeyDraft key, ReadOnlyMemory<byte> group, string end = "") =>
        new($"NOGROUP No such key '{NameOf(key)}' or consumer group '{Arguments.TextOf(group)}'{end}");

    public static RedisCommandException NoGroup(KeyDraft key, ReadOnlyMemory<byte> group) =>
        new($"NOGROUP No such consumer group '{Arguments.TextOf(group)}' for key name '{NameOf(key)}'");

    private static string NameOf(KeyDraft key)
    {
        var stored = Encoding.UTF8.GetBytes(Aliases.NameOf(key.Key, key.View.Tree).Name);
        return Arguments.TextOf(RedisText.FromStored(stored));
    }
}
