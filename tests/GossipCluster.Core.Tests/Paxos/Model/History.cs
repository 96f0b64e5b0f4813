using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>A promise to clients is broken.</summary>
public sealed class BrokenPromiseException(string message) : Exception(message);

/// <summary>What has become of all drafts. No node knows this. Each change is one dot, and one bit of a mask.</summary>
internal sealed record History
{
    private static readonly ReplicaId Source = new(NodeName.Of("changes"), 1);

    /// <summary>Each draft, the changes that it has seen, and whether they include all that it had to see.</summary>
    public ImmutableArray<(long Change, long Seen, bool IsCurrent)> Drafts { get; init; } = [];

    /// <summary>The drafts that a replica has joined, so that readers can see them.</summary>
    public long Joined { get; init; }

    public long Discarded { get; init; }

    public long Answered { get; init; }

    /// <summary>The plain writes that a majority has.</summary>
    public long Acknowledged { get; init; }

    /// <summary>The id of the first configuration that was chosen for another n_val; 0 if none was.</summary>
    public long FirstId { get; init; }

    public static DotSet DotOf(int number) => DotSet.Of(Source, number, number);

    public static long MaskOf(DotSet dots)
    {
        var mask = 0L;
        foreach (var range in dots) mask |= (2L << (int)range.Last) - (1L << (int)range.First);
        return mask;
    }

    public History Draft(DotSet change, DotSet seen, long mustSee) =>
        this with { Drafts = Drafts.Add((MaskOf(change), MaskOf(seen), (mustSee & ~MaskOf(seen)) == 0)) };

    /// <summary>Agreement: the decisions have one order, in which each has seen all that come before it.</summary>
    public History Join(DotSet dots)
    {
        var change = MaskOf(dots);
        if ((Joined & change) == change) return this;

        var draft = Drafts.Single(each => each.Change == change);
        Require((Discarded & change) == 0, "a draft takes effect although its commands have run again");
        Require(draft.IsCurrent, "a decision misses a plain write that had ended before it began");
        foreach (var other in Drafts.Where(each => (Joined & each.Change) != 0))
        {
            var (earlier, later) = (draft.Seen & other.Change) != 0 ? (other, draft) : (draft, other);
            Require((later.Seen & earlier.Change) != 0, "two decisions have not seen each other");
            Require((earlier.Seen & ~later.Seen) == 0, "a decision misses a change that an earlier one has read");
        }

        return this with { Joined = Joined | change };
    }

    public History Discard(DotSet dots)
    {
        Require((Joined & MaskOf(dots)) == 0, "commands run again although their draft has taken effect");
        return this with { Discarded = Discarded | MaskOf(dots) };
    }

    public History Answer(DotSet dots)
    {
        Require((Joined & MaskOf(dots)) != 0, "a client gets an answer for a draft that has not taken effect");
        return this with { Answered = Answered | MaskOf(dots) };
    }

    public History ChooseFirst(long id)
    {
        Require(FirstId == 0 || FirstId == id, "an n_val has two first configurations");
        return this with { FirstId = id };
    }

    public static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new BrokenPromiseException(otherwise);
    }
}
