using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup.Encryption;

/// <summary>Writes a file of <see cref="SegmentCipher"/>. Disposing writes the last segment, and closes the target.</summary>
internal sealed class EncryptingStream : ForwardStream
{
    private readonly Stream _target;
    private readonly SegmentCipher _cipher;
    private readonly byte[] _segment = new byte[SegmentCipher.SegmentBytes];
    private int _length;
    private bool _isClosed;

    public EncryptingStream(Stream target, byte[] mainKey, string associatedData, byte[] header)
    {
        _target = target;
        _cipher = new SegmentCipher(mainKey, associatedData, header);
        target.Write(header);
    }

    public override bool CanWrite => !_isClosed;

    private int Room => _cipher.NextBytes - SegmentCipher.TagBytes - _length;

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            // A full segment waits for more data, because it may be the last.
            if (Room == 0) WriteSegment(isLast: false);

            var count = Math.Min(Room, buffer.Length);
            buffer[..count].CopyTo(_segment.AsSpan(_length));
            _length += count;
            buffer = buffer[count..];
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && !_isClosed)
        {
            _isClosed = true;
            using (_target)
            using (_cipher)
            {
                WriteSegment(isLast: true);
            }
        }

        base.Dispose(disposing);
    }

    private void WriteSegment(bool isLast)
    {
        var segment = _segment.AsSpan(0, _length + SegmentCipher.TagBytes);
        _length = 0;
        _cipher.Encrypt(segment, isLast);
        _target.Write(segment);
    }
}
