using System.Globalization;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>A blocking move as its bucket keeps it: its <see cref="PendingMove"/>, the node of its client, and its command.</summary>
internal sealed record WaitingMove(RequestId Id, ReadOnlyMemory<byte> Node, ReadOnlyMemory<byte>[] Words)
{
    public ReadOnlyMemory<byte> Source => Words[1];

    public ReadOnlyMemory<byte> Target => Words[2];

    public Sliced<RedisReply> Run(DatabaseDraft bucket)
    {
        var args = new Arguments(Words);
        return BucketCommand.All[args.Name].Answer(bucket, args);
    }
}

/// <summary>Keeps each waiting move in a hidden key, and for each list a hidden queue with the sessions that wait for it.</summary>
/// <remarks>Both expire unless they are renewed. So a queue can name a session that waits no longer, or for another list.</remarks>
internal static class WaitingMoves
{
    public static Key KeyOf(DatabaseDraft bucket, ulong session) => bucket.Draft.HiddenKey('o', session);

    public static async Sliced<bool> IsList(DatabaseDraft bucket, Key key) => await Run(bucket, "TYPE", key) is Status { Text: "list" };

    public static async Sliced<WaitingMove?> Find(DatabaseDraft bucket, ulong session)
    {
        if (await SessionReceipts.Replies.Load(bucket.Draft, KeyOf(bucket, session)) is not { } stored) return null;

        ReadOnlyMemory<byte>[] words = [.. stored.Result.Select(WordOf)];
        return new WaitingMove(new RequestId(session, stored.Number, IsRepeat: false), Node: words[0], Words: words[1..]);
    }

    /// <summary>Begins or renews the wait of a move.</summary>
    public static async Sliced Keep(DatabaseDraft bucket, WaitingMove move, bool isNew)
    {
        var queue = QueueOf(bucket, bucket.KeyOf(move.Source));
        RedisReply[] words = [Of(move.Node), .. move.Words.Select(word => Of(word))];
        await SessionReceipts.Replies.Store(bucket.Draft, KeyOf(bucket, move.Id.Session), move.Id.Number, words, PendingMove.Lease);
        if (isNew) await Run(bucket, "RPUSH", queue, NameOf(move.Id.Session));
        await Run(bucket, "EXPIRE", queue, RedisText.WordOf((long)PendingMove.Lease.TotalSeconds));
    }

    public static async Sliced Remove(DatabaseDraft bucket, ulong session)
    {
        if (await Find(bucket, session) is not { } move) return;

        await Run(bucket, "DEL", KeyOf(bucket, session));
        await Run(bucket, "LREM", QueueOf(bucket, bucket.KeyOf(move.Source)), RedisText.WordOf(1), NameOf(session));
    }

    /// <summary>Runs the moves that wait for the keys that have changed, and then those that wait for their targets.</summary>
    public static async Sliced Serve(DatabaseDraft bucket)
    {
        while (bucket.TakeChangedKey() is { } key)
        {
            var queue = QueueOf(bucket, key);
            while (bucket.Drafts.BytesOf(queue) > 0 && await IsList(bucket, key))
            {
                var first = await TakeFirst(bucket, queue, key);
                if (first is null || !await TryFinish(bucket, first)) break;
            }
        }
    }

    /// <summary>Removes and returns the first move that still waits for a list and has a client; null if there is none.</summary>
    private static async Sliced<WaitingMove?> TakeFirst(DatabaseDraft bucket, Key queue, Key list)
    {
        while (await Run(bucket, "LPOP", queue) is Bulk name)
        {
            var session = ulong.Parse(name.Bytes.Span, CultureInfo.InvariantCulture);
            var move = await Find(bucket, session);
            if (move is null || bucket.KeyOf(move.Source) != list) continue;

            await Run(bucket, "DEL", KeyOf(bucket, session));
            var hasClient = NodeName.TryParse(move.Node.Span, out var node) && bucket.Draft.Reaches(node);
            if (hasClient || !bucket.Rules.SkipsMovesOfAbsentNodes) return move;
        }

        return null;
    }

    /// <summary>Returns false if the move is too large for this request. The client's node then sends it as a request of its own.</summary>
    private static async Sliced<bool> TryFinish(DatabaseDraft bucket, WaitingMove move)
    {
        var before = bucket.Drafts.Savepoint;
        var result = await TryRun(bucket, move);
        if (result is null || result.Size > SessionReceipts.ReplyBytesMax)
        {
            await bucket.Draft.RollBack(before);
            return false;
        }

        await SessionReceipts.Keep(bucket, move.Id, [result]);
        return true;
    }

    /// <summary>Returns null at a limit, which must not stop the request that has brought the element.</summary>
    private static async Sliced<RedisReply?> TryRun(DatabaseDraft bucket, WaitingMove move)
    {
        try
        {
            return await move.Run(bucket);
        }
        catch (ScriptAbortedException)
        {
            return null;
        }
    }

    private static Key QueueOf(DatabaseDraft bucket, Key list) => bucket.Draft.HiddenKey('q', list.Hash);

    private static ReadOnlyMemory<byte> NameOf(ulong session) => RedisText.WordOf(session.ToString(CultureInfo.InvariantCulture));

    private static async Sliced<RedisReply?> Run(DatabaseDraft bucket, string command, Key key, params ReadOnlyMemory<byte>[] args) =>
        (await bucket.Run(KeyCommand.All[command], key, args)).Replies?[0];
}
