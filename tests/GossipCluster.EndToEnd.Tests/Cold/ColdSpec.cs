using System.Runtime.Versioning;
using System.Text;
using GossipCluster.EndToEnd.Tests.Releases;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Data.Sqlite;

namespace GossipCluster.EndToEnd.Tests.Cold;

/// <summary>Values on disk, on real processes whose heaps are too small for them.</summary>
public sealed class ColdSpec : ClusterTest
{
    private const int Tickets = 2500;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly ClusterPlan Small = Archive.PlanWithHeap(128);
    private static readonly int[] All = [.. Enumerable.Range(0, Tickets)];

    [Theory(DisableParallelization = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nodes_that_are_killed_while_they_write_and_delete_rows_lose_no_write_and_bring_no_key_back(bool isAtomic)
    {
        TakesLong();
        var archive = new Archive(isAtomic: isAtomic);
        var cluster = await FillAsync(archive, 3, Small);

        for (var round = 1; round <= 3; round++)
        {
            var deleted = All.Where(ticket => ticket % 10 == round).ToArray();
            var changing = Task.WhenAll(archive.DeleteAsync(cluster, deleted), archive.PutAsync(cluster, All.Except(deleted), round));
            ClusterNode[] victims = round == 2 ? [.. cluster] : [cluster[round - 1]];
            await WaitForNewRowsAsync(victims[0]);
            await Task.WhenAll(victims.Select(node => node.KillAsync()));
            foreach (var node in victims) await node.RestartAsync();
            await changing;
        }

        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await archive.AssertWholeAsync(cluster[0], "?r=3");
        await Doctor.FindsAsync(cluster[0], [], Cancel, audits: true);
    }

    [Fact(DisableParallelization = true)]
    public async Task A_node_with_damaged_and_missing_rows_answers_rightly_and_repairs_them()
    {
        TakesLong();
        var archive = new Archive();
        var cluster = await FillAsync(archive, 3, Small);
        await cluster[0].StopAsync();
        await ChangeRowsAsync(cluster[0], "UPDATE cold_rows SET bytes = zeroblob(100) WHERE number % 50 = 1");
        await ChangeRowsAsync(cluster[0], "DELETE FROM cold_rows WHERE number % 50 = 2 AND number < (SELECT max(number) FROM cold_rows)");
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await archive.AssertWholeAsync(cluster[0], "?r=1");

        await Eventually.EqualAsync(
            true, async _ => await Archive.MetricAsync(cluster[0], "cold_reads_failed_total") > 0, Patience, Cancel);
        await Eventually.EqualAsync(0, _ => Archive.MetricAsync(cluster[0], "cold_lost"), Patience, Cancel);
        await cluster[1].KillAsync();
        await cluster[2].KillAsync();
        await archive.AssertWholeAsync(cluster[0], "?r=1");
    }

    [Fact(DisableParallelization = true)]
    [UnsupportedOSPlatform("macos")]
    public async Task A_node_whose_disk_hangs_lets_the_others_serve_its_cold_keys()
    {
        TakesLong();
        Platform.RequireLinux("locks on parts of a file");
        var archive = new Archive();
        var cluster = await FillAsync(archive, 3, Small);
        await cluster[0].StopAsync();
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await using (await HoldReadersAsync(cluster[0]))
        {
            await archive.PutAsync([cluster[0]], All.Take(100), version: 1);
            foreach (var ticket in All[90..130]) await archive.AssertRightAsync(cluster[0], ticket);
            await Eventually.EqualAsync(
                true, async _ => await Archive.MetricAsync(cluster[0], "cold_reads_failed_total") > 0, Patience, Cancel);
        }

        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        await archive.AssertWholeAsync(cluster[0], "?r=3");
        Assert.Equal(0, await Archive.MetricAsync(cluster[0], "cold_lost"));
    }

    [Fact]
    public async Task The_only_copy_of_a_damaged_value_gives_an_error_and_the_doctor_names_it()
    {
        TakesLong();
        var archive = new Archive();
        var node = (await FillAsync(archive, 1, Small))[0];
        await node.StopAsync();
        var ticket = await FindColdTicketAsync(node);
        await ChangeRowsAsync(node, "UPDATE cold_rows SET bytes = zeroblob(100) WHERE number = (SELECT min(number) FROM cold_rows)");
        await node.RestartAsync();
        await node.WaitReadyAsync(Patience, Cancel);

        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = node.Token is { } token ? new("Bearer", token) : null;
        using var answer = await http.GetAsync(new Uri(node.Url, archive.PathOf(ticket)), Cancel);

        Assert.Equal(System.Net.HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        Assert.Equal(200, (await node.GetAsync(archive.PathOf((ticket + 1) % Tickets))).Status);
        await Eventually.TrueAsync(
            async cancel => (await GossipCli.RunAsync(node, ["doctor"], Patience, cancel)).Output is var told
                && told.Contains($"has lost the value of archive/b0/t{ticket}.", StringComparison.Ordinal) ? null : told,
            Patience,
            Cancel);
    }

    [Fact]
    public async Task A_node_without_its_file_of_values_does_not_start()
    {
        TakesLong();
        var node = (await FillAsync(new Archive(), 1, Small with { PartsMayFail = true }))[0];
        await node.StopAsync();
        foreach (var file in Directory.GetFiles(node.DataFolder, "values.db*")) File.Delete(file);

        await node.RestartAsync();

        await Eventually.EqualAsync(
            true,
            async cancel => (await node.LogAsync(cancel)).Contains("values.db is missing", StringComparison.Ordinal),
            Patience,
            Cancel);
    }

    [Fact]
    public async Task An_almost_full_disk_refuses_writes_and_deletes_make_room()
    {
        TakesLong();
        OwnDisk.Require();
        var disk = new OwnDisk("n1", megabytes: 400);
        var archive = new Archive();
        var cluster = await FillAsync(archive, 1, Small with { Disk = disk });
        var node = cluster[0];

        // The reserve of this disk is 100 MiB.
        disk.Leave(node, 85 << 20);
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = node.Token is { } token ? new("Bearer", token) : null;
        await Eventually.TrueAsync(
            async cancel =>
            {
                using var body = new StringContent("{}", Encoding.UTF8, "application/json");
                using var answer = await http.PutAsync(new Uri(node.Url, $"{Archive.Type}/buckets/other/documents/k"), body, cancel);
                var text = await answer.Content.ReadAsStringAsync(cancel);
                return text.Contains("not have enough disk space", StringComparison.Ordinal) ? null : $"{answer.StatusCode} {text}";
            },
            Patience,
            Cancel);

        await archive.DeleteAsync(cluster, All.Where(ticket => ticket >= 100));
        await archive.PutAsync(cluster, All.Take(100), version: 1);
        await archive.AssertWholeAsync(node);
    }

    [Fact]
    public async Task After_a_purge_no_file_has_a_deleted_value()
    {
        TakesLong();
        var archive = new Archive();
        var cluster = await FillAsync(archive, 1, Small);
        var ticket = await FindColdTicketAsync(cluster[0]);
        await archive.DeleteAsync(cluster, [ticket]);
        Assert.Contains("values.db", FilesWith(cluster[0], Archive.MarkOf(ticket)));

        var purge = await GossipCli.RunAsync(cluster[0], ["purge"], TimeSpan.FromMinutes(8), Cancel);

        Assert.True(purge.ExitCode == 0, purge.Output + purge.Error);
        Assert.Empty(FilesWith(cluster[0], Archive.MarkOf(ticket)));
        await archive.AssertWholeAsync(cluster[0]);
    }

    [Fact]
    public async Task The_property_can_be_unset_and_set_while_clients_write()
    {
        TakesLong();
        var archive = new Archive();
        var cluster = await FillAsync(archive, 1, Small);

        var writing = archive.PutAsync(cluster, All.Take(500), version: 1);
        await archive.DeclareAsync(cluster[0], storage: "memory");
        await writing;
        await cluster[0].KillAsync();
        await cluster[0].RestartAsync();
        await archive.AssertWholeAsync(cluster[0]);
        await archive.DeclareAsync(cluster[0]);
        await archive.PutAsync(cluster, All, version: 2);

        await archive.AssertWholeAsync(cluster[0]);
    }

    private static async Task WaitForNewRowsAsync(ClusterNode node)
    {
        var file = Path.Combine(node.DataFolder, "values.db-wal");
        var before = File.GetLastWriteTimeUtc(file);
        await Eventually.EqualAsync(true, _ => Task.FromResult(File.GetLastWriteTimeUtc(file) != before), Patience, Cancel);
    }

    /// <summary>Takes the locks of which each reader of a SQLite file needs one. Readers wait until the result is disposed.</summary>
    [UnsupportedOSPlatform("macos")]
    private static async Task<FileStream> HoldReadersAsync(ClusterNode node)
    {
        const int FirstReadLock = 123;
        const int ReadLockCount = 5;
        var index = File.Open(Path.Combine(node.DataFolder, "values.db-shm"), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        await Eventually.EqualAsync(true, _ => Task.FromResult(TryLock()), Patience, Cancel);
        return index;

        bool TryLock()
        {
            try
            {
                index.Lock(FirstReadLock, ReadLockCount);
                return true;
            }
            catch (IOException)
            {
                return false;
            }
        }
    }

    /// <summary>The ticket in the oldest row. The node chooses which tickets become cold.</summary>
    private static async Task<int> FindColdTicketAsync(ClusterNode node)
    {
        await using var connection = ConnectionTo(node);
        await connection.OpenAsync(Cancel);
        await using var command = new SqliteCommand("SELECT bytes FROM cold_rows ORDER BY number LIMIT 1", connection);
        var row = Encoding.Latin1.GetString((byte[])(await command.ExecuteScalarAsync(Cancel))!);
        return All.Single(ticket => row.Contains(Archive.MarkOf(ticket), StringComparison.Ordinal));
    }

    private static SqliteConnection ConnectionTo(ClusterNode node) =>
        new($"Data Source={Path.Combine(node.DataFolder, "values.db")};Pooling=False");

    private static async Task ChangeRowsAsync(ClusterNode node, string sql)
    {
        await using var connection = ConnectionTo(node);
        await connection.OpenAsync(Cancel);
        await using var command = new SqliteCommand(sql, connection);
        Assert.True(await command.ExecuteNonQueryAsync(Cancel) > 0, $"No row has changed: {sql}");
    }

    private static List<string> FilesWith(ClusterNode node, string text)
    {
        return [.. new DirectoryInfo(node.DataFolder).GetFiles().Where(file => file.Length > 0 && Has(file)).Select(file => file.Name)];

        bool Has(FileInfo file)
        {
            using var stream = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var bytes = new MemoryStream();
            stream.CopyTo(bytes);
            return bytes.GetBuffer().AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;
        }
    }

    private async Task<ProcessCluster> FillAsync(Archive archive, int nodes, ClusterPlan plan)
    {
        var cluster = await StartCompleteAsync(nodes, plan);
        await archive.DeclareAsync(cluster[0]);
        await archive.PutAsync(cluster, All, version: 0);
        foreach (var node in cluster) await Archive.WaitColdAsync(node, Tickets / 2);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        return cluster;
    }
}
