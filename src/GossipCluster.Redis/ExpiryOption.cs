using GossipCluster.Core.Data.Types;

namespace GossipCluster.Redis;

/// <summary>The option of SET or GETEX that says when the key expires. It may be repeated, and only its last number is parsed.</summary>
internal readonly record struct ExpiryOption(string? Name, ReadOnlyMemory<byte> Number)
{
    public const string Keep = "KEEPTTL";
    public const string Persist = "PERSIST";

    /// <summary>Reads the next option, which must not contradict this one.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="withoutNumber"><see cref="Keep"/> or <see cref="Persist"/>, whichever the command has.</param>
    public ExpiryOption ReadNext(Arguments args, string withoutNumber)
    {
        var name = args.NextWord();
        if (Name is not null && Name != name) throw RedisCommandException.Syntax;
        if (name == withoutNumber) return new ExpiryOption(name, default);
        return name is "EX" or "PX" or "EXAT" or "PXAT" ? new ExpiryOption(name, args.Next()) : throw RedisCommandException.Syntax;
    }

    /// <summary>The time from now; null if the key keeps its own.</summary>
    public TimeSpan? TimeToLiveOf(KeyDraft key, Arguments args) => Name switch
    {
        null => key.DefaultTimeToLive,
        Keep => null,
        Persist => TimeToLive.Never,
        _ => ExpiryCommands.TimeOf(key, args, Name, Number),
    };
}
