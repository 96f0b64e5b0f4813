namespace GossipCluster.Core.Wire;

/// <summary>The state of a <see cref="WireReader"/>, for work that pauses. The reader itself can only exist on the stack.</summary>
internal sealed class WireCursor(ReadOnlyMemory<byte> bytes)
{
    private int _position;

    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>The first error; null if there is none.</summary>
    public WireError? Error { get; private set; }

    /// <summary>Returns a reader that continues where the last one was saved.</summary>
    public WireReader Open()
    {
        var reader = new WireReader(bytes.Span);
        reader.ReadBytes(_position);
        return reader;
    }

    /// <summary>Takes over the position and the error of a reader. Returns how many bytes it has read.</summary>
    public int Save(ref WireReader reader)
    {
        if (reader.Failed) Error ??= reader.Error;
        (var start, _position) = (_position, reader.Position);
        return _position - start;
    }

    /// <summary>Fails if bytes are left. Returns true if all were read without an error.</summary>
    public bool End(string expected)
    {
        if (_position < bytes.Length) Error ??= new WireError(expected, _position);
        return Error is null;
    }
}
