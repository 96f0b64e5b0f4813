using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests;

/// <summary>The parameters of a run. All are derived from the seed.</summary>
internal sealed record SimPlan(int Seed, Mutant Mutant = Mutant.None)
{
    /// <summary>The number of client and nemesis steps.</summary>
    public int Steps { get; init; } = 220;

    /// <summary>The most events of a run. A run that makes progress needs fewer.</summary>
    public int EventsMax { get; init; } = 60_000;

    public int Nodes { get; init; } = 6;

    public int FirstMembers { get; init; } = 5;

    /// <summary>The nodes belong to so many regions in turn. With 1, the ring has no regions.</summary>
    public int Regions { get; init; } = 1;

    /// <summary>The least delay between the two most distant regions, in milliseconds. At most <see cref="DelayMax"/>.</summary>
    public int RegionDelay { get; init; }

    public int Partitions { get; init; } = 1;

    public int N { get; init; } = 3;

    public int W { get; init; } = 2;

    public double Loss { get; init; } = .1;

    public double Duplication { get; init; } = .1;

    /// <summary>The longest delay of a message, in milliseconds of virtual time. After that it is lost.</summary>
    public int DelayMax { get; init; } = 60;

    /// <summary>How long nodes expect messages, if a scenario holds them for longer than <see cref="DelayMax"/>.</summary>
    public TimeSpan? MessageLifetimeMax { get; init; }

    /// <summary>The longest time in milliseconds until a node detects that another one is reachable or unreachable.</summary>
    public int DetectorDelayMax { get; init; } = 30;

    /// <summary>How often a connection to a stopped node is refused, which reveals that the node is down.</summary>
    public double RefusedConnections { get; init; }

    public TimeSpan HedgeDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// True if all primaries have synced before the first client request. Otherwise they sync, or do not, during the run.
    /// </summary>
    public bool StartsSynced { get; init; }

    /// <summary>True if the shard's own schedule starts repairs. Otherwise the run starts each conversation until the faults end.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>True if the actors of anti-entropy get their messages late, and restart now and then.</summary>
    public bool RestartsActors { get; init; }

    /// <summary>True if nodes encode their messages. Otherwise they pass objects, which is faster.</summary>
    public bool IsEncoded { get; init; }

    /// <summary>True if a client watches the sets in a run that does not use the shard's own schedule.</summary>
    public bool IsWatched { get; init; }

    public double WriteFailure { get; init; }

    public double CrashBetweenEffects { get; init; }

    /// <summary>The kind of fault that occurs most often.</summary>
    public Lean Lean { get; init; }

    public ReplicaOptions Replica
    {
        get;
        init => field = value with { ShareRules = new SimShareRules(this.Mutant) };
    } = new() { ShareRules = new SimShareRules(Mutant) };

    public ReplicationOptions Replication { get; init; } = ReplicationOptions.Default;

    /// <summary>The most bytes a second that repairs bring in.</summary>
    public int PaceMax { get; init; } = 64 << 20;

    /// <summary>The most bytes of hints on a node.</summary>
    public int HintBytesMax { get; init; } = 512 << 20;

    /// <summary>How long clients repeat writes that have an id; null if they use no ids.</summary>
    public TimeSpan? RetryWindow { get; init; }

    /// <summary>True if writes go to the other primaries before they are durable.</summary>
    public bool SendsEarly { get; init; } = true;

    /// <summary>True if some writes to a disk take longer than a client is patient.</summary>
    public bool HasStallingDisks { get; init; }

    /// <summary>True if replicas pack their keys at random moments.</summary>
    public bool Packs { get; init; } = Seed % 17 < 9;

    /// <summary>True if nodes write snapshots at random moments, in which random keys become cold. Their loads are late or fail.</summary>
    public bool Cools { get; init; }

    /// <summary>If not null, only keys of this bucket type become cold, and only when they would on a real node.</summary>
    public string? DiskType { get; init; }

    /// <summary>True if some rows of cold keys stay unreadable until the faults end.</summary>
    public bool DamagesRows { get; init; }

    /// <summary>The rule of cold keys that is broken, or none.</summary>
    public Cold.ColdMutant ColdMutant { get; init; }

    /// <summary>True if the memory of nodes is short or full now and then.</summary>
    public bool FillsMemory { get; init; }

    /// <summary>How long a turn of the loop takes further inputs; null if each input is a turn.</summary>
    public TimeSpan? TurnTime { get; init; }

    /// <summary>The time between two slices of long work; null if a node runs one slice at each tick.</summary>
    public TimeSpan? SliceInterval { get; init; }

    /// <summary>True if the wall clocks of all nodes show the same time.</summary>
    public bool HasEqualClocks { get; init; }

    /// <summary>True if one of the sets expires. Only in runs with a <see cref="RetryWindow"/>, where the clocks differ little.</summary>
    public bool Expires { get; init; }

    /// <summary>True if the bucket type of that set has no time to live, so that only some writes give it one.</summary>
    public bool UsesCovers { get; init; }

    /// <summary>The data type that gets half of the writes; null if all keys get the same share.</summary>
    public DataType? BusyType { get; init; }

    /// <summary>True if the nodes write shares without chains, as 0.3 did.</summary>
    public bool HasOlderCounters { get; init; }

    /// <summary>See <see cref="WithBusyCounters"/>.</summary>
    public bool FoldsCounters { get; init; }

    /// <summary>False if a run that <see cref="IsAutomatic"/> has the schedule of real nodes, as all other runs do.</summary>
    public bool IsScheduleFast { get; init; } = true;

    /// <summary>True if replicas that seem equal are compared often. Otherwise as rarely as on real nodes.</summary>
    public bool ComparesOften { get; init; }

    /// <summary>The rule of decisions that is broken, or none. Null in runs that do not check decisions.</summary>
    public Decisions.DecidingMutant? Deciding { get; init; }

    /// <summary>Nodes begin with the n_val 3, as real ones do. The run creates the bucket types with <see cref="N"/>.</summary>
    public bool HasFounders { get; init; }

    /// <summary>True if the bucket type of Redis keys is atomic.</summary>
    public bool HasAtomicBucket { get; init; }

    /// <summary>The rules of atomic buckets; null for those that <see cref="Deciding"/> selects.</summary>
    public BucketRules? Buckets { get; init; }

    /// <summary>The same plan with rules or sizes that a feature looks up on its replicas.</summary>
    public SimPlan WithRules(object rules) => this with { Replica = Replica with { Features = Replica.Features.With(rules) } };

    /// <summary>True if a bucket type holds limits.</summary>
    public bool HasLimits { get; init; }

    /// <summary>The repair priorities of bucket types.</summary>
    public ImmutableDictionary<string, int> Priorities { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>The settings of every node's shard.</summary>
    public ShardOptions Shard
    {
        get => field ??= DefaultOptions;
        init;
    }

    /// <summary>How long a node may need to encode a part of a sync, in milliseconds. Without small slices it takes no simulated time.</summary>
    private int EncodingMax => Replica.SliceBytes < ReplicaOptions.Default.SliceBytes ? 500 : 0;

    private ShardOptions DefaultOptions => new()
    {
        Replica = Replica,
        Replication = Replication,
        MessageLifetimeMax = MessageLifetimeMax ?? TimeSpan.FromMilliseconds(DelayMax),
        Audit = new AuditOptions { Enabled = false },
        Feeds = new FeedLimits { PartBytesMax = 1 },
        SendEarly = SendsEarly,
        Repair = IsAutomatic && IsScheduleFast ? FastRepairs : new RepairOptions(),
    };

    /// <summary>The faults of a run last about a second, so the schedule runs twenty times as often as on real nodes.</summary>
    private RepairOptions FastRepairs => new()
    {
        SyncInterval = TimeSpan.FromMilliseconds(50),
        SyncQuietInterval = ComparesOften ? TimeSpan.FromMilliseconds(200) : TimeSpan.FromMinutes(2),
        SyncPatience = TimeSpan.FromMilliseconds((4 * DelayMax) + EncodingMax),
        HandoffRetry = TimeSpan.FromMilliseconds(20),
        BytesPerSecondMax = PaceMax,
        BytesPerSecondMin = Math.Min(PaceMax, 1000),
        HintBytesMax = HintBytesMax,
    };

    /// <summary>In one run of five, slices are so small that writes, syncs and reads pause, and other inputs come in between.</summary>
    public static int SliceBytesOf(int seed) => seed % 5 == 2 ? 60 : ReplicaOptions.Default.SliceBytes;

    /// <summary>The same plan on eight nodes in two or three regions. Some of the nodes may join later.</summary>
    public SimPlan InRegions() => this with
    {
        Nodes = 8,
        FirstMembers = 5 + (Seed / 2 % 4),
        Regions = 2 + (Seed % 2),
        RegionDelay = Math.Min(DelayMax, 30),
        EventsMax = 4 * EventsMax,
    };

    /// <summary>The same plan with one counter that gets most requests. Faults are rare and times short, so that ids settle.</summary>
    public SimPlan WithBusyCounters() => this with
    {
        FoldsCounters = true,
        BusyType = Seed % 3 == 0 ? DataType.Map : DataType.Counter,
        RetryWindow = TimeSpan.FromMilliseconds(100),
        DelayMax = 10,
        Loss = Loss / 5,
        Steps = 2 * Steps,
        EventsMax = 4 * EventsMax,
    };

    public static SimPlan Of(int seed, Mutant mutant = Mutant.None)
    {
        var random = new Random(seed);
        var n = new[] { 1, 2, 3, 3, 3 }[random.Next(5)];
        var lean = (Lean)random.Next(5);
        var small = random.Next(3) == 0 || lean == Lean.Transfers;
        var partBytesMax = lean == Lean.Transfers ? 1 : random.Next(2) == 0 ? 200 : 64 << 10;
        return new SimPlan(seed, mutant)
        {
            N = n,
            W = Math.Min(2, n),
            Partitions = random.Next(4) == 0 ? 3 : 1,
            FirstMembers = random.Next(3, 6),
            Loss = random.Next(3) == 0 ? 0 : .15,
            DelayMax = random.Next(3) == 0 ? 10 : random.Next(2) == 0 ? 80 : 600,
            DetectorDelayMax = random.Next(3) == 0 ? 200 : 20,
            RefusedConnections = random.Next(2) == 0 ? .7 : 0,
            HedgeDelay = TimeSpan.FromMilliseconds(random.Next(2) == 0 ? 50 : 15),
            StartsSynced = random.Next(3) != 0,
            Deciding = seed % 4 < 2 && mutant == Mutant.None ? Decisions.DecidingMutant.None : null,
            WriteFailure = random.Next(4) == 0 ? .03 : 0,
            CrashBetweenEffects = random.Next(3) == 0 ? .01 : 0,
            Lean = lean,
            Replica = (small ? new ReplicaOptions { LogDeltaBytesMax = random.Next(100, 1500), LogEntriesMax = random.Next(3, 40) } : ReplicaOptions.Default) with { SliceBytes = SliceBytesOf(seed) },
            Replication = new ReplicationOptions
            {
                PartBytesMax = partBytesMax,
                DeferredMax = random.Next(4) == 0 ? 2 : 1000,
                // Depends only on the seed, so that the other parameters of earlier seeds do not change.
                PastMax = seed / 4 % 2 == 0 ? new PastLimit(seed / 8 % 3, 0) : ReplicationOptions.Default.PastMax,
            },
            IsAutomatic = random.Next(2) == 0,
            PaceMax = partBytesMax <= 200 && random.Next(3) == 0 ? 5_000 : 64 << 20,
            HintBytesMax = random.Next(3) == 0 ? 2_000 : 512 << 20,
            RetryWindow = (seed / 16 % 4) switch { 0 => TimeSpan.FromMilliseconds(100), 1 => TimeSpan.FromSeconds(1), _ => null },
            SendsEarly = seed % 11 >= 3,
            HasStallingDisks = seed % 17 >= 14,
            Cools = seed % 23 >= 11 && mutant == Mutant.None,
            DamagesRows = seed % 23 >= 19,
            FillsMemory = seed % 19 >= 16,
            TurnTime = seed % 7 < 3 ? TimeSpan.FromMilliseconds(seed % 7) : null,
            SliceInterval = seed % 10 == 7 ? TimeSpan.FromMilliseconds(1) : null,
            Expires = seed / 16 % 4 < 2 && seed / 64 % 2 == 1,
            UsesCovers = seed / 128 % 2 == 1,
            RestartsActors = seed % 13 < 4,
            IsEncoded = seed % 3 == 0,
            ComparesOften = random.Next(4) == 0,
            BusyType = new DataType?[] { DataType.Counter, DataType.Set, DataType.Set, DataType.Hll, null, null }[random.Next(6)],
            IsScheduleFast = random.Next(3) != 0,
        };
    }
}

/// <summary>A kind of fault that makes up half of a run's faults.</summary>
internal enum Lean
{
    Nothing,
    Crashes,
    Rings,
    OldDisks,
    Transfers,
}
