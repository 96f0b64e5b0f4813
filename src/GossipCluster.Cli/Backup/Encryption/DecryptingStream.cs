using GossipCluster.Cli.Backup.Storage;

namespace GossipCluster.Cli.Backup.Encryption;

/// <summary>Reads a file of <see cref="SegmentCipher"/>. It returns no byte before the tag of its segment is checked.</summary>
/// <exception cref="InvalidDataException">The file was changed or cut off, or has another key or other associated data.</exception>
internal sealed class DecryptingStream(Stream source, byte[] mainKey, string associatedData) : ForwardStream
{
    // One more byte shows whether a segment is the last.
    private readonly byte[] _segment = new byte[SegmentCipher.SegmentBytes + 1];
    private SegmentCipher? _cipher;
    private ReadOnlyMemory<byte> _unread;
    private byte? _byteAhead;
    private bool _hasEnded;

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _cipher ??= await ReadHeaderAsync(cancellationToken);
        if (_unread.IsEmpty && !_hasEnded) await ReadSegmentAsync(_cipher, cancellationToken);

        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _cipher?.Dispose();
            source.Dispose();
        }

        base.Dispose(disposing);
    }

    private async Task<SegmentCipher> ReadHeaderAsync(CancellationToken cancel)
    {
        var length = await FillAsync(0, SegmentCipher.HeaderBytes, cancel);
        return new SegmentCipher(mainKey, associatedData, _segment[..length]);
    }

    private async ValueTask ReadSegmentAsync(SegmentCipher cipher, CancellationToken cancel)
    {
        if (_byteAhead is { } first) _segment[0] = first;
        var filled = await FillAsync(_byteAhead is null ? 0 : 1, cipher.NextBytes + 1, cancel);
        var isLast = filled <= cipher.NextBytes;
        var length = isLast ? filled : filled - 1;

        cipher.Decrypt(_segment.AsSpan(0, length), isLast);
        _unread = _segment.AsMemory(0, length - SegmentCipher.TagBytes);
        _byteAhead = isLast ? null : _segment[length];
        _hasEnded = isLast;
    }

    /// <summary>Returns how far the buffer is filled.</summary>
    private async ValueTask<int> FillAsync(int start, int end, CancellationToken cancel) =>
        start + await source.ReadAtLeastAsync(_segment.AsMemory(start..end), end - start, throwOnEndOfStream: false, cancel);
}
