using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Documents;

public sealed class ValueStorageTests : IDisposable
{
    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("documents")]
    [InlineData("archive")]
    public async Task The_storage_stays_until_it_is_changed_although_each_start_declares_the_type_again(string type)
    {
        await _node.Client.CreateAtomicTypeAsync("archive", "document", Cancel);

        await _node.Client.SetStorageAsync(type, ValueStorage.Disk, Cancel);
        await _node.Client.CreateAtomicTypeAsync("archive", "document", Cancel);
        Assert.Equal("disk", await StorageOfAsync(type));

        await _node.Client.SetStorageAsync(type, ValueStorage.Memory, Cancel);
        Assert.Null(await StorageOfAsync(type));
    }

    [Fact]
    public async Task An_unknown_type_is_refused()
    {
        var refused = await Assert.ThrowsAsync<GossipClusterException>(
            () => _node.Client.SetStorageAsync("archve", ValueStorage.Disk, Cancel));

        Assert.Contains("archve", refused.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _node.Dispose();

    private async Task<string?> StorageOfAsync(string type)
    {
        var answer = await ((GossipClusterClient)_node.Client).JsonAsync(HttpMethod.Get, $"/types/{type}/props", cancel: Cancel);
        return answer.GetProperty("props").TryGetProperty("storage", out var storage) ? storage.GetString() : null;
    }
}
