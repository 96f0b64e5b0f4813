using System.Collections.Immutable;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>A list that is proposed to follow another one.</summary>
/// <param name="Term">The term of its proposer.</param>
/// <param name="List">The list.</param>
/// <param name="Forks">The subjects that become groups of their own. Each begins with this list.</param>
internal sealed record Successor(Term Term, VoterList List, ImmutableArray<string> Forks)
{
    public static readonly Form<Successor?> Form = Optional(Fields(
        Term.Form, VoterList.Form, ArrayOf(Text(Key.TypeBytesMax)),
        (term, list, forks) => new Successor(term, list, forks), successor => (successor.Term, successor.List, successor.Forks)));
}

/// <summary>The newest known voters of a subject, and the state of the Paxos instance that chooses their successors.</summary>
/// <param name="Subject">What they vote on: a bucket type, <see cref="Limits"/> or <see cref="Common"/>.</param>
/// <param name="List">The voters.</param>
/// <param name="Promise">The highest term for a successor; null if nobody has asked.</param>
/// <param name="Accepted">The successor with the highest term; null if none was proposed.</param>
internal sealed record VoterGroup(string Subject, VoterList List, Term? Promise = null, Successor? Accepted = null)
{
    /// <summary>The subject of all that has no group of its own.</summary>
    public const string Common = "";

    /// <summary>The subject of rights to limits. No bucket type can have this name.</summary>
    public const string Limits = "*";

    public static readonly Form<VoterGroup> Form = Fields(
        Text(Key.TypeBytesMax), VoterList.Form, OptionalValue(Term.Form), Successor.Form,
        (subject, list, promise, accepted) => new VoterGroup(subject, list, promise, accepted),
        group => (group.Subject, group.List, group.Promise, group.Accepted));

    /// <summary>After its first promise, a voter of this list votes on nothing but the successor.</summary>
    public bool IsSealed => Promise is not null;

    /// <summary>The newer list; for the same list, the higher promise and successor. Returns this object if it has them.</summary>
    public VoterGroup Join(VoterGroup other)
    {
        var order = other.List.Rank.CompareTo(List.Rank);
        if (order != 0) return order > 0 ? other : this;

        var joined = IsAbove(other.Promise, Promise) ? this with { Promise = other.Promise } : this;
        return IsAbove(other.Accepted?.Term, Accepted?.Term) ? joined with { Accepted = other.Accepted } : joined;
    }

    private static bool IsAbove(Term? one, Term? other) => one is { } term && (other is null || term.IsAbove(other.Value));
}
