using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Tests;

public sealed class PreflightTests
{
    [Fact]
    public void Other_users_of_the_machine_cannot_read_a_new_data_directory()
    {
        var folder = Directory.CreateTempSubdirectory("gossip-preflight-").FullName;
        try
        {
            var data = Path.Combine(folder, "data");

            // The process records its start first.
            StartHistory.Add(data, DateTimeOffset.UnixEpoch);
            Assert.Empty(Preflight.ErrorsOf(new NodeOptions { Name = "n1", Http = "http://127.0.0.1:0", Remote = "127.0.0.1:0", Data = data }));
            Assert.Equal("700", Platform.ModeOf(data));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
