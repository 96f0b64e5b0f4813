using System.Net;
using System.Text;

namespace GossipCluster.EndToEnd.Tests.Deciding;

/// <summary>Locks in etcd, each step one transaction over gRPC. They have no lease, which saves etcd some work.</summary>
/// <remarks>The numbers are those of TxnRequest, Compare and RequestOp in etcd's API. All messages are shorter than 128 bytes.</remarks>
internal sealed class EtcdLocks(int port) : ILocks
{
    private readonly Uri _url = new($"http://127.0.0.1:{port}/etcdserverpb.KV/Txn");

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        DefaultRequestVersion = HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    /// <summary>If the revision that created the key is 0, puts it.</summary>
    public Task<bool> TryTakeAsync(string key, string owner) =>
        RunAsync([.. Number(2, 1), .. Text(3, key), .. Number(5, 0)], Field(2, [.. Text(1, key), .. Text(2, owner)]));

    /// <summary>If the value is the owner, deletes the key.</summary>
    public Task<bool> ReleaseAsync(string key, string owner) =>
        RunAsync([.. Number(2, 3), .. Text(3, key), .. Text(7, owner)], Field(3, Text(1, key)));

    public void Dispose() => _http.Dispose();

    private static byte[] Number(int field, byte value) => [(byte)(field << 3), value];

    private static byte[] Text(int field, string text) => Field(field, Encoding.ASCII.GetBytes(text));

    private static byte[] Field(int field, byte[] content) => [(byte)((field << 3) | 2), (byte)content.Length, .. content];

    private async Task<bool> RunAsync(byte[] condition, byte[] change)
    {
        byte[] message = [.. Field(1, condition), .. Field(2, change)];
        using var frame = new ByteArrayContent([0, 0, 0, 0, (byte)message.Length, .. message]);
        frame.Headers.ContentType = new("application/grpc");
        using var response = await _http.PostAsync(_url, frame);

        // After the frame's five bytes come the response's header, and then "succeeded" if it is true.
        return await response.Content.ReadAsByteArrayAsync() is [_, _, _, _, _, _, var headerBytes, .. var rest]
            ? rest.AsSpan(headerBytes).StartsWith(Number(2, 1))
            : throw new IOException($"etcd: {response.Headers}{response.TrailingHeaders}");
    }
}
