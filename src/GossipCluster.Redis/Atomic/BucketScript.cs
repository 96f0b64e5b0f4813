using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Atomic;

/// <summary>A script in an atomic bucket. It can use every key there, whether it has declared it or not.</summary>
internal sealed class BucketScript(DatabaseDraft bucket, bool mayWrite) : ScriptCall(bucket, mayWrite)
{
    public static BucketCommand[] Commands =>
    [
        new("EVAL.WRITE", -4, KeyUse.Edit, (bucket, args) => Run(bucket, args, mayWrite: true)),
        new("EVAL.READ", -4, KeyUse.Read, (bucket, args) => Run(bucket, args, mayWrite: false)),
    ];

    protected override Sliced<RedisReply> OnKeys(string name, ReadOnlyMemory<byte>[] words)
    {
        if (!BucketCommand.All.TryGetValue(name, out var command) || !command.IsForScripts) throw Unknown(name);
        if (command.Arity < 0 ? words.Length < -command.Arity : words.Length != command.Arity) throw WrongArity;

        Admit(command.Use, command.Grows, words);
        return command.Answer(bucket, new Arguments(IsFromAtomicPort ? DatabaseNumbers.FromAtomicPort(name, words) : words));
    }

    private static async Sliced<RedisReply> Run(DatabaseDraft bucket, Arguments args, bool mayWrite)
    {
        var replyBytesMax = bucket.ReplyBytesMax;
        bucket.ReplyBytesMax = Math.Max(replyBytesMax, bucket.Scripts?.ScriptBytesMax ?? 0);
        bucket.EarnWork();
        try
        {
            return await new BucketScript(bucket, mayWrite).Run(args);
        }
        finally
        {
            bucket.ReplyBytesMax = replyBytesMax;
        }
    }
}
