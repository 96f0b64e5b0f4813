using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using GossipCluster.Actors.Load;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Removal;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Actors.Hosting;

/// <summary>Puts together what this node knows of the cluster: metadata, links, and Akka.Cluster.</summary>
/// <param name="directory">Ring and node facts.</param>
/// <param name="store">Links and shards.</param>
public sealed class NodeCluster(ClusterDirectory directory, NodeStore store) : ICluster
{
    private static readonly TimeSpan HandoffTimeout = TimeSpan.FromSeconds(5);
    private volatile Akka.Cluster.Cluster? _akka;

    /// <summary>The last load report of each node. The load actor writes it.</summary>
    public ConcurrentDictionary<NodeName, ReceivedLoad> Loads { get; } = [];

    /// <summary>The last memory report of each node. The load actor writes them.</summary>
    public MemoryReports MemoryReports { get; } = new();

    /// <summary>The plans for unreachable members. The actor <c>dead-nodes</c> writes them.</summary>
    public RemovalPlans Removals { get; } = new();

    /// <inheritdoc/>
    public ulong Id => directory.Table.Find(MetadataName.Cluster) is { } entry && ClusterFacts.FromValue(entry.Value.Span) is { } facts ? facts.Id : 0;

    /// <inheritdoc/>
    public ClusterState State
    {
        get
        {
            var (table, view, reachable) = (directory.Table, directory.View, store.Status.Reachable);
            var lostAt = store.Status.LostAt;
            var akka = _akka is { IsTerminated: false } cluster ? cluster.State : null;
            var akkaMembers = (akka?.Members ?? []).ToLookup(NodeOf);
            var nodes = ImmutableArray.CreateBuilder<NodeState>();
            foreach (var entry in table.Under(MetadataName.RingPrefix))
            {
                if (!MetadataName.TryNodeOf(entry.Name, MetadataName.RingPrefix, out var name) || RingEntry.FromValue(entry.Value.Span) is not { } ring) continue;
                var facts = table.Find(MetadataName.Node(name)) is { } published ? PeerFactsValue.Read(published.Value.Span) : null;
                var member = MemberOf(akkaMembers[name], facts);
                var report = Loads.GetValueOrDefault(name);
                nodes.Add(new NodeState(
                    table.MemberOf(name, ring),
                    ring.Standing,
                    name == view.Self || reachable.Contains(name.Text),
                    facts,
                    member?.Status.ToString().ToLowerInvariant(),
                    member is not null && akka!.Unreachable.Contains(member))
                {
                    WasDead = ring.WasDead,
                    Removal = ring.Standing == RingStanding.Member && !reachable.Contains(name.Text) ? PlanFor(name) : null,
                    UnreachableFor = lostAt.TryGetValue(name.Text, out var since) ? TimeProvider.System.GetElapsedTime(since) : null,
                    Load = report?.Load,
                    LoadAge = report is null ? default : TimeProvider.System.GetElapsedTime(report.At),
                });
            }

            return new ClusterState(view.Self, view.Ring, view.NVals, [.. nodes.OrderBy(node => node.Member.Name)])
            {
                IsProvisional = view.IsProvisional,
                LastBackup = LastBackup.In(table),
                ExpectedBackup = ExpectedBackup.In(table),
                Memory = MemoryReports.Current,
            };
        }
    }

    /// <inheritdoc/>
    public ClusterHistory History => ClusterHistory.In(directory.Table);

    /// <inheritdoc/>
    public string HomeOf(string type) => directory.View.HomeOf(type);

    /// <inheritdoc/>
    public ValueTask<ChangeReply> ChangeAsync(MetadataProtocol.ICommand command, CancellationToken cancel) => directory.ChangeAsync(command, cancel);

    /// <inheritdoc/>
    public ValueTask<HandoffState?> HandoffAsync(CancellationToken cancel) => store.HandoffAsync(HandoffTimeout, cancel);

    /// <summary>From the host, when an ActorSystem runs. Until then nothing is known of Akka.Cluster.</summary>
    public void Attach(ActorSystem system) => _akka = Akka.Cluster.Cluster.Get(system);

    private RemovalPlan? PlanFor(NodeName node) => Removals.Current.FirstOrDefault(plan => plan.Node == node);

    /// <summary>The member for the present incarnation of a node, else any member with its name.</summary>
    private static Member? MemberOf(IEnumerable<Member> ofNode, PeerFacts? facts) =>
        ofNode.FirstOrDefault(member => member.UniqueAddress.Uid == facts?.Uid) ?? ofNode.LastOrDefault();

    private static NodeName? NodeOf(Member member) => MemberRoles.TryNodeOf(member, out var node) ? node : null;
}
