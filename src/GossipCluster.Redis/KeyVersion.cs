using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>What WATCH compares: a hash of the key's content, its dots and its expiry. Every replica computes the same.</summary>
public static class KeyVersion
{
    /// <summary>The command that replies with the version, as a status.</summary>
    public const string Read = "WATCH.READ";

    /// <summary>The first command of a watched transaction. Unless the key has the given version, no further command runs.</summary>
    public const string Check = "WATCH.CHECK";

    /// <summary>The reply to all commands of a transaction whose <see cref="Check"/> has failed.</summary>
    public static readonly RedisReply Changed = new RedisReply.Absent(IsArray: true);

    internal static KeyCommand[] Commands =>
    [
        new(Read, 2, KeyUse.Read, async (key, _) => new RedisReply.Status(await Of(key))) { Decides = true },
        new(Check, 3, KeyUse.Read, async (key, args) => args.Take(await Of(key)) ? RedisReply.Ok : Changed) { Decides = true },
    ];

    private static async Sliced<string> Of(KeyDraft key)
    {
        if (!key.Exists) return "none";
        var view = key.View;
        if (view.Version is { } known) return known;
        var sum = (UInt128)(view.End ?? 0);
        foreach (var slice in view.Tree.Slices(key.Slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                // Notes are cleaned up in the background, which must not abort a transaction.
                if (item.Path[1] != ItemPath.Field || !view.Counts(item) || !KeyView.IsContent(item)) continue;
                var replica = view.Table[item.Slot];
                sum = unchecked(sum + ItemHash.Of([], item.Path, replica.Node, replica.Generation, item.Counter, item.Payload));
                sum = unchecked(sum + (UInt128)view.ResetOf(item));
            }

            await key.Slicer.Visit(slice.ByteCount);
        }

        return view.Version = sum.ToString("x", CultureInfo.InvariantCulture);
    }
}
