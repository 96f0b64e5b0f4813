using System.Globalization;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>A <see cref="MoveOrder"/> as its bucket keeps it: with the node of its client, and the words of its command.</summary>
internal sealed record WaitingMove(RequestId Id, ReadOnlyMemory<byte> Node, ReadOnlyMemory<byte>[] Words)
{
    public ReadOnlyMemory<byte> Source => Words[1];

    public Sliced<RedisReply> Run(BucketDraft bucket)
    {
        var args = new Arguments(Words);
        return BucketCommand.All[args.Name].Answer(bucket, args);
    }
}

/// <summary>Keeps each waiting move in a hidden key, and for each list a hidden queue with the sessions that wait for it.</summary>
/// <remarks>Both expire unless they are renewed. So a queue can name a session that waits no longer, or for another list.</remarks>
internal static class WaitingMoves
{
    private static readonly TimeSpan Lease = 2.5 * MoveOrder.RenewalInterval;

    public static Key KeyOf(BucketDraft bucket, ulong session) => bucket.HiddenKey('o', session);

    public static async Sliced<bool> IsList(BucketDraft bucket, Key key) => await Run(bucket, "TYPE", key) is Status { Text: "list" };

    public static async Sliced<WaitingMove?> Find(BucketDraft bucket, ulong session) =>
        await Receipts.Load(bucket, KeyOf(bucket, session)) is (var number, [var node, ..] words)
            ? new WaitingMove(new RequestId(session, number, IsRepeat: false), WordOf(node), [.. words.Skip(1).Select(WordOf)])
            : null;

    /// <summary>Begins or renews the wait of a move.</summary>
    public static async Sliced Keep(BucketDraft bucket, WaitingMove move, bool isNew)
    {
        var queue = QueueOf(bucket, bucket.KeyOf(move.Source));
        RedisReply[] words = [Of(move.Node), .. move.Words.Select(word => Of(word))];
        await Receipts.Store(bucket, KeyOf(bucket, move.Id.Session), move.Id.Number, words, Lease);
        if (isNew) await Run(bucket, "RPUSH", queue, NameOf(move.Id.Session));
        await Run(bucket, "EXPIRE", queue, RedisText.WordOf((long)Lease.TotalSeconds));
    }

    public static async Sliced Remove(BucketDraft bucket, ulong session)
    {
        if (await Find(bucket, session) is not { } move) return;

        await Run(bucket, "DEL", KeyOf(bucket, session));
        await Run(bucket, "LREM", QueueOf(bucket, bucket.KeyOf(move.Source)), RedisText.WordOf(1), NameOf(session));
    }

    /// <summary>Runs the moves that wait for the keys that have changed, and then those that wait for their targets.</summary>
    public static async Sliced Serve(BucketDraft bucket)
    {
        while (bucket.TakeChangedKey() is { } key)
        {
            var queue = QueueOf(bucket, key);
            while (bucket.Drafts.BytesOf(queue) > 0 && await IsList(bucket, key) && await Run(bucket, "LPOP", queue) is Bulk first)
            {
                var session = ulong.Parse(first.Bytes.Span, CultureInfo.InvariantCulture);
                if (await Find(bucket, session) is { } move && bucket.KeyOf(move.Source) == key) await Serve(bucket, move);
            }
        }
    }

    /// <summary>A move that cannot run here loses its place. If its client is still there, that runs it and gets any error.</summary>
    private static async Sliced Serve(BucketDraft bucket, WaitingMove move)
    {
        await Run(bucket, "DEL", KeyOf(bucket, move.Id.Session));
        var hasClient = NodeName.TryParse(move.Node.Span, out var node) && bucket.Reaches(node);
        if (!hasClient && bucket.Rules.SkipsMovesOfAbsentNodes) return;

        var before = bucket.Drafts.Savepoint;
        if (await TryRun(bucket, move) is { Size: <= Receipts.ReplyBytesMax } result) await Receipts.Keep(bucket, move.Id, [result]);
        else await bucket.RollBack(before);
    }

    /// <summary>Returns null at a limit, which must not stop the request that has brought the element.</summary>
    private static async Sliced<RedisReply?> TryRun(BucketDraft bucket, WaitingMove move)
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

    private static Key QueueOf(BucketDraft bucket, Key list) => bucket.HiddenKey('q', list.Hash);

    private static ReadOnlyMemory<byte> NameOf(ulong session) => RedisText.WordOf(session.ToString(CultureInfo.InvariantCulture));

    private static async Sliced<RedisReply?> Run(BucketDraft bucket, string command, Key key, params ReadOnlyMemory<byte>[] args) =>
        (await bucket.Run(KeyCommand.All[command], key, args)).Replies?[0];
}
