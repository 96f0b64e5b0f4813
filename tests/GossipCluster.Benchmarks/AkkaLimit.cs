using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.DistributedData;
using GossipCluster.Actors.Configuration;
using static System.FormattableString;

namespace GossipCluster.Benchmarks;

/// <summary>Grows an Akka.Cluster without a store, as ActorSystems in one process, until new members no longer come up.</summary>
internal static class AkkaLimit
{
    private const int Step = 25;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(string profile, int membersMax, TextWriter output)
    {
        // With Akka's own numbers of threads, a few hundred systems would need thousands.
        var config = ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.remote.dot-netty.tcp.server-socket-worker-pool { pool-size-min = 1, pool-size-max = 1 }
            akka.remote.dot-netty.tcp.client-socket-worker-pool { pool-size-min = 1, pool-size-max = 1 }
            """).WithFallback(GossipHocon.Defaults(profile));
        List<Cluster> members = [];
        while (members.Count < membersMax)
        {
            var watch = Stopwatch.StartNew();
            for (var added = 0; added < Step; added++) members.Add(Start(config, members.FirstOrDefault()));
            while (!members.TrueForAll(member => UpCount(member) == members.Count) && watch.Elapsed < Patience) await Task.Delay(500);
            if (watch.Elapsed >= Patience)
            {
                await output.WriteLineAsync(Invariant($"{members.Count} members: not all are up after {Patience.TotalSeconds} s"));
                return;
            }

            var joined = watch.Elapsed;
            var before = Environment.CpuUsage.TotalTime;
            await Task.Delay(Measured);
            var percent = 100 * (Environment.CpuUsage.TotalTime - before) / Measured / members.Count;
            var line = Invariant($"{members.Count} members: up after {joined.TotalSeconds:0} s, {percent:0.00} % of a core each");
            await output.WriteLineAsync(line);
        }
    }

    private static Cluster Start(Config config, Cluster? seed)
    {
        var system = ActorSystem.Create("limit", config);
        var cluster = Cluster.Get(system);
        cluster.Join((seed ?? cluster).SelfAddress);
        _ = DistributedData.Get(system).Replicator;
        _ = DistributedPubSub.Get(system).Mediator;
        return cluster;
    }

    private static int UpCount(Cluster member) => member.State.Members.Count(other => other.Status == MemberStatus.Up);
}
