using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Cluster.Dissemination;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>The dissemination and the metadata of a <see cref="LargeNode"/>, with the default settings.</summary>
internal sealed class LargeGossip
{
    private static readonly TimeSpan ExchangeDelay = TimeSpan.FromSeconds(1);

    private readonly LargeCluster _cluster;
    private readonly LargeNode _node;
    private readonly Disseminator _disseminator;
    private MetadataEntry? _ownEntry;
    private NodeName? _preferred;
    private TimeSpan _dueAt = TimeSpan.MaxValue;
    private bool _exchangesSoon;

    public LargeGossip(LargeCluster cluster, LargeNode node)
    {
        _cluster = cluster;
        _node = node;
        _disseminator = new Disseminator(DisseminationRoute.Auto, new PeerId(node.Name, 1), TimeSpan.FromSeconds(5), cluster.NewRandom());
        cluster.Every(TimeSpan.FromSeconds(15), SendDigest);
    }

    public MetadataTable Table { get; set; } = MetadataTable.Empty;

    public bool UsesTree => _disseminator.IsCooperative;

    private TimeSpan Now => _cluster.Now;

    public void Learn(MemberList members) => Carry(_disseminator.Learn(members, Now));

    /// <summary>Changes the metadata on this node.</summary>
    public void Write(MetadataEntry entry)
    {
        if (entry.Name == MetadataName.Ring(_node.Name)) _ownEntry = entry;
        Merge([entry]);
        Publish(entry);
    }

    /// <summary>Disseminates a metadata entry, or a message of the failure detector.</summary>
    public void Publish(object update) => Carry(_disseminator.Publish(_cluster.PayloadOf(update), Now));

    public void SeeReachability(NodeName peer, bool isReachable)
    {
        if (!isReachable)
        {
            Carry(_disseminator.Suspect(new PeerId(peer, 1), Now));
            return;
        }

        if (_ownEntry is not null) Send(peer, new MetadataMessage.Entries([_ownEntry]));
        _preferred = peer;
        ExchangeSoon();
    }

    private void Merge(IEnumerable<MetadataEntry> entries)
    {
        var before = Table;
        Table = entries.Aggregate(Table, (table, entry) => table.Merge(entry));
        if (ReferenceEquals(before, Table)) return;
        _node.See(_cluster.MembershipOf(Table));
        ExchangeSoon();
    }

    private void ExchangeSoon()
    {
        if (_exchangesSoon) return;
        _exchangesSoon = true;
        _cluster.After(ExchangeDelay, () =>
        {
            _exchangesSoon = false;
            SendDigest();
        });
    }

    private void SendDigest()
    {
        var peer = _preferred ?? _cluster.AnyNode().Name;
        _preferred = null;
        if (!_node.IsAway && peer != _node.Name) Send(peer, new MetadataMessage.Digest(Table.Digest, WantsAnswer: false));
    }

    private void Send(NodeName to, MetadataMessage message) =>
        _node.Links.Send(to, message, node => node.Gossip.Receive(_node.Name, message));

    private void Receive(NodeName from, MetadataMessage message)
    {
        var outcome = MetadataExchange.Receive(Table, message);
        foreach (var answer in outcome.Answers) Send(from, answer);
        Merge(outcome.Learned);
    }

    private void Carry(IReadOnlyList<DisseminationEffect> effects)
    {
        foreach (var effect in effects)
        {
            if (effect is DisseminationEffect.Send send) Send(new DisseminationEnvelope(_disseminator.Self, send.To, send.Message));
            else Deliver((DisseminationEffect.Deliver)effect);
        }

        if (_disseminator.NextDue >= _dueAt) return;
        var dueAt = _disseminator.NextDue;
        _dueAt = dueAt;
        _cluster.After(dueAt > Now ? dueAt - Now : TimeSpan.Zero, () => Tick(dueAt));
    }

    private void Send(DisseminationEnvelope envelope) =>
        _node.Links.Send(envelope.To.Node, envelope.Message, node => node.Gossip.Receive(envelope));

    private void Receive(DisseminationEnvelope envelope) => Carry(_disseminator.Receive(envelope, Now));

    private void Deliver(DisseminationEffect.Deliver deliver)
    {
        var update = _cluster.UpdateOf(deliver.Payload);
        if (update is DetectorMessage message) _node.Links.Receive(deliver.Id.Origin.Node, message);
        else _cluster.After(LargeCluster.Delay, () => Merge([(MetadataEntry)update]));
    }

    private void Tick(TimeSpan dueAt)
    {
        if (dueAt != _dueAt) return;
        if (_node.IsAway)
        {
            _cluster.After(ExchangeDelay, () => Tick(dueAt));
            return;
        }

        _dueAt = TimeSpan.MaxValue;
        Carry(_disseminator.Tick(Now));
    }
}
