using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Replaces this replica's share of the counter or score at the cursor (see <see cref="ShareRules"/>).</summary>
internal sealed class ShareStaging(KeyCursor cursor, ItemWriter writer, SettledItems settled, ReplicaTable table, ShareRules rules)
{
    // A merged share hides so many chains. Only a disk from before that many restarts can have a share of an older one.
    private const int MergedChainsMax = 32;

    /// <summary>Adds up shares. Returns the first one with the rest of the others in its total; null if that is not exact.</summary>
    public delegate Share? Adder(List<Share> shares);

    /// <summary>Supersedes the own share and the notes about it, and returns the next share without its increment.</summary>
    /// <remarks><see cref="Add"/> must follow.</remarks>
    /// <param name="adder">Merges the shares of this node's retired ids, if there are many.</param>
    public Share Continue(Adder adder)
    {
        var (last, isNameTaken, retired) = FindOwn();
        if (retired >= Fold.SharesMin) Merge(adder);

        var position = cursor.Self.Next;
        var next = last is { } own ? Continue(own, position) : Begin(position, isNameTaken);
        var chain = last?.Chain ?? next.Chain;
        DeleteNotes(chain);
        foreach (ref readonly var item in cursor.Items)
        {
            if (cursor.IsOwnShare(item) && Share.Is(item.Payload) && Share.Of(item.Payload).Chain == chain) writer.Supersede(item);
        }

        return next;
    }

    public void Add(in Share share)
    {
        share.Write(writer.Payload);
        writer.Add();
    }

    private (Share? Last, bool IsNameTaken, int Retired) FindOwn()
    {
        Share? last = null;
        var isNameTaken = false;
        var retired = 0;
        foreach (ref readonly var item in cursor.Items)
        {
            if (item.Slot != cursor.Self.Slot || !Share.Is(item.Payload)) continue;
            var share = Share.Of(item.Payload);
            if (IsRetired(share)) retired++;
            else if (cursor.IsKept(item)) isNameTaken = true;
            else if (cursor.IsOwnShare(item) && !cursor.IsRemoved(item) && !(last?.Total.Position > share.Total.Position)) last = share;
        }

        return (last, isNameTaken, retired);
    }

    private Share Continue(in Share own, long position)
    {
        var present = cursor.Notes?.AfterResets(cursor.Path, own) ?? own;
        return rules.Continue(present with { Total = present.Total with { Position = position } }, isReset: present.Base != own.Base);
    }

    /// <summary>Counts from 0. The chain keeps its name, so that a counter which is reset often needs only one note for it.</summary>
    /// <param name="position">The position of the write.</param>
    /// <param name="isNameTaken">True if an own share has expired. It would count again if its key was renewed elsewhere.</param>
    private Share Begin(long position, bool isNameTaken)
    {
        var self = cursor.SelfId;
        var chain = isNameTaken ? new Chain(self.Generation, (2 * position) + 1) : rules.ChainOf(self, cursor.Self.OwnSince);
        return new Share(chain, new Tally(position), new Tally(position - 1));
    }

    private void DeleteNotes(Chain chain)
    {
        if (cursor.Notes?.HasRemoves != true) return;
        foreach (ref readonly var note in cursor.Tree.At(ResetNote.PathFor(cursor.Path)))
        {
            if (ResetNote.ChainOf(note.Payload)?.Chain == chain) writer.Delete(note);
        }
    }

    /// <summary>A share in the own slot with another generation: its id was compacted, so its chain has ended.</summary>
    private bool IsRetired(in Share share) => share.Chain.Generation != cursor.SelfId.Generation;

    /// <summary>
    /// Replaces the shares of retired ids with one, so that restarts do not make a counter grow (see <see cref="Fold"/>).
    /// </summary>
    private void Merge(Adder adder)
    {
        var items = new List<ItemView>();
        foreach (ref readonly var item in cursor.Items)
        {
            if (item.Slot != cursor.Self.Slot || !Share.Is(item.Payload) || !IsRetired(Share.Of(item.Payload))) continue;
            if (cursor.IsRemoved(item)) continue;
            if (!settled.AskIfAgreed(item)) return;
            items.Add(item);
        }

        var shares = default(ChainedShares);
        var clock = settled.Agreed;
        var earlier = new List<Chain>();
        foreach (var item in items)
        {
            shares.Add(item, cursor.Notes);
            if (Fold.MergedOf(item.Payload) is not { } before) continue;
            clock = clock.Union(before.Clock);
            earlier.AddRange(before.Chains);
        }

        if (items.Count < Fold.SharesMin || shares.Counting is not { Count: > 0 } counting) return;
        if (cursor.Notes?.HidesFold(cursor.Path, clock) == true || adder(counting) is not { } sum) return;
        foreach (var item in items) writer.Supersede(item);
        var merged = sum with { Total = sum.Total with { Position = sum.Total.Position + 1 } };
        var hidden = counting.Skip(1).Select(share => share.Chain).Concat(earlier);
        merged.Write(writer.Payload);
        new Fold.Merged([.. hidden.Take(MergedChainsMax)], table.Resolve(clock)).Write(writer.Payload);
        writer.Add();
    }
}
