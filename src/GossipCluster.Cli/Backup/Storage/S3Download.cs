using Amazon.Runtime;
using Amazon.S3.Model;

namespace GossipCluster.Cli.Backup.Storage;

/// <summary>Reads an object, and continues where a connection broke. The S3 client repeats a request only until its body begins.</summary>
/// <remarks>A restore reads only as fast as the cluster writes, and servers close connections that are idle.</remarks>
internal sealed class S3Download(S3Objects objects, string name) : ForwardStream
{
    private const int AttemptsMax = 5;
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private GetObjectResponse? _response;
    private string? _version;
    private long? _length;
    private long _offset;

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (buffer.IsEmpty || _offset == _length) return 0;
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            _response ??= await objects.GetAsync(name, _offset, _version, cancellationToken);
            _version ??= _response.ETag;
            if (_offset == 0 && _response.ContentLength > 0) _length = _response.ContentLength;
            if (await TryReadAsync(_response.ResponseStream, buffer, cancellationToken) is { } count)
            {
                _offset += count;
                return count;
            }

            _response.Dispose();
            _response = null;
        }

        throw new IOException($"Cannot read {objects.Address.UrlOf(name)}. The download broke off {AttemptsMax} times at byte {_offset}.");
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _response?.Dispose();
        base.Dispose(disposing);
    }

    private static async Task<int?> TryReadAsync(Stream body, Memory<byte> buffer, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(SilenceMax);
        try
        {
            return await body.ReadAsync(buffer, deadline.Token);
        }
        catch (Exception lost) when (lost is IOException or OperationCanceledException or AmazonClientException
            && !cancel.IsCancellationRequested)
        {
            return null;
        }
    }
}
