using Akka.Actor;
using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Carries out what <see cref="ChangeDecision"/> and <see cref="PendingChanges"/> decide, and answers the callers.</summary>
internal sealed class LocalChanges(MetadataParts parts, TimeSpan spreadWait)
{
    private readonly PendingChanges _pending = new(parts.Node.Name, spreadWait);

    public void Change(MetadataProtocol.ICommand command, IActorRef caller)
    {
        var (entry, error) = parts.Start.IsRefused
            ? (null, new MetadataError.NoRing())
            : ChangeDecision.Decide(parts.Table.Staged, command, parts.Node.Name);
        if (error is not null)
        {
            parts.Log.Warning("A change of the metadata was refused: {Reason}", error.Sentence);
            caller.Tell(new ChangeReply.Refused(error));
        }
        else if ((entry ?? parts.Table.Staged.Find(command.EntryName)) is not { } wanted)
        {
            caller.Tell(new ChangeReply.Done(1));
        }
        else
        {
            var forAll = command is MetadataProtocol.PutType { Change: { NeedsAllMembers: true } change } ? change.Type.Name : null;
            _pending.Add(wanted, caller, HasLeft(parts.Node.Name), forAll is null ? null : PossibleProposers());
            if (forAll is not null) SendIndexesOf(forAll);
            ChangeDecision.EntriesBefore(parts.Table.Staged, command, parts.Node.Name).ForEach(parts.Writer.Stage);
            if (entry is not null) parts.Writer.Stage(entry);
            else if (!wanted.Beats(parts.Table.Durable.Find(wanted.Name))) Spread(wanted);
        }
    }

    public void Put(MetadataProtocol.PutIfUnchanged put)
    {
        if (!parts.Start.IsRefused && put.Digest == parts.Table.Staged.Digest) parts.Writer.Stage(put.Entry);
    }

    /// <summary>The entry is on this node's disk.</summary>
    public void Saved(MetadataEntry entry) => Reply(_pending.Saved(entry, parts.Peers.Reachable, parts.Now));

    /// <summary>The entry is in force on this node, but not on its disk.</summary>
    public void UsedUnwritten(MetadataEntry entry) => Reply(_pending.UsedUnwritten(entry, parts.Peers.Reachable, parts.Now));

    public void Confirmed(NodeName peer, MetadataMessage.Has has) => Reply(_pending.Confirmed(peer, has.Known, HasLeft(peer)));

    public void Lost(NodeName peer) => Reply(_pending.Lost(peer));

    public void Expire() => Reply(_pending.Expire(parts.Now));

    private bool HasLeft(NodeName node) => parts.Table.Durable.StandingOf(node) == RingStanding.Left;

    /// <summary>A node that is joining or leaving counts too, as long as it runs.</summary>
    private IEnumerable<NodeName> PossibleProposers() =>
        parts.Directory.View.Ring.Members.Select(member => member.Name).Union(parts.Peers.Reachable).Where(node => node != parts.Node.Name);

    /// <summary>Peers confirm only the entry of the type, which an outdated entry of an index would override.</summary>
    private void SendIndexesOf(string type)
    {
        var all = parts.Table.Durable.Under(MetadataName.IndexPrefix);
        foreach (var entry in all.Where(entry => IndexEntry.Read(entry) is { Exists: true } index && index.Type == type))
        {
            foreach (var peer in parts.Peers.Reachable) parts.Sender.Send(peer, new MetadataMessage.Entries([entry]));
        }
    }

    /// <summary>The change is in force here already. Other nodes may lack it.</summary>
    private void Spread(MetadataEntry entry)
    {
        foreach (var peer in parts.Peers.Reachable) parts.Sender.Send(peer, new MetadataMessage.Entries([entry]));
        if (parts.Table.IsWriting(entry.Name)) UsedUnwritten(entry);
        else Saved(entry);
    }

    private void Reply(IReadOnlyList<PendingChanges.Answer> answers)
    {
        foreach (var (caller, reply) in answers) caller.Tell(reply);
        if (_pending.NextDeadline is { } deadline) parts.Timers.ExpireChangesAfter(deadline - parts.Now);
    }
}
