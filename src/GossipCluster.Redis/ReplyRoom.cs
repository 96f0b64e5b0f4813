using GossipCluster.Core.Data.Types;

namespace GossipCluster.Redis;

/// <summary>Lets a node reserve memory for large replies before they are sent to it.</summary>
/// <remarks>
/// A command that needs more than the <see cref="RunCommands.Room"/> changes nothing, and ends the request with
/// <see cref="RedisReply.RoomNeeded"/>. A transaction is then refused as a whole. Between nodes the room is a command.
/// </remarks>
internal static class ReplyRoom
{
    internal const string Name = RunCommands.RoomCommand;

    private const string Sentence = OperationError.NeedsRoomSentence;

    internal static KeyCommand Command => new(Name, 3, KeyUse.Read, (key, args) =>
    {
        key.Room = args.NextInteger();
        return RedisReply.Ok;
    });

    /// <summary>Returns the reply if there is room for it. A command that changes the key calls this first.</summary>
    internal static RedisReply Require(this KeyDraft key, RedisReply reply)
    {
        key.Require(reply.Size);
        return reply;
    }

    /// <summary>Throws if there is no room for so many bytes.</summary>
    internal static void Require(this KeyDraft key, long bytes)
    {
        if (bytes > key.Room) throw new RedisCommandException(Sentence) { Reply = new RedisReply.RoomNeeded(bytes) };
    }

    /// <summary>Takes back a command that has run, because its reply needs so many bytes.</summary>
    internal static ScriptAbortedException Exceeded(long bytes) => new(Sentence) { Reply = new RedisReply.RoomNeeded(bytes) };
}
