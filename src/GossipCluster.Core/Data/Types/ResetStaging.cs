using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Leaves the notes by which a remove takes exactly the increments that it has seen (see <see cref="ShareRules"/>).</summary>
/// <remarks>
/// Superseding a share is not enough: its writer may have replaced it meanwhile, and the new share includes the old total.
/// For one write. Pass each visible item of a remove to <see cref="Take"/> in the order of the paths, and then call <see cref="End"/>.
/// </remarks>
internal sealed class ResetStaging(
    KeyCursor cursor, ItemWriter writer, ReplicaTable table, DotSet.Builder stagedClock, ShareRules rules, WriteContext context,
    SeenShares? clientSaw)
{
    private readonly (List<SeenShare> Shares, long? IdsReadAt) _read = clientSaw?.Unpack() ?? ([], null);
    private readonly List<Number> _numbers = [];

    /// <summary>Set if the context does not show how much of a number the client has seen. The write must then be refused.</summary>
    public OperationError? Refusal { get; private set; }

    /// <summary>True once the write has reset a counter or score.</summary>
    public bool HasReset { get; private set; }

    /// <summary>True for an item of a counter, and for a share of a score.</summary>
    public static bool Concerns(in ItemView item)
    {
        var node = ItemPath.LastNodeOf(item.Path, out var type);
        if (type == DataType.Counter) return !item.Payload.IsEmpty;
        return type == DataType.SortedSet && item.Path[node] == ItemPath.Element && Share.Is(item.Payload);
    }

    /// <summary>Returns true if the remove has seen the item. It may have seen all parts of a fold, without the fold itself.</summary>
    /// <param name="item">An item that <see cref="Concerns"/> resets.</param>
    /// <param name="isObserved">True if the context has the dot of the item, or there is no context.</param>
    public bool Take(in ItemView item, bool isObserved)
    {
        var node = ItemPath.LastNodeOf(item.Path, out _);
        if (item.Path[node] == ItemPath.Write)
        {
            TakeIncrement(NumberAt(item.PathMemory[..node]), item, isObserved);
            return isObserved;
        }

        var number = item.Path[node] == ItemPath.Value ? NumberAt(item.PathMemory[..node]) : ScoreAt(item.PathMemory);
        if (Fold.ClockOf(item.Payload) is { } clock)
        {
            number.HasFold = true;
            isObserved = isObserved || context.Observed!.Dominates(table.Resolve(clock));
            if (!isObserved) Refuse();
        }

        if (Share.Is(item.Payload)) TakeShare(number, item, isObserved);
        number.IsSeen |= isObserved;
        return isObserved;
    }

    /// <summary>Writes the notes for the remove at the cursor. Call it when no group of superseded items is open.</summary>
    /// <param name="isBelow">True if the remove includes everything below its place.</param>
    /// <param name="remaining">Gets the notes that are superseded, if the write goes on at this place.</param>
    /// <param name="slicer">Pauses between numbers.</param>
    public async Sliced End(bool isBelow, KeyEditor? remaining, Slicer slicer)
    {
        if (isBelow && MayHaveMissedFold()) Refuse();
        AddWhatClientRead(isBelow);
        foreach (var number in _numbers)
        {
            if (number.IsSeen) Note(number, remaining);
            await (remaining?.Visit(Slicer.LookupBytes) ?? slicer.Visit(Slicer.LookupBytes));
        }

        _numbers.Clear();
    }

    /// <summary>True if this replica may lack the key, and others may have folded what the client read with later increments.</summary>
    /// <remarks>That takes a retry window from the read on. Half of it is left for differences between clocks.</remarks>
    private bool MayHaveMissedFold()
    {
        if (context.MayRemove || !(_read.IdsReadAt <= (context.RefusedUpTo + context.Now.ToUnixTimeMilliseconds()) / 2)) return false;
        if (cursor.Path.IsEmpty) return true;
        ItemPath.LastNodeOf([.. cursor.Path, ItemPath.Presence], out var type);
        return type is DataType.Counter or DataType.Map;
    }

    private void TakeIncrement(Number number, in ItemView item, bool isObserved)
    {
        number.Increments++;
        number.IsSeen |= isObserved;
        number.HasOldUnseen |= !isObserved && WriteId.MadeAtOf(item.Path[^WriteId.ByteCount..]) <= context.RefusedUpTo;
    }

    private void TakeShare(Number number, in ItemView item, bool isObserved)
    {
        var share = Share.Of(item.Payload);
        var isRetired = share.Chain.Generation != cursor.WriterOf(item).Generation;
        if (isRetired) number.RetiredShares++;
        if (isObserved)
        {
            number.See(share.Chain, AsNoted(share));
            return;
        }

        number.HasOldUnseen |= isRetired;
        var present = cursor.Notes?.AfterResets(item.Path, share) ?? share;
        var isFirst = present.Total.Position == present.Base.Position + 1;
        var mayHaveSeenPart = !isFirst && context.Observed!.LastOf(cursor.WriterOf(item)) > present.Base.Position;
        if (mayHaveSeenPart && !HasRead(item.Path, share.Chain)) Refuse();
    }

    /// <summary>The steps of one write have the same position. A note about an earlier step must not hide a later one.</summary>
    private Tally AsNoted(in Share share) =>
        share.Chain.Generation == cursor.SelfId.Generation && share.Total.Position >= cursor.Self.Next
            ? share.Total with { Position = cursor.Self.Next - 1 }
            : share.Total;

    private bool HasRead(ReadOnlySpan<byte> path, Chain chain)
    {
        foreach (var read in _read.Shares)
        {
            if (read.Chain == chain && path[1..].SequenceEqual(read.Place)) return true;
        }

        return false;
    }

    private void AddWhatClientRead(bool isBelow)
    {
        var removed = cursor.Path.IsEmpty ? [] : cursor.Path[1..];
        foreach (var (place, chain, total) in _read.Shares)
        {
            if (isBelow ? !place.AsSpan().StartsWith(removed) : !removed.SequenceEqual(place)) continue;
            byte[] path = [cursor.Root, .. place];
            var number = _numbers.Find(number => number.Path.AsSpan().SequenceEqual(path)) ?? Add(path);
            number.See(chain, total);
            number.IsSeen = true;
        }
    }

    private void Note(Number number, KeyEditor? remaining)
    {
        HasReset = true;
        var notes = ResetNote.PathFor(number.Path);
        foreach (var (chain, seen) in rules.NotesChains ? number.Chains : []) NoteChain(notes, chain, seen, remaining);

        var mayBeFolded = number.HasFold || number.Increments >= Fold.IncrementsMin || number.RetiredShares >= Fold.SharesMin;
        if (!mayBeFolded || !rules.NotesFolds) return;

        // Another node may be folding what the client saw together with what it did not see.
        if (number.HasOldUnseen) Refuse();
        else NoteFolds(notes, remaining);
    }

    private void NoteChain(byte[] notes, Chain chain, Tally seen, KeyEditor? remaining)
    {
        foreach (ref readonly var note in cursor.Tree.At(notes))
        {
            if (ResetNote.ChainOf(note.Payload) is var (other, before) && other == chain && before.Position >= seen.Position) return;
        }

        foreach (ref readonly var note in cursor.Tree.At(notes))
        {
            if (ResetNote.ChainOf(note.Payload)?.Chain == chain) Delete(note, remaining);
        }

        ResetNote.Write(writer.Payload, chain, seen);
        writer.AddAt(notes);
    }

    private void NoteFolds(byte[] notes, KeyEditor? remaining)
    {
        var clock = stagedClock.ToSet().Union(context.Observed ?? DotSet.Empty);
        foreach (ref readonly var note in cursor.Tree.At(notes))
        {
            if (ResetNote.ClockOf(note.Payload) is { } before && clock.Dominates(table.Resolve(before))) Delete(note, remaining);
        }

        ResetNote.Write(writer.Payload, clock);
        writer.AddAt(notes);
    }

    private void Delete(in ItemView note, KeyEditor? remaining)
    {
        writer.Delete(note);
        remaining?.Add(ItemEdit.Drop(note));
    }

    private void Refuse() => Refusal = OperationError.ContextOutdated(ItemPath.TypeOf(cursor.Root));

    /// <summary>The counter whose items begin with this path.</summary>
    private Number NumberAt(ReadOnlyMemory<byte> counter) =>
        _numbers is [.., var last] && last.Path is [.. var before, ItemPath.Value] && counter.Span.SequenceEqual(before)
            ? last
            : Add([.. counter.Span, ItemPath.Value]);

    private Number ScoreAt(ReadOnlyMemory<byte> member) =>
        _numbers is [.., var last] && member.Span.SequenceEqual(last.Path) ? last : Add(member.ToArray());

    private Number Add(byte[] path)
    {
        var number = new Number(path);
        _numbers.Add(number);
        return number;
    }

    /// <summary>What a remove has found of one counter or score.</summary>
    private sealed class Number(byte[] path)
    {
        /// <summary>The path of its shares.</summary>
        public byte[] Path => path;

        /// <summary>The newest total that the remove has seen of each chain.</summary>
        public Dictionary<Chain, Tally> Chains { get; } = [];

        /// <summary>True if the remove has seen any of it.</summary>
        public bool IsSeen { get; set; }

        public bool HasFold { get; set; }

        /// <summary>True if the client has not seen an item that is old enough to be folded.</summary>
        public bool HasOldUnseen { get; set; }

        public int Increments { get; set; }

        public int RetiredShares { get; set; }

        public void See(Chain chain, Tally total)
        {
            if (total.Position >= Chains.GetValueOrDefault(chain).Position) Chains[chain] = total;
        }
    }
}
