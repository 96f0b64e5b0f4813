namespace GossipCluster.Redis.Atomic;

/// <summary>What a blocking command waits for after it has found nothing.</summary>
/// <remarks>Only <see cref="Question"/> waits, and it changes nothing. So a pop whose client or node leaves loses no element.</remarks>
/// <param name="Keys">It can continue when one of these is ready.</param>
/// <param name="Type">The reply to TYPE for a key that is ready.</param>
/// <param name="Timeout">Infinite for none.</param>
public sealed record Blocking(IReadOnlyList<ReadOnlyMemory<byte>> Keys, string Type, TimeSpan Timeout)
{
    /// <summary>The command that replies with the last id of a stream.</summary>
    public const string LastId = "X.LAST";

    /// <summary>For XREAD: the ids after which the client reads, which are the last words of its command. Otherwise null.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>>? Ids { get; init; }

    /// <summary>For XREADGROUP: the name of the group, and the most entries of one read. Otherwise null.</summary>
    public (ReadOnlyMemory<byte> Name, long Count)? Group { get; init; }

    /// <summary>Clients that wait on one key compete for its elements if they have the same queue.</summary>
    public string Queue => Group is { } group ? $"{Type} {Convert.ToBase64String(group.Name.Span)}" : Type;

    /// <summary>The pop, if its elements must be put back for a client that has left. Otherwise null.</summary>
    public Pop? Pop { get; init; }

    /// <summary>True for a move. It waits with a <see cref="PendingMove"/>, and needs no <see cref="Question"/>.</summary>
    public bool IsMove { get; init; }

    /// <summary>The words of a command that replies how many clients should try again: 0 if no key became ready while it waited.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Question => Group is { } group
        ? [RedisText.WordOf(WaitCommands.GroupReady), group.Name, RedisText.WordOf(group.Count), .. Keys]
        : [RedisText.WordOf(WaitCommands.Ready), .. Keys.SelectMany((key, i) => new[] { key, Ids?[i] ?? RedisText.WordOf(Type) })];

    internal static Blocking Of(Pop pop) => new(pop.Keys, pop.Type, pop.Timeout!.Value) { Pop = pop };
}
