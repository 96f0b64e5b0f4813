using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>A frame that is being put together. It refers to the bytes of its messages, so that they are copied only into the buffer of the connection.</summary>
internal sealed class OutgoingFrame
{
    private readonly List<ReadOnlyMemory<byte>> _parts = [];
    private int _headsAdded;

    /// <summary>For the heads of the frame and of fragments. Call <see cref="AddHead"/> after each.</summary>
    public WireWriter Heads { get; } = new();

    public int Length { get; private set; }

    public ReadOnlySpan<ReadOnlyMemory<byte>> Parts => System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_parts);

    public void Clear()
    {
        _parts.Clear();
        Heads.Clear();
        (Length, _headsAdded) = (0, 0);
    }

    public void AddHead()
    {
        Add(Heads.From(_headsAdded));
        _headsAdded = Heads.Length;
    }

    public void Add(ReadOnlyMemory<byte> bytes)
    {
        _parts.Add(bytes);
        Length += bytes.Length;
    }

    public byte[] ToArray()
    {
        var whole = new WireWriter(Length);
        foreach (var part in _parts) whole.WriteBytes(part.Span);
        return whole.Finish();
    }
}
