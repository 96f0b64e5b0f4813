using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>A script in an atomic bucket. It can use every key there, whether it has declared it or not.</summary>
internal sealed class BucketScript(BucketDraft bucket, bool mayWrite) : ScriptCall(bucket, mayWrite)
{
    public static BucketCommand[] Commands =>
    [
        new("EVAL.WRITE", -4, KeyUse.Edit, (bucket, args) => new BucketScript(bucket, mayWrite: true).Run(args)),
        new("EVAL.READ", -4, KeyUse.Read, (bucket, args) => new BucketScript(bucket, mayWrite: false).Run(args)),
    ];

    protected override Sliced<RedisReply> OnKeys(string name, ReadOnlyMemory<byte>[] words)
    {
        if (!BucketCommand.All.TryGetValue(name, out var command) || !command.IsForScripts) throw Unknown(name);
        if (command.Arity < 0 ? words.Length < -command.Arity : words.Length != command.Arity) throw WrongArity;

        Admit(command.Use, command.Grows, words);
        return command.Answer(bucket, new Arguments(words));
    }
}
