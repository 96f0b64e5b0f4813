using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>A configuration that is proposed to follow another one.</summary>
/// <param name="Term">The term of its proposer.</param>
/// <param name="Configuration">The configuration.</param>
/// <param name="Forks">The subjects that become groups of their own. Each begins with this configuration.</param>
internal sealed record Successor(Term Term, Configuration Configuration, ImmutableArray<string> Forks)
{
    public static readonly Form<Successor?> Form = Optional(Fields(
        Term.Form, Configuration.Form, ArrayOf(Text(Key.TypeBytesMax)),
        (term, next, forks) => new Successor(term, next, forks), successor => (successor.Term, successor.Configuration, successor.Forks)));
}

/// <summary>The newest known configuration of a subject, and the acceptor's state in the Paxos instance for its successor.</summary>
/// <param name="Subject">What the voters vote on: a bucket type, <see cref="Limits"/> or <see cref="Common"/>.</param>
/// <param name="Configuration">The voters.</param>
/// <param name="Promise">The highest term for a successor; null if nobody has asked.</param>
/// <param name="Accepted">The successor with the highest term; null if none was proposed.</param>
internal sealed record VoterGroup(string Subject, Configuration Configuration, Term? Promise = null, Successor? Accepted = null)
{
    /// <summary>The subject of all that has no group of its own.</summary>
    public const string Common = "";

    /// <summary>The subject of rights to limits. No bucket type can have this name.</summary>
    public const string Limits = "*";

    public static readonly Form<VoterGroup> FormWithoutPrimaries = Fields(
        Text(Key.TypeBytesMax), Configuration.Form, OptionalValue(Term.Form), Successor.Form,
        (subject, configuration, promise, accepted) => new VoterGroup(subject, configuration, promise, accepted),
        group => (group.Subject, group.Configuration, group.Promise, group.Accepted));

    public static readonly Form<VoterGroup> Form = Fields(
        FormWithoutPrimaries, ArrayOf(PastPrimaries.Form), ArrayOf(NodeName.Form),
        (group, past, seen) => group with { Past = past, SeenPrimaries = seen }, group => (group, group.Past, group.SeenPrimaries));

    /// <summary>The nodes with which a proposer must sync before it decides or hands over.</summary>
    public ImmutableArray<PastPrimaries> Past { get; init; } = [];

    /// <summary>The primaries in this node's ring, sorted; empty while they are the voters. Other nodes do not adopt it.</summary>
    /// <remarks>It is on disk, because the node may see the next ring only after a restart.</remarks>
    public ImmutableArray<NodeName> SeenPrimaries { get; init; } = [];

    public bool HasPrimaries => !Past.IsEmpty || !SeenPrimaries.IsEmpty;

    /// <summary>After its first promise, a voter of this configuration votes on nothing but the successor.</summary>
    public bool IsSealed => Promise is not null;

    /// <summary>The newer configuration; for the same one, the higher promise and successor. Returns this object if it has them.</summary>
    /// <remarks>This is all that an acceptor does in a reconfiguration. The proposer sees in its answer whether it has agreed.</remarks>
    public VoterGroup Join(VoterGroup other)
    {
        var order = other.Configuration.Rank.CompareTo(Configuration.Rank);
        if (order > 0) return other.WithPast(Past) with { SeenPrimaries = SeenPrimaries };

        var joined = WithPast(other.Past);
        if (order < 0) return joined;

        if (IsAbove(other.Promise, Promise)) joined = joined with { Promise = other.Promise };
        return IsAbove(other.Accepted?.Term, Accepted?.Term) ? joined with { Accepted = other.Accepted } : joined;
    }

    /// <summary>True if the primaries have changed, and <see cref="See"/> has yet to record that.</summary>
    public bool HasSeenOtherThan(NodeName[] primaries) => !SeenPrimaries.IsEmpty && !SeenPrimaries.SequenceEqual(primaries.Order());

    /// <summary>Records the primaries that a node sees now. Returns this object if that changes nothing.</summary>
    public VoterGroup See(NodeName self, NodeName[] primaries, ReconfigurationRules rules)
    {
        // A node that has promised may be a voter of the successor.
        var isConcerned = IsSealed || Configuration.Includes(self);
        var hasRingEnded = isConcerned && HasSeenOtherThan(primaries);
        var group = hasRingEnded ? WithPast([new PastPrimaries(SeenPrimaries, rules.LastNumberOfPast(this))]) : this;

        var mayDiffer = isConcerned && (IsSealed || !Configuration.Consists(primaries));
        ImmutableArray<NodeName> seen = mayDiffer ? [.. primaries.Order()] : [];
        return seen.SequenceEqual(SeenPrimaries) ? group : group with { SeenPrimaries = seen };
    }

    /// <inheritdoc cref="VoterState.RequireFollows"/>
    public void RequireFollows(VoterGroup earlier)
    {
        var order = Configuration.Rank.CompareTo(earlier.Configuration.Rank);
        Invariant.Require(order >= 0, "a replica never returns to an older configuration");
        if (order > 0) return;

        Invariant.Require(!IsAbove(earlier.Promise, Promise), "a promise holds until the next configuration");
        Invariant.Require(!IsAbove(earlier.Accepted?.Term, Accepted?.Term), "only a later term replaces an accepted successor");
    }

    private VoterGroup WithPast(ImmutableArray<PastPrimaries> added)
    {
        var all = Past;
        foreach (var past in added)
        {
            if (past.Concerns(Configuration) && !all.Any(known => known.Covers(past))) all = all.RemoveAll(past.Covers).Add(past);
        }

        return all == Past ? this : this with { Past = all };
    }

    private static bool IsAbove(Term? one, Term? other) => one is { } term && (other is null || term.IsAbove(other.Value));
}
