using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>A script outside of atomic buckets. Its commands run on the draft of the one key that it has declared.</summary>
internal sealed class KeyScript(KeyDraft key, bool mayWrite) : ScriptCall(key, mayWrite)
{
    public static KeyCommand[] Commands =>
    [
        new("EVAL.WRITE", -5, KeyUse.Edit, (key, args) => Run(key, args, mayWrite: true)) { Decides = true, HasEvents = false },
        new("EVAL.READ", -5, KeyUse.Read, (key, args) => Run(key, args, mayWrite: false)) { Decides = true },
        new("EVAL.KEYLESS", -5, KeyUse.Read, (key, args) => Run(key, args, mayWrite: false)),
    ];

    protected override async Sliced<RedisReply> OnKeys(string name, ReadOnlyMemory<byte>[] words) => name switch
    {
        "DEL" or "UNLINK" => await OnKey("DEL", words, keyStep: 1),
        "EXISTS" or "TOUCH" => await OnKey("EXISTS", words, keyStep: 1),
        "MGET" => RedisReply.Many([await OnKey("GET", words, keyStep: 1)]),
        "MSET" => await OnKey("SET", words, keyStep: 2),
        "MSETNX" => await OnKey("SETNX", words, keyStep: 2),
        _ => await OnKey(name, words, keyStep: words.Length),
    };

    private static async Sliced<RedisReply> Run(KeyDraft key, Arguments args, bool mayWrite)
    {
        // Only the result leaves this node, so the replies to the script need no room.
        var room = key.Room;
        key.Room = long.MaxValue;
        RedisReply reply;
        try
        {
            reply = await new KeyScript(key, mayWrite).Run(args);
        }
        finally
        {
            key.Room = room;
        }

        return reply.Size <= room ? reply : throw ReplyRoom.Exceeded(reply.Size);
    }

    private Sliced<RedisReply> OnKey(string name, ReadOnlyMemory<byte>[] words, int keyStep)
    {
        if (name.Contains('.', StringComparison.Ordinal) || KeyCommand.All.GetValueOrDefault(name) is not { IsOnlyAtomic: false } command)
            throw Unknown(name);
        if (words.Length < Math.Abs(command.Arity) || (command.Arity > 0 && Math.Min(words.Length, 1 + keyStep) > command.Arity))
            throw WrongArity;
        if (words.Length > 1 + keyStep || Keys.Length == 0 || !words[1].Span.SequenceEqual(Keys[0].Span))
            throw new ScriptAbortedException($"{ScriptRefusals.OtherKey}. Nothing was changed. {ScriptRefusals.Remedy}");

        Admit(command.Use, command.Grows, words);
        key.Args.Start([words[0], .. words.AsSpan(2)]);
        return command.Run(key, key.Args);
    }
}
