using System.Globalization;
using BenchmarkDotNet.Running;
using GossipCluster.Benchmarks;
using GossipCluster.Benchmarks.Offline;

// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- --filter '*Increment*'    benchmarks
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- memory                    bytes per key
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- document-cost             bytes per document and per edit
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- handoff                   cost of sending a replica what it missed
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- storage append /tmp       the commit log: durable deltas per second
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- storage recover /tmp      recovery of a million counters
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- in-process 256 10        three nodes without HTTP: requests in flight, seconds
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- pauses 1000000            the longest slice of long work: keys in a partition, elements in a key
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- idle                      CPU of an idle node
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- indexes                   bytes per entry; time added to a write
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- device-queries            queries in an offline copy beside All
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- akka-limit large 300      Akka.Cluster alone: profile, most members
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- application               start of a node in memory; a decision of the rate limiter
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- subscriptions --help      documents a second; bytes for each
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- compare --help            versions of the node side by side
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- capacity --help           keys that fit under a memory limit
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- margin --help             ordinary operations under that limit
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- redis-load 6379 16 'WAIT 1 0'    SET: port, pipeline, its last command
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- restart --help            start, backup and restore beside Redis
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- beside-couchdb --help     documents and queries beside CouchDB
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- beside-pouchdb --help     syncs of offline copies beside PouchDB
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- devices --help            time until waiting devices see a change
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- selections --help         devices that each have a part of one bucket
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- beside-postgres --help    documents and queries beside PostgreSQL
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- beside-marten --help      the .NET client beside Marten
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- beside-valkey --help      consumer groups, bitmaps and places
// dotnet run -c Release --project tests/GossipCluster.Benchmarks -- scans FOLDER              queries without an index, beside PostgreSQL
if (args is ["scans", var published])
{
    await GossipCluster.Benchmarks.BesidePostgres.ScanBenchmark.RunAsync(published);
    return;
}

if (args is ["beside-marten", .. var besideMarten])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.BesideMarten.MartenBenchmark.RunAsync(besideMarten);
    return;
}

if (args is ["beside-valkey", .. var besideValkey])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.BesideValkey.ValkeyBenchmark.RunAsync(besideValkey);
    return;
}

if (args is ["beside-postgres", .. var besidePostgres])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.BesidePostgres.PostgresBenchmark.RunAsync(besidePostgres);
    return;
}

if (args is ["beside-pouchdb", .. var pouch])
{
    Environment.ExitCode = await PouchBenchmark.RunAsync(pouch);
    return;
}

if (args is ["selections", .. var selections])
{
    Environment.ExitCode = await SelectionBenchmark.RunAsync(selections);
    return;
}

if (args is ["devices", .. var fleet])
{
    Environment.ExitCode = await FleetBenchmark.RunAsync(fleet);
    return;
}

if (args is [SyncApplication.Command, .. var nodes])
{
    await SyncApplication.ServeAsync(nodes);
    return;
}

if (args is ["beside-couchdb", .. var beside])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.BesideCouch.DocumentBenchmark.RunAsync(beside);
    return;
}

if (args is ["restart", .. var restart])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.Restart.RestartBenchmark.RunAsync(restart);
    return;
}

if (args is ["subscriptions", .. var subscriptions])
{
    Environment.ExitCode = await SubscriptionBenchmark.RunAsync(subscriptions);
    return;
}

if (args is ["compare", .. var versions])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.Compare.Comparison.RunAsync(versions);
    return;
}

if (args is ["capacity" or "margin", ..])
{
    Environment.ExitCode = await GossipCluster.Benchmarks.Memory.MemoryLimit.RunAsync(args);
    return;
}

if (args is ["redis-load", var port, var pipeline, .. var wait])
{
    var load = new RedisLoad(
        int.Parse(port, CultureInfo.InvariantCulture), int.Parse(pipeline, CultureInfo.InvariantCulture), Keys: 10_000,
        wait.FirstOrDefault());
    Console.WriteLine(Math.Round(await load.RateAsync()));
    return;
}

if (args is ["akka-members", var profileOfMembers, var seed])
{
    await AkkaLimit.RunMembersAsync(profileOfMembers, seed);
    return;
}

if (args is ["akka-limit", var profile, var members])
{
    await AkkaLimit.RunAsync(profile, int.Parse(members, CultureInfo.InvariantCulture), Console.Out);
    return;
}

if (args is ["device-queries"])
{
    await DeviceQueryBenchmark.RunAsync();
    return;
}

if (args is ["indexes"])
{
    IndexCost.Run(Console.Out);
    return;
}

if (args is ["application"])
{
    await ApplicationCost.RunAsync(Console.Out);
    return;
}

if (args is ["idle-node", .. var node])
{
    await IdleCost.RunNodeAsync(node, Console.Out);
    return;
}

if (args is ["idle", .. var layers])
{
    IdleCost.Run(layers, Console.Out);
    return;
}

if (args is ["in-process", .. var how])
{
    var (inFlight, seconds) = (int.Parse(how.ElementAtOrDefault(0) ?? "256", CultureInfo.InvariantCulture), int.Parse(how.ElementAtOrDefault(1) ?? "10", CultureInfo.InvariantCulture));
    await InProcess.RunAsync(Console.Out, inFlight, TimeSpan.FromSeconds(seconds));
    return;
}

if (args is ["handoff", ..])
{
    HandoffCost.Run(Console.Out);
    return;
}

if (args is ["pauses", var size])
{
    Pauses.Run(Console.Out, int.Parse(size, CultureInfo.InvariantCulture));
    return;
}

if (args is ["document-cost"])
{
    DocumentCost.Run(Console.Out);
    return;
}

if (args is ["memory", ..])
{
    MemoryPerKey.Run(Console.Out);
    return;
}

if (args is ["storage", var what, .. var rest])
{
    // The location decides what is measured: the disk of a directory, or PostgreSQL.
    var place = rest.FirstOrDefault() ?? Path.GetTempPath();
    var postgres = place.Contains("Host=", StringComparison.Ordinal) ? place : null;
    if (what is "append") StorageBenchmark.Append(Console.Out, place, postgres, seconds: 5);
    else StorageBenchmark.Recover(Console.Out, place, postgres);
    return;
}

BenchmarkSwitcher.FromAssembly(typeof(MemoryPerKey).Assembly).Run(args, new ShortConfig());
