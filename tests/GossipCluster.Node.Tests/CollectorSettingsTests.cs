using System.Text.Json;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Storage;

namespace GossipCluster.Node.Tests;

/// <summary>The settings of the garbage collector with which the standalone node starts.</summary>
public sealed class CollectorSettingsTests
{
    [Fact]
    public void The_buffers_of_frames_and_snapshots_are_not_large_objects()
    {
        var path = Path.Combine(AppContext.BaseDirectory, "GossipCluster.Node.runtimeconfig.json");
        using var config = JsonDocument.Parse(File.ReadAllText(path));
        var properties = config.RootElement.GetProperty("runtimeOptions").GetProperty("configProperties");

        // Buffers grow by doubling.
        var bufferBytes = 2 * Math.Max(new LinkOptions().FrameBytesMax, new StorageOptions().SnapshotChunkBytesMax);

        Assert.True(properties.GetProperty("System.GC.LOHThreshold").GetInt32() > bufferBytes);
    }
}
