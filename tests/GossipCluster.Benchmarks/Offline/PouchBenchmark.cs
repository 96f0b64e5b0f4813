using System.CommandLine;
using GossipCluster.Benchmarks.BesideCouch;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Runs <see cref="SyncCases"/> with offline copies, and with PouchDB and CouchDB.</summary>
internal static class PouchBenchmark
{
    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<string> Couch = new("--couchdb") { Description = "Has bin/couchdb. Without it, PouchDB is left out." };
    private static readonly Option<string> Pouch = new("--pouchdb") { Description = "Has node_modules.", DefaultValueFactory = _ => "." };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("The bytes and results of syncs, beside PouchDB.") { Programs, Couch, Pouch };
        command.SetAction(async (parsed, _) =>
        {
            var files = Directory.CreateTempSubdirectory("gossip-devices-");
            try
            {
                await RunOursAsync(Path.GetFullPath(parsed.GetValue(Programs)!), files.CreateSubdirectory("ours").FullName);
                if (parsed.GetValue(Couch) is not { } couch) return;
                await RunPouchAsync(Path.GetFullPath(couch), Path.GetFullPath(parsed.GetValue(Pouch)!), files.FullName);
            }
            finally
            {
                files.Delete(recursive: true);
            }
        });
        return command.Parse(args).InvokeAsync();
    }

    private static async Task RunOursAsync(string programs, string files)
    {
        await using var store = new GossipStore(programs);
        await store.FormAsync();
        using var application = await SyncApplication.StartAsync(store);
        await using var relay = ByteRelay.To("127.0.0.1", application.Port);
        await using var other = await GossipDevice.OpenAsync(Path.Combine(files, "other"), application.Port);
        await using var measured = await GossipDevice.OpenAsync(Path.Combine(files, "measured"), relay.Port);

        Console.WriteLine("| case | GossipCluster |");
        await new SyncCases(other, measured, relay, RestartAsync).RunAsync();

        async Task RestartAsync()
        {
            await store.RunOnlyAsync();
            await store.RunOnlyAsync(0, 1, 2);
        }
    }

    private static async Task RunPouchAsync(string couch, string packages, string files)
    {
        await using var store = new CouchStore(couch);
        await store.FormAsync();
        await store.LoadAsync(PouchDevice.Database, orders: 0);
        await using var relay = ByteRelay.To("127.0.0.1", store.UrlOf(0).Port);
        await using var other = new PouchDevice(packages, Path.Combine(files, "other"), store.UrlOf(0).Port);
        await using var measured = new PouchDevice(packages, Path.Combine(files, "measured"), relay.Port);

        Console.WriteLine("\n| case | PouchDB |");

        // The checkpoints of PouchDB do not expire.
        await new SyncCases(other, measured, relay, forget: () => Task.CompletedTask).RunAsync();
    }
}
