using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis.Tracking;

/// <summary>A key that a command has read.</summary>
/// <param name="Command">The place of the command in its request.</param>
/// <param name="Key">The key, by the name that clients see.</param>
/// <param name="LifeMs">In how many milliseconds the key or a part of it expires on the node that has read it; 0 for never.</param>
/// <param name="ChangesLater">True if the same request has changed the key afterwards.</param>
public readonly record struct ReadKey(int Command, Key Key, long LifeMs, bool ChangesLater);

/// <summary>A key that a request has changed, and the dots of these changes.</summary>
public readonly record struct ChangedKey(Key Key, DotSet Dots);

/// <summary>The keys that a request has read and changed, as the replica that ran it reports them (see <see cref="Tracker"/>).</summary>
/// <param name="Clock">Exactly the changes that the request has seen, including its own.</param>
/// <param name="Reads">The keys whose values the replies show.</param>
/// <param name="Changes">Each changed key once.</param>
/// <param name="HasForeignChanges">True if the client has not asked for all changes, as with the delete of an expired key.</param>
/// <param name="IsKnown">False if the lists are missing.</param>
public sealed record Footprint(
    DotSet Clock, IReadOnlyList<ReadKey> Reads, IReadOnlyList<ChangedKey> Changes, bool HasForeignChanges = false, bool IsKnown = true)
{
    // A read of one member must not walk a large key. If a later item expires early, the feed reports its cleanup.
    private const int TimedItemsMax = 128;

    /// <summary>The request may have read and changed any key.</summary>
    public static readonly Footprint Unknown = new(DotSet.Empty, [], [], IsKnown: false);

    private static readonly Form<ReadKey> ReadForm = Forms.Fields(
        Forms.Number(0, int.MaxValue, "the place of a command"), Key.Form, Forms.Long, Forms.Flag,
        (command, key, life, changes) => new ReadKey(command, key, life, changes),
        read => (read.Command, read.Key, read.LifeMs, read.ChangesLater));

    private static readonly Form<ChangedKey> ChangeForm =
        Forms.Fields(Key.Form, DotSet.Form, (key, dots) => new ChangedKey(key, dots), change => (change.Key, change.Dots));

    internal static readonly Form<Footprint> Form = Forms.Fields(
        DotSet.Form, Forms.ListOf(ReadForm), Forms.ListOf(ChangeForm), Forms.Flag, Forms.Flag,
        (clock, reads, changes, hasForeign, isKnown) => new Footprint(clock, reads, changes, hasForeign, isKnown),
        all => (all.Clock, all.Reads, all.Changes, all.HasForeignChanges, all.IsKnown));

    /// <summary>True if the keys of a command count as read. As in Redis, those of listings and of WATCH do not.</summary>
    public static bool IsRead(string command, KeyUse use) => use == KeyUse.Read
        && command is not ("SCAN" or "KEYS" or "DBSIZE" or "RANDOMKEY" or "EVAL.KEYLESS" or KeyVersion.Read or KeyVersion.Check);

    /// <summary>See <see cref="ReadKey.LifeMs"/>.</summary>
    internal static long LifeOf(ItemTree tree, ReplicaTable table, long now)
    {
        if (tree.IsEmpty || !tree.CanExpire || KeyNotes.Of(tree, table, now) is not { } notes) return 0;

        var end = Math.Min(ValueReader.EndOf(tree, notes), notes.Covers?.NextEnd ?? Lifespan.Never);
        var items = tree.GetEnumerator();
        for (var count = 0; count < TimedItemsMax && items.MoveNext() && ItemPath.IsOfValue(items.Current.Path); count++)
        {
            var ownEnd = notes.EndOf(items.Current);
            if (ownEnd > now) end = Math.Min(end, ownEnd);
        }

        return end is > 0 and < Lifespan.Never ? Math.Max(1, end - now) : 0;
    }

    internal static DotSet DotsOf(Delta delta, ReplicaTable table) => DotSet.Of(table[delta.WriterSlot], delta.First, delta.Last);
}
