using System.Collections.Immutable;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Keeps what the node knows of its cluster: ring, bucket types, facts about each node.</summary>
/// <remarks>
/// <code>
///   change, peer's entry --> StagedTable --PutFact--> storage --FactPut--> durable --> directory, subscribers, peers
/// </code>
/// <see cref="LocalChanges"/> runs the changes of this node, <see cref="MetadataReceiver"/> takes those of other nodes, and
/// <see cref="StartRunner"/> brings the node into the ring. This actor publishes each entry once it is durable. Metadata updates travel by
/// three routes: at once through dissemination, by digests of the whole table (after a change and at an interval), and through
/// Akka.DistributedData.
/// </remarks>
public sealed class MetadataActor : ReceiveActor, IWithTimers
{
    private readonly IActorRef _bridge = ActorRefs.Nobody;
    private readonly ClusterDirectory _directory;
    private readonly StagedTable _table;
    private readonly PeerExchange _peers;
    private readonly MetadataParts _parts;
    private readonly LocalChanges _changes;
    private readonly StartRunner _start;

    // The facts that the storage has confirmed. PublishSaved is on its way while there are any.
    private readonly List<string> _saved = [];
    private bool _usesBridge;

    /// <summary>See <see cref="CreateProps"/>.</summary>
    public MetadataActor(
        LocalNode node,
        MetadataOptions options,
        IActorRef storage,
        IActorRef links,
        ImmutableDictionary<string, ReadOnlyMemory<byte>> facts,
        ClusterDirectory directory,
        IActorRef? replicator,
        TimeProvider clock,
        IActorRef disseminator)
    {
        _directory = directory;
        if (replicator is not null && options.DistributedData)
            _bridge = Context.Watch(Context.ActorOf(ReplicatorBridgeActor.CreateProps(replicator), "replicator-bridge"));

        directory.HasOtherSeeds = node.OtherSeeds.Any();

        // After a restart of this actor the directory knows more than the facts that the node started with.
        _table = new StagedTable(Recovered(facts).Merge(directory.Table));
        foreach (var entry in directory.Unwritten) _table.UseUnwritten(entry);
        var cluster = new OwnCluster(node, directory);
        if (IdentityIn(_table.Durable.Find(MetadataName.Cluster)) is { } stored) cluster.TryAdopt(stored);
        _peers = new PeerExchange(node.Name, cluster);
        directory.IsNew ??= facts.ContainsKey(NodeStart.NewFact) || _table.Durable.Find(MetadataName.Cluster) is null;
        var clusterId = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var origin = new ClusterOrigin(clusterId, clock.GetUtcNow().ToUnixTimeMilliseconds());
        var log = Context.GetLogger();
        var timers = new MetadataTimers(Timers, options);
        _parts = new MetadataParts(clock)
        {
            Node = node,
            Cluster = cluster,
            Directory = directory,
            Table = _table,
            Peers = _peers,
            Start = new NodeStart(node, cluster, options, origin, directory.HadName, directory.IsNew.Value),
            Timers = timers,
            Writer = new MetadataWriter(_table, storage, timers, directory),
            Sender = new MetadataSender(Context, _table, _peers, directory, links, disseminator),
            Subscribers = new ViewSubscribers(directory, _peers, log),
            Log = log,
        };
        _changes = new LocalChanges(_parts, options.SpreadWait);
        _start = new StartRunner(_parts, Context.System.EventStream);
        var oldNodes = new OldNodes(_parts, _start);
        var receiver = new MetadataReceiver(_parts, _changes, _start, oldNodes);

        Receive<MetadataProtocol.ICommand>(command => _changes.Change(command, Sender));
        Receive<MetadataProtocol.PutIfUnchanged>(_changes.Put);
        Receive<StorageProtocol.FactPut>(put => NoteSaved(put.Name));
        Receive<MetadataTimers.WriteAgain>(_ => _parts.Writer.WriteAgain());
        Receive<StorageProtocol.DiskState>(SetDiskState);
        Receive<MetadataTimers.CheckUnwritten>(_ => UseUnwritten());
        Receive<MetadataTimers.ChangesDue>(_ => _changes.Expire());

        Receive<LinkProtocol.Delivered>(receiver.ReceiveOverLink);
        Receive<LinkProtocol.SecondProcess>(_parts.Sender.TellNameInUse);
        Receive<LinkProtocol.OldMember>(old => oldNodes.RefuseMember(old.Node));
        Receive<DisseminationProtocol.Received>(receiver.ReceiveUpdate);
        Receive<MetadataContact>(contact => receiver.ReceiveContact(contact, Sender));
        Receive<MetadataProtocol.Learned>(learned => receiver.Learn(learned.Entries));
        Receive<LinkProtocol.ReachabilityChanged>(changed => SetReachable(changed.Node, changed.IsReachable));
        Receive<MembershipProtocol.SideChanged>(changed => SetOwnSide(changed.ClusterSide));
        Receive<MetadataTimers.ExchangeSoon>(_ => _parts.Sender.SendDigests(options.ExchangeFanout));
        Receive<MetadataTimers.ExchangeAtInterval>(_ => _parts.Sender.SendDigests(1));

        Receive<MetadataTimers.ContinueStart>(_ => _start.Continue());
        Receive<AssociationErrorEvent>(failed => _start.AddressFailed(failed.RemoteAddress, failed.Cause));

        // Only a running ActorSystem can refuse this one.
        Receive<ThisActorSystemQuarantinedEvent>(refused => _start.HolderAnswered(refused.RemoteAddress));

        Receive<MembershipProtocol.Subscribe>(Subscribe);
        Receive<Terminated>(ended => Ended(ended.ActorRef));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Create it when storage has recovered, at the same path on every node.</summary>
    /// <param name="node">This node.</param>
    /// <param name="options">Settings of the metadata.</param>
    /// <param name="storage">Receives <see cref="StorageProtocol.PutFact"/>.</param>
    /// <param name="links">Receives <see cref="LinkProtocol.Subscribe"/> and <see cref="LinkProtocol.Send"/>.</param>
    /// <param name="facts">From <see cref="StorageProtocol.Recovered"/>; those of other areas are ignored.</param>
    /// <param name="directory">Written by this actor alone.</param>
    /// <param name="replicator">Of Akka.DistributedData; null to do without.</param>
    /// <param name="clock">For timeouts, and for the time at which a cluster is formed.</param>
    /// <param name="disseminator">Receives <see cref="DisseminationProtocol.Publish"/>.</param>
    public static Props CreateProps(
        LocalNode node,
        MetadataOptions options,
        IActorRef storage,
        IActorRef links,
        ImmutableDictionary<string, ReadOnlyMemory<byte>> facts,
        ClusterDirectory directory,
        IActorRef? replicator,
        TimeProvider clock,
        IActorRef disseminator) =>
        Props.Create(() => new MetadataActor(node, options, storage, links, facts, directory, replicator, clock, disseminator));

    /// <summary>Why a node must not start on these facts: its data directory belongs to another cluster. Null if it may start.</summary>
    public static string? RefusalOf(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts, LocalNode node)
    {
        ArgumentNullException.ThrowIfNull(facts);
        ArgumentNullException.ThrowIfNull(node);
        return facts.TryGetValue(MetadataName.FactOf(MetadataName.Cluster), out var fact)
            && MetadataEntry.TryFromFact(fact.Span, out var entry, out _)
            && IdentityIn(entry) is { } stored
                ? OwnCluster.Meeting(node, stored).Refuse(stored, "The data directory")
                : null;
    }

    /// <summary>The lineage that these facts show. Call it inside an actor.</summary>
    internal static Lineage LineageOf(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts) => Recovered(facts).Lineage;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _directory.Attach(Self);
        if (_parts.Start.IsNew) _parts.Writer.WriteIsNew(true);
        _parts.Writer.WriteAgain();
        _directory.Publish(_table.Durable);
        _parts.Sender.Listen();
        foreach (var subscription in _directory.Subscriptions.Values) Subscribe(subscription);
        _parts.Timers.StartExchanges();
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        _start.Continue();
    }

    /// <summary>Each message sees what the storage has confirmed before it.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (_saved.Count > 0 && message is not StorageProtocol.FactPut) Saved();
        return message is PublishSaved || base.AroundReceive(receive, message);
    }

    private static ClusterIdentity? IdentityIn(MetadataEntry? entry) =>
        entry is null ? null : ClusterFacts.FromValue(entry.Value.Span)?.Identity;

    private static MetadataTable Recovered(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts)
    {
        var log = Context.GetLogger();
        var table = MetadataTable.Empty;
        foreach (var (name, fact) in facts)
        {
            if (!name.StartsWith(MetadataName.FactPrefix, StringComparison.Ordinal)) continue;
            if (MetadataEntry.TryFromFact(fact.Span, out var entry, out var error)) table = table.Merge(entry!);
            else log.Error("The stored fact {Fact} is not a metadata entry and is ignored; peers will send it again: {Error}", name, error);
        }

        return table;
    }

    /// <summary>A new node saves the whole ring at once. Its shards must not get a view for each member.</summary>
    private void NoteSaved(string fact)
    {
        if (!_table.Awaits(fact)) return;
        if (_saved.Count == 0) Self.Tell(PublishSaved.Instance);
        _saved.Add(fact);
    }

    private void Saved()
    {
        List<MetadataEntry> confirmed = [];
        List<MetadataEntry> changed = [];
        foreach (var fact in _saved)
        {
            var before = _table.Durable;
            if (_parts.Writer.Confirm(fact) is not { } entry) continue;
            confirmed.Add(entry);
            if (!ReferenceEquals(before, _table.Durable)) changed.Add(entry);
        }

        _saved.Clear();
        Publish(changed);
        foreach (var entry in confirmed) _changes.Saved(_table.Durable.Find(entry.Name) ?? entry);
    }

    private void SetDiskState(StorageProtocol.DiskState disk)
    {
        _directory.DiskTakesWrites = disk.TakesWrites;
        UseUnwritten();
    }

    /// <summary>A removed node whose disk is full must use the new ring without storing it, or it could never hand off its data.</summary>
    /// <remarks>If it restarts, it forgets that ring. It is then like a node that was removed while it was down.</remarks>
    private void UseUnwritten()
    {
        if (_directory.DiskTakesWrites || _table.Staged.StandingOf(_parts.Node.Name) != RingStanding.Left) return;
        foreach (var entry in _table.Waiting())
        {
            _table.UseUnwritten(entry);
            _directory.Unwritten = _directory.Unwritten.RemoveAll(older => older.Name == entry.Name).Add(entry);
            Publish([entry]);
            _changes.UsedUnwritten(entry);
        }
    }

    private void Publish(List<MetadataEntry> entries)
    {
        if (entries.Count == 0) return;
        var before = _directory.View;
        if (_directory.Publish(_table.Durable, entries, _parts.Start.MayShowRing)) _parts.Subscribers.ShowView(before);
        if (_usesBridge) _bridge.Tell(new ReplicatorBridgeActor.Publish(_table.Durable, [.. entries]));

        foreach (var entry in entries) Announce(entry);
        _parts.Timers.ExchangeDigestsSoon();
        foreach (var entry in entries) _start.Saved(entry);
    }

    private void Announce(MetadataEntry entry)
    {
        if (entry.Author == _parts.Node.Name) _parts.Sender.Disseminate(new MetadataMessage.Entries([entry]));
        else if (_peers.Reachable.Contains(entry.Author)) _parts.Sender.Send(entry.Author, new MetadataMessage.Has([entry.Version]));
    }

    private void SetReachable(NodeName peer, bool isReachable)
    {
        if (!_peers.SetReachable(peer, isReachable)) return;
        _parts.Subscribers.ShowPeer(peer);
        if (isReachable) StartBridge();
        if (!isReachable) _changes.Lost(peer);
        else if (_parts.Sender.Greet(_parts.Node.Name, peer)) _parts.Timers.ExchangeDigestsSoon();
        if (_peers.Reachable.Count == 0) _start.LostAllPeers();
    }

    /// <summary>Akka.Cluster also admits a clone. So DistributedData gets nothing until a peer has accepted this process.</summary>
    private void StartBridge()
    {
        if (!_usesBridge) _bridge.Tell(new ReplicatorBridgeActor.Publish(_table.Durable, [.. _table.Durable.Entries]));
        _usesBridge = true;
    }

    /// <summary>Every message carries the side. Peers that decide about a split cluster should not have to wait for the next one.</summary>
    private void SetOwnSide(ClusterSide side)
    {
        _peers.OwnSide = side;
        _parts.Sender.PostSide();
        if (!_directory.View.IsLarge) _parts.Timers.ExchangeDigestsSoon();
    }

    private void Subscribe(MembershipProtocol.Subscribe subscribe)
    {
        Context.Watch(subscribe.Subscriber);
        _parts.Subscribers.Add(subscribe);
    }

    private void Ended(IActorRef actor)
    {
        if (actor.Equals(_bridge))
        {
            throw new InvalidOperationException(
                "The bridge to Akka.DistributedData has ended. This actor restarts, and with it the bridge.");
        }

        _parts.Subscribers.Remove(actor);
    }

    private sealed record PublishSaved : INoSerializationVerificationNeeded
    {
        public static readonly PublishSaved Instance = new();
    }
}
