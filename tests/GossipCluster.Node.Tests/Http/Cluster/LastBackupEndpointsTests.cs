using System.Text.Json;
using GossipCluster.Actors.Metadata;

namespace GossipCluster.Node.Tests.Http.Cluster;

public sealed class LastBackupEndpointsTests : IAsyncLifetime
{
    private readonly MemoryNode _node = new() { Cluster = new MemoryCluster(16, "b") };

    public ValueTask InitializeAsync() => _node.InitializeAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData(25, 26, false)]
    [InlineData(27, 26, true)]
    [InlineData(-27, 26, false)]
    [InlineData(900, 0, false)]
    [InlineData(900, null, false)]
    public async Task A_backup_is_overdue_only_after_the_announced_hours(int ageHours, int? overdueHours, bool isOverdue)
    {
        var note = new MetadataProtocol.NoteBackup(DateTimeOffset.UtcNow.AddHours(-ageHours), overdueHours);
        await _node.Cluster.ChangeAsync(note, TestContext.Current.CancellationToken);

        var self = JsonElement.Parse((await _node.GetAsync("/cluster/self")).Body);
        var overview = (await _node.GetAsync("/cluster/overview")).Body;

        Assert.Equal(isOverdue, self.GetProperty("last_backup").GetProperty("overdue").GetBoolean());
        Assert.Equal(isOverdue, overview.Contains("The backup is overdue.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("{}", 204, 26)]
    [InlineData("""{"overdue_hours":0}""", 204, 0)]
    [InlineData("""{"overdue_hours":-1}""", 400, 26)]
    public async Task The_hours_stay_until_a_report_changes_them(string body, int status, long hours)
    {
        await _node.PostAsync("/cluster/backup/verified", """{"overdue_hours":26}""");

        var answer = await _node.PostAsync("/cluster/backup/verified", body);

        Assert.Equal(status, answer.Status);
        Assert.Equal(hours, _node.Cluster.State.LastBackup?.OverdueHours);
    }
}
