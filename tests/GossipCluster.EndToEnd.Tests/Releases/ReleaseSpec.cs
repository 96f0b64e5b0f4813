using System.Net.Sockets;
using System.Text;
using GossipCluster.Actors.Links;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Wire;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Network;
using GossipCluster.Node.Settings;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>This version reads the data of each release, and the messages of those from 0.5 on.</summary>
public sealed class ReleaseSpec : ClusterTest
{
    /// <summary>The first format. Its data is promised to open, but not its contexts.</summary>
    private const string First = "6db27b2";

    /// <summary>Release 0.3, cab719bd, has the same formats and capabilities as this recording.</summary>
    private const string WithRegions = "2d8c811";

    private const string Previous = "0.6";

    private const string DecidingRead = "/types/sets/buckets/b/datatypes/early?r=decide";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private PostgresDatabase? _database;

    public static TheoryData<string> Releases => ["0.1", "3072a2a", WithRegions, "0.4", "0.5", Previous, "0.7"];

    public static TheoryData<string> ReleasesBeforePrevious => [First, "0.1", "3072a2a", WithRegions, "0.4", "0.5"];

    public static TheoryData<string> ReleasesWithBackupsAndTables => ["3072a2a", WithRegions, "0.4", "0.5", Previous, "0.7"];

    [Theory]
    [InlineData("0.5")]
    [InlineData(Previous)]
    [InlineData("0.7")]
    public void Its_messages_can_be_read(string release) => Assert.All(
        File.ReadLines(Recording.Of(release).PathOf("frames.txt")).Select(line => line.Split(' ')),
        row => Assert.Equal(row[0].Split(','), RecordedFrame.KindsIn(Convert.FromHexString(row[1]))));

    /// <summary>When a node writes snapshots depends on timing, so a recording could lack them.</summary>
    [Theory]
    [InlineData(First)]
    [MemberData(nameof(Releases))]
    public void Its_recording_has_early_keys_in_snapshots_and_late_keys_in_the_log(string release)
    {
        var recording = Recording.Of(release);
        string[] sqlite = [.. recording.Lines("n1.log.sql"), .. recording.Lines("n1.snapshots.sql")];
        string[][] databases = recording.Lines(PostgresDump.FileName) is [_, ..] postgres ? [sqlite, postgres] : [sqlite];

        Assert.All(databases, rows =>
        {
            Assert.Contains(rows, row => Has(row, "snapshots", "early"u8));
            Assert.Contains(rows, row => Has(row, "commit_log", "late"u8));
        });

        static bool Has(string row, string table, ReadOnlySpan<byte> key) => row.Contains(table, StringComparison.Ordinal)
            && row.Contains(Convert.ToHexString(key), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether a value moves to the disk depends on the heap, so a recording could lack such values.</summary>
    [Fact]
    public void The_recording_of_the_first_release_with_values_on_disk_has_some() => Assert.Contains(
        Recording.Of("0.7").Lines("n1.values.sql"),
        row => row.Contains(Convert.ToHexString("Lorem ipsum"u8), StringComparison.OrdinalIgnoreCase));

    /// <summary>The node runs alone, so that no other node can supply what it fails to read.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Its_data_directory_opens_whole(string release)
    {
        var recording = Recording.Of(release);

        var node = await OpenAsync(recording);

        await recording.AssertAnswersAsync(node);
        await recording.AssertTokensAsync(node);
        await AssertWritesBuildOnTheDataAsync(node, recording.Rows("answers.txt", 2).Select(row => row[0]));
    }

    /// <summary>Two nodes run, because each read of an atomic bucket needs a majority.</summary>
    [Theory]
    [InlineData("0.4")]
    [InlineData("0.5")]
    [InlineData("0.6")]
    [InlineData("0.7")]
    public async Task Its_atomic_buckets_open_whole(string release)
    {
        var recording = Recording.Of(release);
        var cluster = Start(3, PlanOf(recording, isOpen: true));

        foreach (var node in cluster.Take(2)) await RestoreAsync(recording, node);
        foreach (var node in cluster.Take(2)) await node.WaitReadyAsync(Patience, Cancel);

        Assert.NotEmpty(recording.Lines(AtomicSample.FileName));
        await recording.AssertAtomicAnswersAsync(cluster[0]);
        await AtomicSample.AssertWritesBuildOnTheDataAsync(cluster[1], "early");
        await AtomicSample.AssertWritesBuildOnTheDataAsync(cluster[1], "late");
        if (Version.Parse(release) < new Version(0, 6)) return;

        await AtomicSample.AssertGroupsAndBitsGoOnAsync(cluster[1], "early");
        await AtomicSample.AssertGroupsAndBitsGoOnAsync(cluster[1], "late");
        await SearchSample.AssertWritesBuildOnTheDataAsync(cluster[1]);
        Assert.Contains("gxE", await cluster[1].RedisAsync("CONFIG GET notify-keyspace-events"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.5")]
    [InlineData("0.6")]
    [InlineData("0.7")]
    public async Task The_file_of_its_device_opens_whole_and_each_change_counts_once(string release)
    {
        TakesLong(inEveryFifth: true);
        var recording = Recording.Of(release);
        var cluster = Start(3, PlanOf(recording, isOpen: true));

        foreach (var node in cluster) await RestoreAsync(recording, node);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await DeviceSample.Plain.AssertSyncsAsync(recording, cluster);
        if (Version.Parse(release) >= new Version(0, 6)) await DeviceSample.EncryptedSelection.AssertSyncsAsync(recording, cluster);
    }

    [Fact]
    public async Task Data_of_the_first_format_opens_whole_and_its_contexts_are_refused_with_a_reason()
    {
        var recording = Recording.Of(First);

        var node = await OpenAsync(recording);

        await recording.AssertAnswersAsync(node, withContexts: false);
        var refused = await node.GetAsync(recording.Rows("answers.txt", 2).First()[0]);
        Assert.Equal(400, refused.Status);
        Assert.StartsWith("The context is damaged, or was made for another key", refused.Body, StringComparison.Ordinal);
        await AssertWritesBuildOnTheDataAsync(node, paths: []);
    }

    [Theory]
    [MemberData(nameof(ReleasesBeforePrevious))]
    public async Task Its_cluster_starts_after_a_stop_of_all_nodes_and_decides(string release)
    {
        TakesLong(inEveryFifth: release == WithRegions);
        var recording = Recording.Of(release);
        var cluster = Start(3, PlanOf(recording, isOpen: true));

        foreach (var node in cluster) await RestoreAsync(recording, node);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await RollingUpgrade.AssertCopiesAreEqualAsync(cluster, Cancel);
        foreach (var node in cluster) await recording.AssertAnswersAsync(node, withContexts: release != First);
        await Eventually.EqualAsync(200, async _ => (await cluster[0].GetAsync(DecidingRead)).Status, Patience, Cancel);
    }

    /// <summary>The test plays a member that still runs the release. Its frames have no origin and no time of day.</summary>
    [Fact]
    public async Task A_node_that_skips_a_release_beside_running_members_ends_and_says_what_to_do()
    {
        var recording = Recording.Of("0.1");
        var node = await OpenAsync(recording);
        var port = new NodePort(identity: null, messageBytesMax: 1 << 20, Patience);
        var frame = new WireWriter();
        new FrameHead(NodeName.Of("n2"), NodeName.Of("n1"), Incarnation: 1, 0, 0, 0, TimeSpan.Zero, TimeSpan.Zero, "").Write(frame);

        await Eventually.EqualAsync(false, _ => SendHeartbeatAsync(), Patience, Cancel);

        Assert.Equal(3, await node.ExitCodeAsync(Patience, Cancel));
        var log = await node.LogAsync(Cancel);
        Assert.Contains("members have version 0.5 or older: n2. This version runs only beside 0.6", log, StringComparison.Ordinal);

        // The node closes connections on which it has accepted nothing. Returns false once it has closed its port.
        async Task<bool> SendHeartbeatAsync()
        {
            try
            {
                var link = await port.ConnectAsync(new HostPort("127.0.0.1", new Uri($"tcp://{node.Remote}").Port));
                link.TrySend(Encoding.ASCII.GetBytes($"\0frames 1 127.0.0.1:1 {node.Remote}"));
                link.TrySend(frame.Written);
                await link.CloseAsync();
                return true;
            }
            catch (SocketException)
            {
                return false;
            }
        }
    }

    [Theory]
    [MemberData(nameof(ReleasesWithBackupsAndTables))]
    public async Task Its_PostgreSQL_tables_open_whole(string release)
    {
        TakesLong();
        var recording = Recording.Of(release);
        _database = await PostgresDatabase.CreateAsync(Cancel);
        await recording.RestoreTablesAsync(_database.Connection, Cancel);
        var plan = PlanOf(recording) with { EnvironmentOf = _ => PostgresDatabase.EnvironmentOf(_database.Connection) };

        var node = Start(3, plan)[2];
        await node.RestartAsync();
        await node.WaitReadyAsync(Patience, Cancel);

        await recording.AssertAnswersAsync(node);
        await recording.AssertTokensAsync(node);
        await AssertWritesBuildOnTheDataAsync(node, recording.Rows("answers.txt", 2).Select(row => row[0]));
    }

    [Theory]
    [MemberData(nameof(ReleasesWithBackupsAndTables))]
    public async Task Its_backup_is_restored_whole(string release)
    {
        TakesLong();
        await AssertRestoredAsync(Recording.Of(release), BackupDump.Plain, options: []);
    }

    [Theory]
    [InlineData("0.5")]
    [InlineData("0.6")]
    [InlineData("0.7")]
    public async Task Its_encrypted_backup_is_restored_whole(string release)
    {
        TakesLong();
        var recording = Recording.Of(release);
        await AssertRestoredAsync(recording, BackupDump.Encrypted, recording.EncryptionArguments());
    }

    /// <summary>This version plays the release: it uses only the capabilities that the release had.</summary>
    [Fact]
    public async Task A_cluster_of_the_previous_release_is_upgraded_node_by_node_under_load()
    {
        TakesLong(inEveryFifth: true);
        var recording = Recording.Of(Previous);
        var newer = string.Join(',', Capabilities.All.ToNames().Except(recording.Lines("capabilities.txt")));
        Dictionary<string, string> asOld = new() { ["GOSSIPCLUSTER_TESTING"] = "1", ["GOSSIPCLUSTER__TESTING__WITHOUT"] = newer };
        HashSet<string> old = ["n1", "n2", "n3"];
        var plan = PlanOf(recording, isOpen: true) with { EnvironmentOf = name => old.Contains(name) ? asOld : [] };
        var cluster = Start(3, plan);
        foreach (var node in cluster) await RestoreAsync(recording, node);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await RollingUpgrade.RunAsync(cluster, recording, upgrade: node => old.Remove(node.Name), Cancel);
    }

    protected override ValueTask CleanUpAsync() => _database?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static ClusterPlan PlanOf(Recording recording, bool isOpen = false) => new()
    {
        Later = ["n1", "n2", "n3"],
        Redis = recording.HasRedis,
        Extra = Recording.Arguments,
        Environment = recording.EnvironmentOf(isOpen),
    };

    private async Task<ClusterNode> OpenAsync(Recording recording)
    {
        var node = Start(3, PlanOf(recording))[0];
        await RestoreAsync(recording, node);
        await node.WaitReadyAsync(Patience, Cancel);
        return node;
    }

    private async Task AssertRestoredAsync(Recording recording, string dump, string[] options)
    {
        var node = (await StartCompleteAsync(1, new ClusterPlan { Redis = true }))[0];
        var backups = node.DataFolder + "-backups";
        recording.RestoreBackups(backups, dump);

        var result = await GossipCli.RunAsync(node, ["backup", "restore", backups, .. options], Cancel);

        Assert.True(result.ExitCode == 0, result.Error);
        await recording.AssertAnswersAsync(node, withContexts: false);
        await recording.AssertAtomicAnswersAsync(node);
    }

    private static Task RestoreAsync(Recording recording, ClusterNode node)
    {
        DataDump.Restore(recording.PathOf(node.Name), node.DataFolder);
        return node.RestartAsync();
    }

    /// <summary>Removes an element from a snapshot and one from the log, with the recorded context if one of the paths has it.</summary>
    private static async Task AssertWritesBuildOnTheDataAsync(ClusterNode node, IEnumerable<string> paths)
    {
        foreach (var key in (string[])["/types/sets/buckets/b/datatypes/early?", "/types/sets/buckets/b/datatypes/late?"])
        {
            var context = paths.SingleOrDefault(path => path.StartsWith(key, StringComparison.Ordinal))?.Split("&context=")[1];
            var json = context is null ? """{"add":"jam","remove":"tea"}""" : $$"""{"add":"jam","remove":"tea","context":"{{context}}"}""";
            var answer = await node.ChangeAsync(HttpMethod.Post, $"{key}w=1&returnbody=true", json);
            Assert.Contains("\"value\":[\"jam\"]", answer, StringComparison.Ordinal);
        }
    }
}
