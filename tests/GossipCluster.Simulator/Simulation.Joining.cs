using GossipCluster.Core.Causality;

namespace GossipCluster.Simulation.Tests;

internal sealed partial class Simulation
{
    /// <summary>A node receives a newer ring. If the node is new, a member has stored its entry before (see <c>EntryOffers</c>).</summary>
    /// <remarks>Only settling relies on that order. So in runs in which nothing settles, a new node may also be the first.</remarks>
    public void ShowRing(SimNode node, int view)
    {
        var entry = Rings.FindIndex(ring => ring.Contains(node.Name));
        var isEntering = node.View < entry && entry <= view;
        if (isEntering && Plan.RetryWindow is not null && Mutant != Mutant.EntersUnknown) StoreAtAMember(entry);
        node.See(view);
    }

    /// <summary>The seed chooses the member, so that the random numbers of a run do not depend on this rule.</summary>
    private void StoreAtAMember(int entry)
    {
        List<NodeName> members = [.. Rings[entry - 1].Members.Select(member => member.Name)];
        if (members.TrueForAll(member => Node(member).View < entry)) ShowRing(Node(members[Plan.Seed % members.Count]), entry);
    }
}
