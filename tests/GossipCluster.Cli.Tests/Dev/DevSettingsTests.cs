using GossipCluster.Cli.Dev;
using GossipCluster.Cli.Palettes;

namespace GossipCluster.Cli.Tests.Dev;

public sealed class DevSettingsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-test-").FullName;

    [Fact]
    public void The_defaults_are_valid() => Assert.Empty(Settings().Problems());

    [Theory]
    [InlineData(0, 8091, 4053, "--nodes must be 1 to 9, not 0.")]
    [InlineData(10, 8091, 4053, "--nodes must be 1 to 9, not 10.")]
    [InlineData(3, 0, 4053, "--port 0 is out of range: 3 consecutive ports between 1 and 65535 are needed.")]
    [InlineData(3, 65_534, 4053, "--port 65534 is out of range: 3 consecutive ports between 1 and 65535 are needed.")]
    [InlineData(3, 8091, 70_000, "--remote-port 70000 is out of range: 3 consecutive ports between 1 and 65535 are needed.")]
    [InlineData(3, 8091, 8093, "The port ranges of --port and --remote-port overlap. Each range has one port for each node.")]
    [InlineData(3, 8093, 8091, "The port ranges of --port and --remote-port overlap. Each range has one port for each node.")]
    public void Invalid_settings_are_reported(int nodes, int port, int remotePort, string sentence)
    {
        var settings = Settings() with { NodeCount = nodes, HttpPort = port, RemotePort = remotePort };

        Assert.Equal([sentence], settings.Problems());
    }

    [Theory]
    [InlineData(-1, "must be 0 to 65535")]
    [InlineData(65_536, "must be 0 to 65535")]
    [InlineData(8093, "is a port of a node")]
    [InlineData(4053, "is a port of a node")]
    [InlineData(6380, "is a port of a node")]
    public void An_invalid_port_for_the_dashboard_is_reported(int port, string cause) =>
        Assert.Contains(cause, Assert.Single((Settings() with { RedisPort = 6379, DashboardPort = port }).Problems()));

    [Fact]
    public void Neighbouring_ports_do_not_overlap() => Assert.Empty((Settings() with { HttpPort = 8091, RemotePort = 8094 }).Problems());

    [Fact]
    public void Nodes_whose_data_would_be_missing_are_named_except_for_a_fresh_start()
    {
        foreach (var node in (string[])["n1", "n4", "n5"]) Directory.CreateDirectory(Path.Combine(_folder, node));

        Assert.Equal(["n4", "n5"], Settings().LeftOut());
        Assert.Empty((Settings() with { NodeCount = 5 }).LeftOut());
        Assert.Empty((Settings() with { Fresh = true }).LeftOut());
    }

    [Fact]
    public void Only_one_command_at_a_time_can_use_a_folder()
    {
        using var first = DataFolder.Open(Settings());

        var refused = Assert.Throws<CommandException>(() => DataFolder.Open(Settings()));

        Assert.Contains("is in use by another 'gossip dev'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_fresh_start_deletes_only_what_the_command_created()
    {
        Directory.CreateDirectory(Path.Combine(_folder, "n1", "journal"));
        File.WriteAllText(Path.Combine(_folder, "letter.txt"), "keep");

        using var folder = DataFolder.Open(Settings() with { Fresh = true });

        Assert.False(Directory.Exists(Path.Combine(_folder, "n1")));
        Assert.True(File.Exists(Path.Combine(_folder, "letter.txt")));
    }

    [Theory]
    [InlineData("eu,eu", 0, "--regions must be different names with commas between them, such as eu,us.")]
    [InlineData("eu,", 0, "--regions must be different names with commas between them, such as eu,us.")]
    [InlineData("a,b,c,d", 0, "--nodes must be at least 4: one for each region.")]
    [InlineData("eu", 80, "--latency needs at least two --regions.")]
    [InlineData("eu,us", 501, "--latency must be at most 500ms.")]
    public void Invalid_regions_are_reported(string regions, int latencyMs, string sentence)
    {
        var settings = Settings() with { Regions = regions.Split(','), Latency = TimeSpan.FromMilliseconds(latencyMs) };

        Assert.Equal([sentence], settings.Problems());
    }

    [Fact]
    public void The_first_nodes_are_in_the_first_region() => Assert.Equal(
        ["eu", "eu", "eu", "us", "us"],
        Enumerable.Range(0, 5).Select((Settings() with { NodeCount = 5, Regions = ["eu", "us"] }).RegionOf));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private DevSettings Settings() => new(3, 8091, 4053, _folder, Fresh: false, TimeSpan.FromMinutes(1), OutputFormat.Text);
}
