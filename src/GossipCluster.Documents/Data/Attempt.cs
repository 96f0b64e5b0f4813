using System.Buffers.Binary;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>What ends the receipt of an edit whose matches have found elements (see <see cref="UndoneAttempts"/>).</summary>
/// <param name="Matches">The hash of its <see cref="ElementMatches"/>.</param>
/// <param name="DelayMilliseconds">From the time in the id of the write until this attempt ran.</param>
/// <param name="HasReplaced">True if it has superseded a text or an edit in one. Without its versions, older values would show.</param>
internal readonly record struct Attempt(ulong Matches, int DelayMilliseconds, bool HasReplaced)
{
    private const int ByteCount = sizeof(ulong) + sizeof(int) + 1;

    /// <summary>Null if the receipt with this path has no such end.</summary>
    public static Attempt? Of(ReadOnlySpan<byte> receipt)
    {
        if (receipt.Length != WriteReceipt.PathBytes + ByteCount) return null;

        var end = receipt[WriteReceipt.PathBytes..];
        var delay = BinaryPrimitives.ReadInt32BigEndian(end[sizeof(ulong)..]);
        return new Attempt(BinaryPrimitives.ReadUInt64BigEndian(end), delay, HasReplaced: end[^1] != 0);
    }

    /// <summary>The attempt that is being staged; null if it has found no element.</summary>
    public static Attempt? Of(OperationStager stager, ElementMatches matches)
    {
        if (matches.Hash is not { } hash || stager.Ids.Id is not { } id) return null;

        var delay = Math.Clamp(stager.Context.Now.ToUnixTimeMilliseconds() - id.MadeAt, int.MinValue, int.MaxValue);
        return new Attempt(hash, (int)delay, new DocumentWriter(stager).Superseded.HasTakenFromText);
    }

    public byte[] ToBytes()
    {
        var bytes = new byte[ByteCount];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, Matches);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(ulong)), DelayMilliseconds);
        bytes[^1] = HasReplaced ? (byte)1 : (byte)0;
        return bytes;
    }
}
