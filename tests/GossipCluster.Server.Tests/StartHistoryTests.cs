namespace GossipCluster.Node.Tests;

public sealed class StartHistoryTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("gossip-starts-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void The_last_ten_starts_are_remembered()
    {
        var first = DateTimeOffset.FromUnixTimeMilliseconds(1_790_000_000_000);

        for (var start = 0; start < 13; start++) StartHistory.Add(_directory, first.AddMinutes(start));

        Assert.Equal(Enumerable.Range(3, 10).Select(start => first.AddMinutes(start)), StartHistory.Read(_directory));
    }

    [Fact]
    public void A_damaged_or_unwritable_file_counts_as_no_history()
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds(1_790_000_000_000);
        File.WriteAllText(Path.Combine(_directory, "starts"), "no number\n99999999999999999\n-4\n");

        StartHistory.Add(_directory, now);
        Assert.Equal([now], StartHistory.Read(_directory));

        var file = Path.Combine(_directory, "starts");
        StartHistory.Add(file, now);
        Assert.Empty(StartHistory.Read(file));
        Assert.Equal([now], StartHistory.Read(_directory));
    }
}
