using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Backup.Storage;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Client;
using static GossipCluster.Cli.Tests.Backup.SampleBackups;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Backups of a scripted cluster whose clock shows the given days. The clock of this machine is years ahead of it.</summary>
public sealed class WrongClockTests : IDisposable
{
    private static readonly Retention ThreeDays = new(Days: 3, FullCount: 1);

    private readonly Scratch _scratch = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private BackupFolder Folder => new(_scratch.PathOf(string.Empty));

    [Theory]
    [InlineData("1 2 3 4 5", "3 4 5")]
    [InlineData("1 2 368", "1 2 368")]
    [InlineData("1 2 368 369", "2 368 369")]
    [InlineData("1 2 368 3", "1 2 368 3")]
    [InlineData("1 368 3 4 5 6", "4 5 6")]
    [InlineData("1 2 -365", "1 2 -365")]
    [InlineData("1 2 -365 3", "1 2 -365 3")]
    [InlineData("1 -365 3 4 5 6", "4 5 6")]
    public async Task The_last_days_stay_and_the_last_backup_is_the_newest(string days, string kept)
    {
        foreach (var day in days.Split(' ').Select(int.Parse))
        {
            await BackUpAsync(day, isFull: true);
            Assert.Equal(day, DayIn((await Folder.ReadAsync(Cancel)).ChainOf(null)[0]));
        }

        Assert.Equal(kept, string.Join(' ', (await Folder.ReadAsync(Cancel)).All.Select(DayIn)));
    }

    [Fact]
    public async Task After_a_backup_from_the_future_one_is_full_and_the_next_builds_on_that()
    {
        await Folder.AddAsync(368);

        await BackUpAsync(2, isFull: false);
        await BackUpAsync(3, isFull: false);

        Assert.Equal([3, 2], (await Folder.ReadAsync(Cancel)).ChainOf(null).Select(DayIn));
    }

    [Theory]
    [InlineData(368)]
    [InlineData(-365)]
    public async Task Pruning_alone_keeps_the_last_days(int today)
    {
        for (var day = 1; day <= 3; day++) await Folder.AddAsync(day);

        Assert.Empty(await new PruneRun(Folder, ThreeDays, _ => { }).PlanAsync(TimeOf(today), Cancel));
    }

    public void Dispose() => _scratch.Dispose();

    private static int DayIn(BackupManifest backup) => (BackupNames.TimeOf(backup.Id).Date - TimeOf(0).Date).Days;

    private async Task BackUpAsync(int day, bool isFull)
    {
        // Each day is a minute later, so that no age is exactly at the limit.
        var time = TimeOf(day).AddMinutes(Math.Abs(day));
        var options = new GossipClusterClientOptions { Nodes = [new Uri("http://127.0.0.1:1")], Handler = () => new Node(time) };
        using var node = new GossipClusterClient(options);
        await new BackupJob(node, Folder, new BackupPolicy(isFull ? ThreeDays : null), _ => { }).RunAsync(isFull, Cancel);
    }

    private sealed class Node(DateTimeOffset time) : HttpMessageHandler
    {
        private const string Cluster = """{"cluster":"c","partitions":[],"types":[],"buckets":[],"members":[]}""";

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent(Cluster), Headers = { Date = time } });
    }
}
