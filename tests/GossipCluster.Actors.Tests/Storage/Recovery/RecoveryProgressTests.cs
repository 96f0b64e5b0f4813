using GossipCluster.Actors.Storage.Recovery;

namespace GossipCluster.Actors.Tests.Storage.Recovery;

public sealed class RecoveryProgressTests
{
    private const long MiB = 1 << 20;

    private readonly List<string> _sentences = [];

    [Fact]
    public void Snapshots_and_log_count_by_their_sizes()
    {
        var progress = new RecoveryProgress(snapshotBytes: 60 * MiB, eventCount: 400, report => _sentences.Add(report.Sentence));

        progress.NoteFetched(events: 100, 10 * MiB);
        progress.NoteApplied(30 * MiB);
        progress.NoteApplied(1);

        Assert.Equal("Recovering data from disk: 30 % of about 100 MiB.", Assert.Single(_sentences));
    }

    [Fact]
    public void The_percentage_does_not_fall_if_later_events_are_larger()
    {
        List<double> shares = [];
        var progress = new RecoveryProgress(snapshotBytes: 0, eventCount: 2, report => shares.Add(report.Done));

        progress.NoteFetched(events: 1, MiB);
        progress.NoteApplied(MiB);
        progress.NoteFetched(events: 1, 99 * MiB);
        progress.NoteApplied(9 * MiB);
        progress.NoteApplied(90 * MiB);

        Assert.Equal([0.5, 1], shares);
    }
}
