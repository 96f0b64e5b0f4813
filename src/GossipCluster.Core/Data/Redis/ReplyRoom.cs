using System.Globalization;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Redis;

/// <summary>Lets a node reserve memory for large replies before they are sent to it.</summary>
/// <remarks>
/// A command that needs more than the <see cref="Operation.RunCommands.Room"/> changes nothing, replies with its size, and ends the
/// request. A transaction is then refused as a whole. Between nodes the room is a command. A node that does not know it replies with an
/// error, and runs the others without a limit.
/// </remarks>
public static class ReplyRoom
{
    internal const string Name = Operation.RunCommands.RoomCommand;

    private const string Code = "LARGE ";

    /// <summary>The room that an error asks for; null for any other error.</summary>
    public static long? NeededBy(string error) =>
        error.StartsWith(Code, StringComparison.Ordinal) ? long.Parse(error.AsSpan(Code.Length), CultureInfo.InvariantCulture) : null;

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
        if (bytes > key.Room) throw new RedisCommandException(ErrorFor(bytes));
    }

    /// <summary>The error that asks for so much room.</summary>
    internal static string ErrorFor(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{Code}{bytes}");
}
