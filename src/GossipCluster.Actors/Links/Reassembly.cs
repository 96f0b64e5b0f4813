using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>Puts a peer's large messages together from their fragments: one message at a time in each lane. Fragments must arrive in order.</summary>
/// <remarks>Memory grows with the bytes that arrive, not with the size that the peer announces.</remarks>
/// <param name="messageBytesMax">The size of the largest message.</param>
/// <param name="room">The memory for the unfinished messages of all peers.</param>
internal sealed class Reassembly(int messageBytesMax, ReassemblyRoom room)
{
    private const int FirstBytes = 64 << 10;

    // Enough for the replica, the type and the call of a message.
    private const int StartBytes = 32;

    private readonly Gathering[] _lanes = new Gathering[2];

    /// <summary>The size of the last message that was too large; 0 for none.</summary>
    public int TooLarge { get; set; }

    /// <summary>The first bytes of the message that the last fragment found no memory for; otherwise empty.</summary>
    public ReadOnlyMemory<byte> RefusedStart { get; private set; }

    public void Clear()
    {
        foreach (ref var gathering in _lanes.AsSpan()) Drop(ref gathering);
    }

    /// <summary>Receives a fragment. True if it completes its message.</summary>
    public bool Take(ReadOnlySpan<byte> fragment, out byte kind, out ReadOnlyMemory<byte> body)
    {
        body = default;
        RefusedStart = default;
        var reader = new WireReader(fragment);
        var stream = reader.ReadVarint();
        kind = reader.ReadByte();
        var total = reader.ReadInt(int.MaxValue, "the size of a message");
        var offset = reader.ReadInt(total, "an offset within the message");
        var part = reader.ReadBytes(reader.Remaining);
        if (reader.Failed || part.IsEmpty || part.Length > total - offset || total > messageBytesMax)
        {
            if (!reader.Failed && total > messageBytesMax) TooLarge = total;
            return false;
        }

        ref var gathering = ref _lanes[stream & 1];
        if (offset == 0)
        {
            Drop(ref gathering);
            gathering = new Gathering { Stream = stream, Total = total, Bytes = [] };
        }

        if (gathering.Bytes is null || gathering.Stream != stream || gathering.Filled != offset || gathering.Total != total)
        {
            Drop(ref gathering);
            return false;
        }

        if (!MakeRoom(ref gathering, offset + part.Length))
        {
            var start = offset == 0 ? part : gathering.Bytes.AsSpan(0, offset);
            RefusedStart = start[..Math.Min(start.Length, StartBytes)].ToArray();
            Drop(ref gathering);
            return false;
        }

        part.CopyTo(gathering.Bytes.AsSpan(offset));
        gathering.Filled += part.Length;
        if (gathering.Filled < total) return false;
        body = gathering.Bytes.AsMemory(0, total);
        Drop(ref gathering);
        return true;
    }

    private bool MakeRoom(ref Gathering gathering, int bytes)
    {
        var now = gathering.Bytes!.Length;
        if (now >= bytes) return true;
        var next = Math.Min(gathering.Total, Math.Max(bytes, Math.Max(FirstBytes, (int)Math.Min(int.MaxValue, 2L * now))));
        if (!room.TryTake(next - now)) return false;
        gathering.Bytes = LargeBytes.CopyOf(gathering.Bytes, next);
        return true;
    }

    private void Drop(ref Gathering gathering)
    {
        room.Return(gathering.Bytes?.Length ?? 0);
        gathering = default;
    }

    /// <summary>A message of which some fragments have arrived.</summary>
    private struct Gathering
    {
        public ulong Stream;
        public int Total;
        public byte[]? Bytes;
        public int Filled;
    }
}

/// <summary>The memory for unfinished messages, shared by the links to all peers. Beyond it, messages are dropped; later syncs transfer their content.</summary>
internal sealed class ReassemblyRoom(long bytesMax, LinkMemory? memory = null)
{
    public long Bytes { get; private set; }

    public bool TryTake(int bytes)
    {
        if (Bytes + bytes > bytesMax || memory?.HasRoomFor(bytes) == false) return false;
        Bytes += bytes;
        return true;
    }

    public void Return(int bytes) => Bytes -= bytes;
}
