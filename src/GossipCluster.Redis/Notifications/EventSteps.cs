using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Notifications;

/// <summary>Steps that say to which command on several keys they belong, because their events depend on that.</summary>
/// <remarks>Plain databases use them only while notifications are on.</remarks>
public static class EventSteps
{
    /// <summary>Deletes a key without an event, as a flush does.</summary>
    public const string Flush = "FLUSH.KEY";

    /// <summary>The event of a stored result, until it gets the name of its command.</summary>
    internal const string Stored = "store";

    private const string StoreFor = "STORE.FOR";

    internal static KeyCommand[] Commands =>
    [
        new(Flush, 2, KeyUse.Edit, async (key, _) => RedisReply.Of(await key.Delete())) { HasEvents = false },
        new(StoreFor, -4, KeyUse.Edit, Store) { Grows = true, HasEvents = false },
    ];

    /// <summary>The plan that stores the result of a command, with the event of that command.</summary>
    public static KeyPlan For(string command, KeyPlan store)
    {
        ArgumentNullException.ThrowIfNull(store);
        if (store.Steps is not [{ Command.Name: "S.STORE" or "Z.STORE" } step]) return store;

        return new KeyPlan([KeyStep.Of(StoreFor, step.Key, [RedisText.WordOf(command), step.Command.Word, .. step.Args])], store.Combine);
    }

    /// <summary>Leaves all events but <see cref="Stored"/> as they are.</summary>
    internal static KeyEvent NameAfter(string command, KeyEvent step)
    {
        if (step.Name != Stored) return step;

        return step with { Name = command is "GEORADIUS" or "GEORADIUSBYMEMBER" ? "georadiusstore" : command.ToLowerInvariant() };
    }

    private static async Sliced<RedisReply> Store(KeyDraft key, Arguments args)
    {
        var command = args.NextWord();
        var step = new Arguments(args.Rest());
        if (step.Name is not ("S.STORE" or "Z.STORE")) throw RedisCommandException.Syntax;

        var reply = await KeyCommand.All[step.Name].Run(key, step);
        if (key.Events?.All is [.., var last] events) events[^1] = NameAfter(command, last);
        return reply;
    }
}
