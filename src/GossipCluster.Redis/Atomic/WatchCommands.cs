using System.Text;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>The parts of WATCH. It leaves a random <em>mark</em> in a hidden key, which each change of the watched key deletes.</summary>
/// <remarks>A comparison of values would miss a lock that was taken and released, while other keys changed under it.</remarks>
internal static class WatchCommands
{
    // A transaction that comes later than this after its WATCH is aborted.
    private const int MarkSeconds = 3600;

    public static BucketCommand[] All =>
    [
        new(KeyVersion.Read, 2, KeyUse.Edit, Mark),
        new(KeyVersion.Check, 3, KeyUse.Read, Check),
    ];

    /// <summary>True for the commands that Redis counts as a change of an existing key, also if they change nothing.</summary>
    public static bool AlwaysChanges(string command) =>
        command is "LTRIM" or "PFMERGE" or "INCRBY" or "DECRBY" or "INCRBYFLOAT" or "HINCRBY" or "HINCRBYFLOAT";

    /// <summary>Aborts the transactions that watch a key, if that key exists.</summary>
    public static async Sliced NoteChange(DatabaseDraft bucket, ReadOnlyMemory<byte> name)
    {
        var mark = bucket.Draft.MarkOf(bucket.KeyOf(name));
        if (bucket.Drafts.BytesOf(mark) > 0 && await bucket.Call("EXISTS", name) == Of(true))
            await bucket.Run(KeyCommand.All["DEL"], mark, []);
    }

    private static async Sliced<RedisReply> Mark(DatabaseDraft bucket, Arguments args)
    {
        var name = args.Next();
        var mark = bucket.Draft.MarkOf(bucket.KeyOf(name));

        // This deletes an expired key, and with it the old mark.
        await bucket.Call("EXISTS", name);
        await bucket.Run(KeyCommand.All["SET"], mark, [RedisText.WordOf(bucket.RandomName()), RedisText.WordOf("NX")]);
        await bucket.Run(KeyCommand.All["EXPIRE"], mark, [RedisText.WordOf(MarkSeconds)]);
        return new Status(await VersionOf(bucket, name));
    }

    private static async Sliced<RedisReply> Check(DatabaseDraft bucket, Arguments args)
    {
        var version = await VersionOf(bucket, args.Next());
        return args.Take(version) ? Ok : KeyVersion.Changed;
    }

    /// <summary>The cleanup of an expired key leaves its mark, so the version also says whether the key exists.</summary>
    private static async Sliced<string> VersionOf(DatabaseDraft bucket, ReadOnlyMemory<byte> name)
    {
        var exists = await bucket.Call("EXISTS", name) == Of(true);
        var read = await bucket.Run(KeyCommand.All["GET"], bucket.Draft.MarkOf(bucket.KeyOf(name)), []);
        return read.Replies is [Bulk mark] ? $"{Encoding.ASCII.GetString(mark.Bytes.Span)}-{exists}" : "none";
    }
}
