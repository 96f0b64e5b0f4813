using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Actors.Metadata;

/// <summary>Ring, peers and bucket types, for every thread of the process to read without waiting. Only the metadata actor writes it.</summary>
/// <remarks>It outlives the actor and the ActorSystem: the next actor continues from here, and keeps the subscribers.</remarks>
public sealed class ClusterDirectory : ISchema
{
    // A disk may hang for longer. The caller then gets "undecided", and the change may still happen.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);

    // Less than the 10 s that clients wait, so that they get the reason and not a timeout of their own.
    private static readonly TimeSpan SchemaChangeTimeout = TimeSpan.FromSeconds(8);

    private static readonly string[] PrefixesOfView =
    [
        MetadataName.RingPrefix, MetadataName.NodePrefix, MetadataName.TypePrefix, MetadataName.IndexPrefix, MetadataName.OriginPrefix,
        MetadataName.Cluster,
    ];

    private readonly int _partitionCount;
    private volatile State _state;
    private volatile Attachment _metadata = new(ActorRefs.Nobody);
    private volatile bool _hasCaughtUp;
    private volatile string _waitingFor = "The node is starting.";

    /// <summary>A directory that knows only the built-in bucket types.</summary>
    public ClusterDirectory(NodeName self, int partitionCount)
    {
        _partitionCount = partitionCount;
        _state = new State(MetadataTable.Empty, Schema.Initial, new ClusterView(self, Ring.Of([], partitionCount), ImmutableDictionary<NodeName, PeerFacts>.Empty));
    }

    /// <summary>The ring and the addresses of its members. Never older than what subscribers received.</summary>
    public ClusterView View => _state.View;

    /// <summary>All metadata that is on this node's disk.</summary>
    public MetadataTable Table => _state.Table;

    /// <summary>What keeps this node out of the ring, as a sentence for the operator. Empty for a node that is in it.</summary>
    public string WaitingFor
    {
        get => View.IsRingKnown ? string.Empty : _waitingFor;
        internal set => _waitingFor = value;
    }

    /// <inheritdoc/>
    public ImmutableArray<BucketType> Types => _state.Schema.All;

    /// <inheritdoc/>
    public IEnumerable<(string Type, string Bucket)> Buckets => _state.Schema.Buckets.Keys;

    /// <summary>True once a peer has reported the same metadata. Until then, this node may lack what it has missed.</summary>
    public bool HasCaughtUp
    {
        get => _hasCaughtUp;
        internal set => _hasCaughtUp = value;
    }

    /// <summary>True if an operator had removed this node before its process started, and it has not been a member since.</summary>
    public bool StartedOutsideRing => !WasMember && Table.RingEntryOf(View.Self) is { Standing: RingStanding.Left, WasDead: false };

    /// <summary>True once this process has entered the ring, or a peer has confirmed that it is a member.</summary>
    internal bool WasMember { get; set; }

    /// <summary>
    /// True once this process was the node of its name, even if another process has the name now (see <c>NameDecision</c>).
    /// </summary>
    internal bool HadName { get; set; }

    /// <summary>See <see cref="OwnCluster"/>; null until the node has found its cluster.</summary>
    internal int? AdoptedPartitions { get; set; }

    /// <summary>See <see cref="NodeStart.IsNew"/>; null until the disk has been read.</summary>
    internal bool? IsNew { get; set; }

    /// <inheritdoc cref="Core.Shards.Hosting.ShardView.HasOtherSeeds"/>
    internal bool HasOtherSeeds { get; set; }

    /// <inheritdoc cref="Links.LinkOptions.MeshMembersMax"/>
    internal int MeshMembersMax { get; set; } = int.MaxValue;

    /// <summary><see cref="Table"/> and <see cref="View"/> of the same moment.</summary>
    internal (MetadataTable Table, ClusterView View) TableAndView => _state is var state ? (state.Table, state.View) : default;

    /// <summary>What the storage reported last.</summary>
    internal bool DiskTakesWrites { get; set; } = true;

    /// <summary>The entries of <see cref="Table"/> that may not be on disk: see <see cref="StagedTable.UseUnwritten"/>.</summary>
    internal ImmutableArray<MetadataEntry> Unwritten { get; set; } = [];

    internal ConcurrentDictionary<IActorRef, MembershipProtocol.Subscribe> Subscriptions { get; } = [];

    /// <inheritdoc/>
    public BucketType? Find(string type) => _state.Schema.Types.GetValueOrDefault(type);

    /// <inheritdoc/>
    public BucketProperties PropertiesOf(BucketType type, string bucket)
    {
        ArgumentNullException.ThrowIfNull(type);
        return _state.Schema.Buckets.GetValueOrDefault((type.Name, bucket))?.InheritFrom(type) ?? type.Properties;
    }

    /// <inheritdoc/>
    public ValueTask<SchemaReply> PutTypeAsync(BucketType type, CancellationToken cancel) => ChangeTypeAsync(new TypeChange(type), cancel);

    /// <inheritdoc/>
    public ValueTask<SchemaReply> ChangeTypeAsync(TypeChange change, CancellationToken cancel)
    {
        var added = change.AddedIndexes.AddRange(change.SetsIndexes ? change.Type.Properties.Indexes.Names : []);
        var tooNew = added.Where(name => IndexList.NeedsOf(name) is { } needed && !AllNodesCan(needed)).Select(name => $"The index {name}");
        var setsBudget = !change.IsOnlyOfIndexes && change.Type.Properties.ScanBudget != BucketProperties.ScanBudgetDefault;
        if (setsBudget && !AllNodesCan(Capability.FreeQueries)) tooNew = ["The property scan_budget"];
        var setsStorage = !change.IsOnlyOfIndexes && change.Type.Properties.IsOnDisk;
        if (setsStorage && !AllNodesCan(Capability.ValuesOnDisk)) tooNew = ["The property storage"];
        return tooNew.FirstOrDefault() is { } what
            ? ValueTask.FromResult(new SchemaReply($"{what} needs this version on all nodes.", Nodes: 0))
            : ChangeSchemaAsync(new MetadataProtocol.PutType(change), cancel);
    }

    /// <inheritdoc/>
    public bool AllNodesCan(Capability capability) => !View.HasMemberWithout(capability);

    /// <inheritdoc/>
    public ValueTask<SchemaReply> PutBucketAsync(string type, string bucket, BucketProperties? properties, CancellationToken cancel) =>
        ChangeSchemaAsync(new MetadataProtocol.PutBucket(type, bucket, properties), cancel);

    /// <summary>The same change twice is one change, so it is sent again if the actor is replaced before it answers.</summary>
    private async ValueTask<SchemaReply> ChangeSchemaAsync(MetadataProtocol.ICommand command, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(SchemaChangeTimeout);
        var wasSent = false;
        try
        {
            while (true)
            {
                var attached = _metadata;
                wasSent |= !attached.Actor.IsNobody();
                if (await AskUntilReplacedAsync(attached, command, limit.Token) is not { } reply) continue;

                // A change of indexes does not contradict the change that has won, so it is applied on top of it.
                var isOfIndexes = command is MetadataProtocol.PutType { Change.IsOnlyOfIndexes: true };
                if (!isOfIndexes || reply is not ChangeReply.Refused { WasOvertaken: true }) return SchemaReplyOf(reply);
            }
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            const string late = "This node has not stored the change in time: it restarts, or its disk is slow or full. "
                + "The change may still happen. Send it again.";
            return wasSent
                ? new SchemaReply(late, 0) { IsTemporary = true, MayStillHappen = true }
                : new SchemaReply("The node is starting: try again in a moment.", 0) { IsTemporary = true };
        }
    }

    private static async Task<ChangeReply?> AskUntilReplacedAsync(
        Attachment attached, MetadataProtocol.ICommand command, CancellationToken cancel)
    {
        var replaced = attached.Replaced.Task;
        var reply = attached.Actor.IsNobody() ? null : attached.Actor.Ask<ChangeReply>(command, ChangeTimeout, cancel);
        await Task.WhenAny(reply ?? replaced, replaced).WaitAsync(cancel);
        return reply is { IsCompleted: true } ? await reply : null;
    }

    private static SchemaReply SchemaReplyOf(ChangeReply reply) => reply switch
    {
        ChangeReply.Done done => new SchemaReply(null, done.Nodes),
        ChangeReply.Refused refused => new SchemaReply(refused.Error.Sentence, 0),
        ChangeReply.Undecided undecided => new SchemaReply(undecided.Sentence, 0) { IsTemporary = true, MayStillHappen = true },
        _ => throw new UnreachableException(reply.GetType().Name),
    };

    /// <summary>Makes a change to the metadata.</summary>
    public async ValueTask<ChangeReply> ChangeAsync(MetadataProtocol.ICommand command, CancellationToken cancel)
    {
        var metadata = _metadata.Actor;
        if (metadata.IsNobody()) return new ChangeReply.Undecided("The node is starting: try again in a moment.");
        try
        {
            return await metadata.Ask<ChangeReply>(command, ChangeTimeout, cancel);
        }
        catch (AskTimeoutException)
        {
            return new ChangeReply.Undecided("The disk did not confirm the change in time, and the change may still happen: check again in a moment.");
        }
    }

    /// <summary>An actor starts or restarts. It knows nothing of the changes that the one before it has not answered.</summary>
    internal void Attach(IActorRef metadata) => Interlocked.Exchange(ref _metadata, new Attachment(metadata)).Replaced.TrySetResult();

    /// <summary>The ActorSystem has ended, and with it the metadata actor and its subscribers. The metadata stays.</summary>
    public void Detach()
    {
        Attach(ActorRefs.Nobody);
        Subscriptions.Clear();
    }

    /// <summary>Publishes a table of which some entries have changed.</summary>
    /// <param name="table">What is on disk.</param>
    /// <param name="changed">The entries.</param>
    /// <param name="showsRing">See <see cref="NodeStart.MayShowRing"/>.</param>
    /// <returns>False if the view is still the same.</returns>
    internal bool Publish(MetadataTable table, IReadOnlyList<MetadataEntry> changed, bool showsRing)
    {
        var schema = changed.Aggregate(_state.Schema, (earlier, entry) => earlier.With(entry));
        var changesView = showsRing && changed.Any(IsInView);
        _state = new State(table, schema, changesView ? ViewOf(table, schema, showsRing) : View);
        return changesView;
    }

    /// <summary>Publishes a whole table; the view stays until <see cref="ShowRing"/>.</summary>
    internal void Publish(MetadataTable table) => _state = new State(table, Schema.Of(table), View);

    /// <summary>Publishes the ring, or an empty one: see <see cref="NodeStart.MayShowRing"/>.</summary>
    internal void ShowRing(bool showsRing) => _state = _state with { View = ViewOf(Table, _state.Schema, showsRing) };

    private ClusterView ViewOf(MetadataTable table, Schema schema, bool showsRing)
    {
        var partitionCount = AdoptedPartitions ?? _partitionCount;
        var ring = showsRing ? table.Ring(partitionCount) : Ring.Of([], partitionCount);

        // An unchanged ring stays the same object, because it caches its preference lists.
        if (ring.Version == View.Ring.Version && partitionCount == View.Ring.PartitionCount) ring = View.Ring;
        var peers = ImmutableDictionary.CreateBuilder<NodeName, PeerFacts>();
        foreach (var member in ring.Members)
        {
            if (member.Name != View.Self && PeerFactsValue.In(table, member.Name) is { } facts) peers.Add(member.Name, facts);
        }

        ImmutableArray<NodeName> departed = [.. table.Departed()];
        var oldProcesses = ImmutableDictionary.CreateBuilder<NodeName, long>();
        foreach (var node in peers.Keys.Concat(departed))
        {
            var facts = peers.GetValueOrDefault(node) ?? PeerFactsValue.In(table, node);
            if (facts is { Capabilities.IsTooOld: true }) oldProcesses[node] = facts.Start;
        }

        return new ClusterView(View.Self, ring, peers.ToImmutable())
        {
            Lineage = table.Lineage,
            IsLarge = ring.Members.Length > MeshMembersMax,
            Departed = departed,
            OldProcesses = oldProcesses.ToImmutable(),
            Homes = table.Homes(),
            FirstRegion = table.DefaultHome(),
            HasOtherSeeds = HasOtherSeeds,
            EvictingTypes = [.. schema.All.Where(type => type.Properties.Evict).Select(type => type.Name)],
            DiskTypes = [.. schema.All.Where(type => type.Properties.IsOnDisk).Select(type => type.Name)],
            AtomicTypes = [.. schema.All.Where(type => type.IsAtomic).Select(type => (type.Name, type.N))],
            Indexes = [.. schema.All.SelectMany(type => type.Indexes)],
            HasLeft = showsRing && table.StandingOf(View.Self) == RingStanding.Left,
            NVals = [.. schema.All.Select(type => type.N).Distinct().Order()],
            LimitNVals = [.. schema.All.Where(type => type.DataType == Core.Data.Items.DataType.Limit).Select(type => type.N).Distinct()],
            RetryWindow = schema.All.Select(type => type.Properties.RetryWindow).DefaultIfEmpty(BucketProperties.RetryWindowDefault).Max(),
            Priorities = schema.All.Where(type => type.Properties.Priority != 0).ToImmutableDictionary(type => type.Name, type => type.Properties.Priority, StringComparer.Ordinal),
        };
    }

    private static bool IsInView(MetadataEntry entry) =>
        Array.Exists(PrefixesOfView, prefix => entry.Name.StartsWith(prefix, StringComparison.Ordinal));

    private sealed record Attachment(IActorRef Actor)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed record State(MetadataTable Table, Schema Schema, ClusterView View);
}
