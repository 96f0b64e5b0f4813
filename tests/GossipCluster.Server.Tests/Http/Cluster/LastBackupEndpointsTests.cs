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
    [InlineData(-1, 26, false)]
    [InlineData(-27, 26, true)]
    [InlineData(-27, 0, false)]
    [InlineData(900, 0, false)]
    [InlineData(900, null, false)]
    public async Task A_backup_is_overdue_after_the_announced_hours_or_if_it_is_misdated(int ageHours, int? overdueHours, bool isOverdue)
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

    [Theory]
    [InlineData("""{"overdue_hours":26}""", 204, true)]
    [InlineData("""{"overdue_hours":28}""", 204, false)]
    [InlineData("""{"overdue_hours":0}""", 204, false)]
    [InlineData("""{"overdue_hours":-1}""", 400, true)]
    [InlineData("{}", 400, true)]
    public async Task A_schedule_that_never_works_is_overdue_from_its_first_announcement(string body, int status, bool isOverdue)
    {
        await AnnounceYesterdayAsync();

        var answer = await _node.PostAsync("/cluster/backup/expected", body);

        var overview = (await _node.GetAsync("/cluster/overview")).Body;
        Assert.Equal(status, answer.Status);
        Assert.Equal(isOverdue, overview.Contains("The backup is overdue.", StringComparison.Ordinal));
        Assert.Null(_node.Cluster.State.LastBackup);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_by_hand_gets_the_hours_of_the_schedule(bool isScheduleFirst)
    {
        if (isScheduleFirst) await AnnounceYesterdayAsync();
        await _node.PostAsync("/cluster/backup/verified", "{}");
        if (!isScheduleFirst) await AnnounceYesterdayAsync();

        Assert.Equal(26, _node.Cluster.State.LastBackup?.OverdueHours);
        Assert.Null(_node.Cluster.State.ExpectedBackup);
    }

    private async Task AnnounceYesterdayAsync()
    {
        var announcement = new MetadataProtocol.ExpectBackups(DateTimeOffset.UtcNow.AddHours(-27), 26);
        await _node.Cluster.ChangeAsync(announcement, TestContext.Current.CancellationToken);
    }
}
