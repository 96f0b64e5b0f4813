using Record = GossipCluster.Core.Data.Items.Record;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Simulation.Tests;

/// <summary>What a node finds on its disk after a crash.</summary>
internal sealed class SimDisk(int partitions)
{
    // The last replica that was recovered only for inspection, and the last batch of its log at that time.
    private readonly (Replica? Replica, object? Last)[] _seen = new (Replica?, object?)[partitions];

    /// <summary>The batches of each partition, each a list of records.</summary>
    public List<IReadOnlyList<Record>>[] Log { get; } = [.. Enumerable.Range(0, partitions).Select(_ => new List<IReadOnlyList<Record>>())];

    /// <summary>The batches of the n_val 3, if the plan <see cref="SimPlan.HasFounders"/>. Such a plan has one partition.</summary>
    public List<IReadOnlyList<Record>> FoundersLog { get; } = [];

    /// <summary>The facts that the shard stores in addition to its replicas.</summary>
    public Dictionary<string, ReadOnlyMemory<byte>> Facts { get; private init; } = [];

    /// <summary>The items of cold keys.</summary>
    public Cold.SimRowFile Rows { get; private init; } = new();

    /// <summary>The last id of the node; null on an empty disk.</summary>
    public ReplicaId? Id { get; set; }

    /// <summary>Its node then waits for all fellow voters. A real node cannot know this, so the guarantees name the other case.</summary>
    public bool IsKnownAsOldCopy { get; set; }

    public SimDisk Copy()
    {
        var facts = new Dictionary<string, ReadOnlyMemory<byte>>(Facts);
        var copy = new SimDisk(Log.Length) { Id = Id, Facts = facts, IsKnownAsOldCopy = IsKnownAsOldCopy, Rows = Rows.Copy() };
        for (var i = 0; i < Log.Length; i++)
        {
            copy.Log[i].AddRange(Log[i]);
        }

        copy.FoundersLog.AddRange(FoundersLog);
        return copy;
    }

    /// <summary>Recovers a replica from the log for inspection. It must not be changed.</summary>
    public Replica Peek(int partition, ReplicaOptions options)
    {
        var last = Log[partition].LastOrDefault();
        if (_seen[partition].Replica is null || !ReferenceEquals(_seen[partition].Last, last)) _seen[partition] = (Recover(partition, options), last);
        return _seen[partition].Replica!;
    }

    /// <summary>Recovers a replica from the log.</summary>
    public Replica Recover(int partition, ReplicaOptions options) => Recover(Log[partition], options);

    public Replica Recover(List<IReadOnlyList<Record>> log, ReplicaOptions options)
    {
        var replica = new Replica(Id ?? new ReplicaId(NodeName.Of("nobody"), 1), options with { RowFile = Rows });
        foreach (var batch in log)
        {
            foreach (var record in batch) Check.That(replica.Stage(record, out var error), $"recovery: {error}");
            replica.Commit(replica.Seal());
        }

        return replica;
    }
}
