using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>Clients, endpoints and devices of the previous release work with the nodes and the packages of this tree.</summary>
public sealed class OldApplicationSpec : ClusterTest
{
    private const string Documents = "/types/service/buckets/work/documents";

    public enum Build
    {
        /// <summary>Compiled against the previous release, and run with its packages.</summary>
        Old,

        /// <summary>Compiled against the previous release, and run with the packages of this tree.</summary>
        OldWithNewPackages,

        /// <summary>Compiled against this tree.</summary>
        New,
    }

    [Fact]
    public async Task An_old_client_works_with_new_nodes_and_its_program_with_the_new_packages()
    {
        TakesLong();
        var old = OldProgram();
        var cluster = await StartCompleteAsync(3);

        await TestApplication.AssertClientWorksAsync(old, cluster[0], "old");
        await TestApplication.AssertClientWorksAsync(WithNewPackages(old, cluster[0]), cluster[1], "mixed");

        const string bill = "/types/old-atomic/buckets/transactions/documents/bill%2F2";
        await AssertStoredAsync(cluster[2], bill, """{"reference":"B","number":2}""");
    }

    [Theory]
    [InlineData(Build.Old, Build.Old)]
    [InlineData(Build.Old, Build.New)]
    [InlineData(Build.New, Build.Old)]
    [InlineData(Build.OldWithNewPackages, Build.OldWithNewPackages)]
    public async Task Devices_sync_and_new_devices_upload_what_waits_in_their_files(Build endpoint, Build devices)
    {
        TakesLong();
        var old = OldProgram();
        var node = (await StartCompleteAsync(1))[0];
        var programs = new Dictionary<Build, string>
        {
            [Build.Old] = old,
            [Build.OldWithNewPackages] = WithNewPackages(old, node),
            [Build.New] = TestApplication.OfThisTree,
        };
        var files = Directory.CreateDirectory($"{node.DataFolder}-devices").FullName;
        using var server = new TestApplication(programs[endpoint], "endpoint", node);
        var url = await server.ReadLineAsync("its address");

        try
        {
            using var working = new TestApplication(programs[devices], "work", node, url, files);
            await working.AssertPassesAsync(
                "selections", "merges", "conflicts", "refusals", "background", "offline", "resolutions", "migration");
            using var resuming = new TestApplication(programs[Build.New], "resume", node, url, files);
            await resuming.AssertPassesAsync("files", "uploads", "conversion");
        }
        finally
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"--- the endpoint\n{await server.KillAsync()}");
        }

        await AssertEachChangeCountsOnceAsync(node);
    }

    private static async Task AssertEachChangeCountsOnceAsync(ClusterNode node)
    {
        await AssertStoredAsync(node, $"{Documents}/part%2Fvalve", """{"stock":887}""");
        await AssertStoredAsync(node, $"{Documents}/bill%2FB", """{"reference":"B","number":2}""");
        await AssertStoredAsync(node, $"{Documents}/job%2F1", """
            {"assignee":"ann","notes":"Paid. Fixed.","hours":1.3,
             "steps":[{"id":1,"isDone":true},{"id":3,"isDone":false},{"id":4,"isDone":false}]}
            """);
        await AssertStoredAsync(node, $"{Documents}/job%2F2", """
            {"assignee":"bob","notes":"","hours":2,"steps":[{"id":3,"isDone":false},{"id":1,"isDone":true}]}
            """);

        var reports = await node.Client.Sets.ReadAsync("work", "failed", cancel: Cancel);
        Assert.Equal(["bob forbidden part/valve", "bob not-found job/3", "bob read-only part/valve"], reports.Value);
    }

    private static async Task AssertStoredAsync(ClusterNode node, string path, string json)
    {
        var reply = await node.GetAsync(path);
        Assert.True(reply.Status == 200 && JsonNode.DeepEquals(JsonNode.Parse(json), JsonNode.Parse(reply.Body)), $"{path}: {reply}");
    }

    private static string OldProgram() => PreviousRelease.Require("application", TestApplication.FileName);

    /// <summary>Copies the build of this tree beside the data of a node, and puts the old program into it.</summary>
    private static string WithNewPackages(string old, ClusterNode node)
    {
        var built = Path.GetDirectoryName(TestApplication.OfThisTree)!;
        var folder = $"{node.DataFolder}-application";
        foreach (var file in Directory.GetFiles(built, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(folder, Path.GetRelativePath(built, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        var program = Path.Combine(folder, TestApplication.FileName);
        File.Copy(old, program, overwrite: true);
        File.Copy(Path.ChangeExtension(old, "pdb"), Path.ChangeExtension(program, "pdb"), overwrite: true);
        return program;
    }
}
