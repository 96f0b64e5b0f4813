using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.DistributedData;
using GossipCluster.Actors.Configuration;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>Grows an Akka.Cluster without a store until new members no longer come up.</summary>
/// <remarks>Each step is a process with many ActorSystems. One process for all would run out of sockets first.</remarks>
internal static class AkkaLimit
{
    private const int Step = 50;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(string profile, int membersMax, TextWriter output)
    {
        var seed = Start(ConfigOf(profile), seed: null);
        List<Process> groups = [];
        try
        {
            for (var members = Step; members <= membersMax; members += Step)
            {
                string[] arguments = ["akka-members", profile, seed.SelfAddress.ToString()];
                var start = new ProcessStartInfo(Environment.ProcessPath!, arguments)
                {
                    RedirectStandardInput = true,
                    UseShellExecute = false,
                };
                groups.Add(Platform.Start(start));
                var joined = await WaitUntilUpAsync(seed, members + 1);
                var percent = await PercentOfCoreAsync(groups) / members;
                var state = joined < Patience ? Invariant($"up after {joined.TotalSeconds:0} s") : $"{UpCount(seed) - 1} up in time";
                await output.WriteLineAsync(Invariant($"{members} members: {state}, {percent:0.00} % of a core each"));
                if (joined >= Patience) return;
            }
        }
        finally
        {
            groups.ForEach(Platform.End);
        }
    }

    /// <summary>Runs the members of one step until the standard input ends.</summary>
    public static async Task RunMembersAsync(string profile, string seed)
    {
        var config = ConfigOf(profile);
        for (var added = 0; added < Step; added++) Start(config, Address.Parse(seed));
        await Console.In.ReadToEndAsync();
    }

    // With Akka's own numbers of threads, a few hundred systems would need thousands.
    private static Config ConfigOf(string profile) => ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.remote.dot-netty.tcp.server-socket-worker-pool { pool-size-min = 1, pool-size-max = 1 }
        akka.remote.dot-netty.tcp.client-socket-worker-pool { pool-size-min = 1, pool-size-max = 1 }
        """).WithFallback(GossipHocon.Defaults(profile));

    private static async Task<TimeSpan> WaitUntilUpAsync(Cluster seed, int members)
    {
        var watch = Stopwatch.StartNew();
        while (UpCount(seed) < members && watch.Elapsed < Patience) await Task.Delay(500);
        return watch.Elapsed;
    }

    private static async Task<double> PercentOfCoreAsync(List<Process> groups)
    {
        var before = CpuSeconds();
        await Task.Delay(Measured);
        return 100 * (CpuSeconds() - before) / Measured.TotalSeconds;

        double CpuSeconds()
        {
            groups.ForEach(group => group.Refresh());
            return groups.Sum(group => group.TotalProcessorTime.TotalSeconds);
        }
    }

    private static Cluster Start(Config config, Address? seed)
    {
        var system = ActorSystem.Create("limit", config);
        var cluster = Cluster.Get(system);
        cluster.Join(seed ?? cluster.SelfAddress);
        _ = DistributedData.Get(system).Replicator;
        _ = DistributedPubSub.Get(system).Mediator;
        return cluster;
    }

    private static int UpCount(Cluster member) => member.State.Members.Count(other => other.Status == MemberStatus.Up);
}
