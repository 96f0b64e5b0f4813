using System.Collections.Immutable;
using System.Diagnostics;
using System.Net.Sockets;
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
/// It decides little itself: <see cref="ChangeDecision"/> and <see cref="PendingChanges"/> handle changes and their callers, <see cref="PeerExchange"/> knows the peers,
/// <see cref="EntryAdmission"/> checks their entries, and <see cref="NodeStart"/> brings the node into the ring.
/// Metadata updates travel by three routes: at once through dissemination, by digests of the whole table (after a change and at an interval), and through
/// Akka.DistributedData. A node without a ring sends to the metadata actors of its seeds directly, because links need the addresses that it is about to learn.
/// </remarks>
public sealed class MetadataActor : ReceiveActor, IWithTimers
{
    // Longer than the storage's own timeout. Writing twice does no harm.
    private static readonly TimeSpan WriteRetry = TimeSpan.FromSeconds(30);

    // Akka.Remote keeps only the text of the socket's error.
    private static readonly string ConnectionRefused = new SocketException((int)SocketError.ConnectionRefused).Message;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LocalNode _node;
    private readonly MetadataOptions _options;
    private readonly IActorRef _storage;
    private readonly IActorRef _links;
    private readonly IActorRef _disseminator;
    private readonly IActorRef _bridge = ActorRefs.Nobody;
    private readonly ClusterDirectory _directory;
    private readonly TimeProvider _clock;
    private readonly long _startedAt;
    private readonly StagedTable _table;
    private readonly PendingChanges _changes;
    private readonly PeerExchange _peers;
    private readonly NodeStart _start;
    private readonly EntryAdmission _admission;
    private readonly OtherClusters _otherClusters;
    private readonly ViewSubscribers _subscribers;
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
        (_node, _options, _storage, _links, _directory, _clock, _disseminator) = (node, options, storage, links, directory, clock, disseminator);
        _startedAt = clock.GetTimestamp();
        if (replicator is not null && options.DistributedData)
            _bridge = Context.Watch(Context.ActorOf(ReplicatorBridgeActor.CreateProps(node.Cluster, replicator), "replicator-bridge"));

        directory.HasOtherSeeds = node.OtherSeeds.Any();

        // After a restart of this actor the directory knows more than the facts that the node started with.
        _table = new StagedTable(Recovered(facts).Merge(directory.Table));
        _changes = new PendingChanges(node.Name, options.SpreadWait);
        _peers = new PeerExchange(node);
        _admission = new EntryAdmission(node.Cluster, _table, _log);
        _otherClusters = new OtherClusters(node, _table, _log);
        _subscribers = new ViewSubscribers(directory, _peers, _log);
        directory.IsNew ??= facts.ContainsKey(NodeStart.NewFact) || _table.Durable.Find(MetadataName.Cluster) is null;
        var clusterId = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var origin = new ClusterOrigin(clusterId, clock.GetUtcNow().ToUnixTimeMilliseconds());
        _start = new NodeStart(node, options, origin, directory.HadName, directory.IsNew.Value);

        Receive<MetadataProtocol.ICommand>(Change);
        Receive<StorageProtocol.FactPut>(put => Saved(put.Name));
        Receive<WriteAgain>(_ => WriteAgainAll());
        Receive<ChangesDue>(_ => Reply(_changes.Expire(Now)));

        Receive<LinkProtocol.Delivered>(ReceiveOverLink);
        Receive<LinkProtocol.SecondProcess>(TellNameInUse);
        Receive<DisseminationProtocol.Received>(ReceiveUpdate);
        Receive<MetadataContact>(contact => ReceiveContact(contact, Sender));
        Receive<MetadataProtocol.Learned>(learned => Learn(learned.Entries));
        Receive<LinkProtocol.ReachabilityChanged>(changed => SetReachable(changed.Node, changed.IsReachable));
        Receive<MembershipProtocol.SideChanged>(changed => SetOwnSide(changed.ClusterSide));
        Receive<ExchangeSoon>(_ => SendDigests(_options.ExchangeFanout));
        Receive<ExchangeAtInterval>(_ => SendDigests(1));

        Receive<ContinueStart>(_ => Start());
        Receive<AssociationErrorEvent>(failed => AddressFailed(failed.RemoteAddress, failed.Cause));

        // Only a running ActorSystem can refuse this one.
        Receive<ThisActorSystemQuarantinedEvent>(refused => StartIf(_start.HolderAnswered(refused.RemoteAddress)));

        Receive<MembershipProtocol.Subscribe>(Subscribe);
        Receive<Terminated>(ended => Ended(ended.ActorRef));
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private bool IsAlone => _peers.Reachable.Count == 0;

    private TimeSpan Now => _clock.GetElapsedTime(_startedAt);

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
    public static string? RefusalOf(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts, ClusterIdentity cluster)
    {
        ArgumentNullException.ThrowIfNull(facts);
        ArgumentNullException.ThrowIfNull(cluster);
        return facts.TryGetValue(MetadataName.FactOf(MetadataName.Cluster), out var fact)
            && MetadataEntry.TryFromFact(fact.Span, out var entry, out _)
            && ClusterFacts.FromValue(entry!.Value.Span) is { } known
                ? cluster.Refuse(known.Identity, "The data directory")
                : null;
    }

    /// <summary>The lineage that these facts show. Call it inside an actor.</summary>
    internal static Lineage LineageOf(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts) => Recovered(facts).Lineage;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        _directory.Attach(Self);
        if (_start.IsNew) _storage.Tell(new StorageProtocol.PutFact(NodeStart.NewFact, new byte[] { 1 }));
        _directory.Publish(_table.Durable);
        _links.Tell(new LinkProtocol.Subscribe(MessageKind.Metadata, Self));
        _disseminator.Tell(new DisseminationProtocol.Listen(UpdateKind.Metadata, Self));
        foreach (var subscription in _directory.Subscriptions.Values) Subscribe(subscription);
        Timers.StartPeriodicTimer(ExchangeAtInterval.Instance, ExchangeAtInterval.Instance, WithJitter(_options.ExchangeInterval));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        Start();
    }

    private static MetadataTable Recovered(ImmutableDictionary<string, ReadOnlyMemory<byte>> facts)
    {
        var table = MetadataTable.Empty;
        foreach (var (name, fact) in facts)
        {
            if (!name.StartsWith(MetadataName.FactPrefix, StringComparison.Ordinal)) continue;
            if (MetadataEntry.TryFromFact(fact.Span, out var entry, out var error)) table = table.Merge(entry!);
            else Context.GetLogger().Error("The stored fact {Fact} is not a metadata entry and is ignored; peers will send it again: {Error}", name, error);
        }

        return table;
    }

    /// <summary>Adds up to a fifth, so that nodes that started together do not stay in step.</summary>
    private static TimeSpan WithJitter(TimeSpan interval) => interval * (1 + (RandomNumberGenerator.GetInt32(200) / 1_000.0));

    // ---- Changes ----

    private void Change(MetadataProtocol.ICommand command)
    {
        var (entry, error) = _start.IsRefused ? (null, new MetadataError.NoRing()) : ChangeDecision.Decide(_table.Staged, command, _directory.View);
        if (error is not null)
        {
            _log.Warning("A change of the metadata was refused: {Reason}", error.Sentence);
            Sender.Tell(new ChangeReply.Refused(error));
        }
        else if ((entry ?? _table.Staged.Find(command.EntryName)) is not { } wanted)
        {
            Sender.Tell(new ChangeReply.Done(1));
        }
        else
        {
            _changes.Add(wanted, Sender, HasLeft(_node.Name));
            if (entry is not null) Stage(entry);
            else if (!_table.IsWriting(command.EntryName)) Confirm(wanted);
        }
    }

    private bool HasLeft(NodeName node) => _table.Durable.StandingOf(node) == RingStanding.Left;

    /// <summary>The change is on disk here already. Other nodes may lack it.</summary>
    private void Confirm(MetadataEntry entry)
    {
        foreach (var peer in _peers.Reachable) SendTo(peer, new MetadataMessage.Entries([entry]));
        Reply(_changes.Saved(entry, _peers.Reachable, Now));
    }

    private void Reply(IReadOnlyList<PendingChanges.Answer> answers)
    {
        foreach (var (caller, reply) in answers) caller.Tell(reply);
        if (_changes.NextDeadline is { } deadline) Timers.StartSingleTimer(ChangesDue.Instance, ChangesDue.Instance, deadline > Now ? deadline - Now : TimeSpan.Zero);
    }

    private void Stage(MetadataEntry entry)
    {
        if (_table.Stage(entry)) Write(entry);
    }

    private void Write(MetadataEntry entry)
    {
        _storage.Tell(new StorageProtocol.PutFact(MetadataName.FactOf(entry.Name), entry.ToFact()));
        if (!Timers.IsTimerActive(WriteAgain.Instance)) Timers.StartPeriodicTimer(WriteAgain.Instance, WriteAgain.Instance, WriteRetry);
    }

    private void WriteAgainAll()
    {
        foreach (var entry in _table.Writing) Write(entry);
    }

    private void Saved(string fact)
    {
        var before = _table.Durable;
        if (_table.Confirm(fact, out var next) is not { } entry) return;
        if (next is not null) Write(next);
        if (_table.Writing.Count == 0) Timers.Cancel(WriteAgain.Instance);
        if (!ReferenceEquals(before, _table.Durable)) Publish(entry);
        Reply(_changes.Saved(_table.Durable.Find(entry.Name) ?? entry, _peers.Reachable, Now));
    }

    private void Publish(MetadataEntry entry)
    {
        var before = _directory.View;
        if (_directory.Publish(_table.Durable, entry, _start.HasName)) _subscribers.ShowView(before);
        if (_usesBridge) _bridge.Tell(new ReplicatorBridgeActor.Publish(_table.Durable, [entry]));

        if (entry.Author == _node.Name) Disseminate(new MetadataMessage.Entries([entry]));
        else if (_peers.Reachable.Contains(entry.Author)) SendTo(entry.Author, new MetadataMessage.Has([entry.Version]));

        ExchangeDigestsSoon();
        StartIf(_start.Saved(entry));
    }

    /// <summary>Dissemination reaches ring members only, and takes no large updates. The rest goes over links.</summary>
    private void Disseminate(MetadataMessage.Entries update)
    {
        var bytes = _peers.Write(_table.Durable, update);
        var isSmall = bytes.Length <= DisseminationProtocol.BodyBytesMax;
        if (isSmall) _disseminator.Tell(new DisseminationProtocol.Publish(UpdateKind.Metadata, bytes));
        foreach (var peer in _peers.Reachable.Where(peer => !isSmall || !_directory.View.Peers.ContainsKey(peer))) SendTo(peer, update);
    }

    // ---- Exchange with peers ----

    private void ReceiveOverLink(LinkProtocol.Delivered delivered)
    {
        if (Read(delivered.Body) is { } envelope) Receive(envelope, answer => SendTo(delivered.From, answer), contact: null);
    }

    private void ReceiveUpdate(DisseminationProtocol.Received update)
    {
        if (Read(update.Body) is not { } envelope || !_otherClusters.AdmitsUpdate(envelope)) return;
        Receive(envelope, answer => SendTo(update.Origin, answer), contact: null);
    }

    private void ReceiveContact(MetadataContact contact, IActorRef sender)
    {
        var address = sender.Path.Address.HasGlobalScope ? sender.Path.Address : null;
        if (address is not null && !_start.IsRefused) _links.Tell(new LinkProtocol.Answered(address));
        if (Read(contact.Bytes) is not { } envelope) return;

        if (_otherClusters.AdmitsContact(envelope)) Receive(envelope, Answer, address);
        else if (_otherClusters.TurnAway(envelope) is { } refusal) Answer(refusal);

        void Answer(MetadataMessage answer) =>
            sender.Tell(new MetadataContact(_peers.Write(_table.Durable, answer, withOrigin: envelope.Origin is not null)), Self);
    }

    /// <summary>Null if this node takes no part in the cluster, or the bytes are no message that it knows.</summary>
    private MetadataEnvelope? Read(ReadOnlyMemory<byte> bytes)
    {
        if (_start.IsRefused) return null;
        if (MetadataEnvelope.TryRead(bytes.Span, out var envelope, out var error)) return envelope;
        _log.Warning(
            "Refused a metadata message that this node cannot read ({Error}). The sender may run another version: "
            + "GET /cluster/members lists the versions", error);
        return null;
    }

    /// <param name="envelope">The message.</param>
    /// <param name="answer">Sends to where the message came from.</param>
    /// <param name="contact">The sender's address, if the message came without a link.</param>
    private void Receive(MetadataEnvelope envelope, Action<MetadataMessage> answer, Address? contact)
    {
        if (_node.Cluster.Refuse(envelope.Cluster, $"Node '{envelope.From}'") is { } refusal)
        {
            ReceiveFromOtherCluster(refusal, envelope, contact);
            var forSender = envelope.Cluster.Refuse(_node.Cluster, $"Node '{_node.Name}'")!;
            if (envelope.Message is not MetadataMessage.Refused) answer(new MetadataMessage.Refused(forSender));
            return;
        }

        if (envelope.Message is MetadataMessage.Refused refused)
        {
            _otherClusters.Complain(refused.Sentence);
            return;
        }

        if (contact is not null) CheckName(envelope, contact);
        if (_start.IsRefused) return;

        // A second process gets answers, from which it learns who has its name. But nothing that it has changed may spread.
        var holder = contact is null ? null : OtherHolderOf(envelope.From, contact);
        var isSecond = envelope.From == _node.Name || holder is not null;
        if (holder is not null && envelope.Message is MetadataMessage.Digest) answer(new MetadataMessage.NameInUse(holder.ToString()));
        if (!isSecond && _peers.SetSide(envelope.From, envelope.ClusterSide)) _subscribers.ShowPeer(envelope.From);

        var outcome = MetadataExchange.Receive(_table.Durable, envelope.Message);
        foreach (var reply in outcome.Answers) answer(reply);
        if (envelope.Message is MetadataMessage.Has has) Reply(_changes.Confirmed(envelope.From, has.Known, HasLeft(envelope.From)));
        if (!isSecond) Learn(outcome.Learned);
        if (contact is null) return;
        var isLevel = _directory.View.IsRingKnown && envelope.Message is MetadataMessage.Digest digest && digest.Table == _table.Durable.Digest;
        StartIf(_start.SeedAnswered(contact, envelope.KnowsCluster, isLevel));
    }

    /// <summary>The address of the process that the links reach under a name; null if that is this address, or none.</summary>
    private Address? OtherHolderOf(NodeName name, Address address)
    {
        var holder = _directory.View.Peers.GetValueOrDefault(name)?.Remote;
        return _peers.Reachable.Contains(name) && holder != address ? holder : null;
    }

    private void CheckName(MetadataEnvelope envelope, Address sender)
    {
        if (envelope.Message is MetadataMessage.NameInUse used && Address.TryParse(used.Holder, out var rival))
            Run(_start.RivalReported(rival, IsAlone));
        if (envelope.From != _node.Name) return;
        Run(_start.RivalAnswered(sender, IsAlone));
        StartIf(_start.HolderAnswered(sender));
    }

    private void TellNameInUse(LinkProtocol.SecondProcess second)
    {
        if (Address.TryParse(second.Address, out var address)) Contact(address, new MetadataMessage.NameInUse(second.Holder));
    }

    private void Contact(Address address, MetadataMessage message)
    {
        var contact = new MetadataContact(_peers.Write(_table.Durable, message));
        Context.ActorSelection(new RootActorPath(address) / Self.Path.Elements).Tell(contact, Self);
    }

    /// <summary>A starting node gives up if one of its seeds belongs to another cluster. Nodes that it did not ask do not stop it.</summary>
    private void ReceiveFromOtherCluster(string refusal, MetadataEnvelope envelope, Address? contact)
    {
        _log.Error("{Sentence}", refusal);
        var wasAsked = envelope.Message is MetadataMessage.Refused || (contact is not null && _node.OtherSeeds.Contains(contact));
        if (!_directory.View.IsRingKnown && envelope.KnowsCluster && wasAsked) Run(_start.Refuse(refusal));
    }

    private void Learn(IEnumerable<MetadataEntry> entries)
    {
        if (_start.IsRefused) return;
        foreach (var entry in entries.Where(_admission.Admits)) Stage(entry);
    }

    private void SetReachable(NodeName peer, bool isReachable)
    {
        if (!_peers.SetReachable(peer, isReachable)) return;
        _subscribers.ShowPeer(peer);
        if (isReachable) StartBridge();
        if (isReachable) SendTo(peer, new MetadataMessage.Digest(_table.Durable.Digest, WantsAnswer: true));
        else Reply(_changes.Lost(peer));
        if (_peers.Reachable.Count > 0) return;
        _start.LostAllPeers();
        Start();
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
        ExchangeDigestsSoon();
    }

    private void ExchangeDigestsSoon()
    {
        if (!Timers.IsTimerActive(ExchangeSoon.Instance)) Timers.StartSingleTimer(ExchangeSoon.Instance, ExchangeSoon.Instance, WithJitter(_options.ExchangeDelay));
    }

    private void SendDigests(int peerCount)
    {
        foreach (var peer in _peers.NextForDigest(peerCount)) SendTo(peer, new MetadataMessage.Digest(_table.Durable.Digest, WantsAnswer: false));
    }

    private void SendTo(NodeName peer, MetadataMessage message) =>
        _links.Tell(new LinkProtocol.Send(peer, MessageKind.Metadata, Lane.Foreground, _peers.Write(_table.Durable, message)));

    // ---- Start of the node ----

    private void StartIf(bool mustContinue)
    {
        if (mustContinue) Start();
    }

    private void Start()
    {
        Run(_start.Next(_table, IsAlone, Now));
        (_directory.WaitingFor, _directory.HadName) = (_start.WaitingFor, _directory.HadName || _start.HasName);
    }

    private void Run(IReadOnlyList<StartEffect> effects)
    {
        foreach (var effect in effects) Run(effect);
    }

    private void Run(StartEffect effect)
    {
        switch (effect)
        {
            case StartEffect.Stage stage:
                Stage(stage.Entry);
                break;
            case StartEffect.Ask ask:
                Contact(ask.Address, new MetadataMessage.Digest(_table.Durable.Digest, WantsAnswer: true));
                _links.Tell(new LinkProtocol.Asked(ask.Address));
                break;
            case StartEffect.TryAgain again:
                Timers.StartSingleTimer(ContinueStart.Instance, ContinueStart.Instance, WithJitter(again.Wait));
                break;
            case StartEffect.ShowRing:
                var before = _directory.View;
                _directory.ShowRing(_start.HasName);
                _subscribers.ShowView(before);
                break;
            case StartEffect.NoteEntered:
                _directory.IsNew = false;
                _storage.Tell(new StorageProtocol.PutFact(NodeStart.NewFact, ReadOnlyMemory<byte>.Empty));
                break;
            case StartEffect.Refuse refuse:
                _directory.WaitingFor = refuse.Sentence;
                Timers.CancelAll();
                Context.System.EventStream.Publish(new MetadataProtocol.ClusterMismatch(refuse.Sentence));
                break;
            case StartEffect.Log { IsWarning: true } line:
                _log.Warning(line.Format, line.Arguments);
                break;
            case StartEffect.Log line:
                _log.Info(line.Format, line.Arguments);
                break;
            default:
                throw new UnreachableException($"No code for effect {effect.GetType().Name}.");
        }
    }

    /// <summary>Other errors, such as a handshake timeout, also come from a process that runs.</summary>
    private void AddressFailed(Address address, Exception cause) =>
        StartIf(cause.ToString().Contains(ConnectionRefused, StringComparison.Ordinal) && _start.HolderIsGone(address));

    private void Subscribe(MembershipProtocol.Subscribe subscribe)
    {
        Context.Watch(subscribe.Subscriber);
        _subscribers.Add(subscribe);
    }

    private void Ended(IActorRef actor)
    {
        if (actor.Equals(_bridge)) throw new InvalidOperationException("The bridge to Akka.DistributedData has ended. This actor restarts, and with it the bridge.");
        _subscribers.Remove(actor);
    }

    private sealed record ContinueStart : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly ContinueStart Instance = new();
    }

    private sealed record ExchangeSoon : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly ExchangeSoon Instance = new();
    }

    private sealed record ExchangeAtInterval : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly ExchangeAtInterval Instance = new();
    }

    private sealed record WriteAgain : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly WriteAgain Instance = new();
    }

    private sealed record ChangesDue : INotInfluenceReceiveTimeout, IDeadLetterSuppression, INoSerializationVerificationNeeded
    {
        public static readonly ChangesDue Instance = new();
    }
}
