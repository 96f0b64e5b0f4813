using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>A fold is one item in place of many that cannot change any more: a <see cref="Subtotal"/>, or a merged share.</summary>
/// <remarks>
/// It contains only items that all members had long before, and has a clock with their dots. So a reset that does not know the fold has
/// seen all that is in it, and the reset's clock shows that.
/// <para>
/// A dot may be folded when it is <i>agreed</i>: every member has reported it in a round of settling, and the writes of that time have
/// since settled. So nothing is folded while a member is unreachable. Suppose that A folds the increments 1 to 100 while B resets the
/// counter. B has all 100, and leaves a note with its clock. That note hides each fold whose clock is a subset of it. If the note had the
/// removed amount instead, two concurrent resets would subtract that amount twice.
/// </para>
/// <para>
/// A fold cannot be divided. So a remove is refused if its context is from before the dots were agreed, and may include only a part of a
/// fold. A fallback lacks the data to check this. It refuses a context with increments that have ids, if the read was more than half a
/// <c>retry_window</c> ago.
/// </para>
/// <para>
/// A lost or older disk can still produce such a context. Suppose that increments 1 and 2 are folded, and a node returns with only the
/// first. A client reads there, and resets the counter on a fallback while no primary is reachable. That note does not hide the fold, so
/// increment 1 stays. To exclude this, a fallback would have to refuse every reset, so a side of a network partition without a primary
/// could not delete a counter. The same holds for a reset on the node with the older disk, until it has synced: it cannot tell that disk
/// from its current one.
/// </para>
/// </remarks>
internal static class Fold
{
    /// <summary>The fewest increments with ids that are folded at once.</summary>
    public const int IncrementsMin = 8;

    /// <summary>The fewest shares of retired ids that are merged at once.</summary>
    public const int SharesMin = 4;

    /// <summary>The clock of a counter's value or of a score; null if the item is no fold.</summary>
    public static DotSet? ClockOf(ReadOnlySpan<byte> payload) =>
        Subtotal.Is(payload) ? Subtotal.ClockOf(payload) : Share.Is(payload) ? MergedOf(payload)?.Clock : null;

    /// <summary>What a share has taken in; null if it is an ordinary one.</summary>
    public static Merged? MergedOf(ReadOnlySpan<byte> share)
    {
        var reader = new WireReader(share);
        Share.Read(ref reader);
        return reader.AtEnd ? null : ReadMerged(ref reader);
    }

    public static Merged ReadMerged(ref WireReader reader)
    {
        var chains = new Chain[reader.ReadCount(Chain.WireBytesMin)];
        for (var i = 0; i < chains.Length; i++) chains[i] = Chain.Read(ref reader);
        return new Merged(chains, DotSet.Read(ref reader));
    }

    /// <summary>The end of a merged share.</summary>
    /// <param name="Chains">Chains whose shares do not count beside this one, the last to be merged first.</param>
    /// <param name="Clock">Has the dots of all shares that were merged.</param>
    public sealed record Merged(IReadOnlyList<Chain> Chains, DotSet Clock)
    {
        public void Write(WireWriter writer)
        {
            writer.WriteCount(Chains.Count);
            foreach (var chain in Chains) chain.Write(writer);
            Clock.Write(writer);
        }
    }
}

/// <summary>The sum of a counter's increments with ids, up to one id. Only the newest subtotal of a counter counts.</summary>
/// <remarks><c>payload := 04 id folds sum clock</c></remarks>
/// <param name="UpTo">The last id in the sum, see <see cref="WriteId.NumberOf"/>.</param>
/// <param name="Folds">How many folds have made it. An increment that arrives very late changes the sum, but not the last id.</param>
/// <param name="Sum">The sum of the increments.</param>
internal readonly record struct Subtotal(UInt128 UpTo, long Folds, long Sum)
{
    private const byte Kind = 4;

    /// <summary>True if the payload of a counter's value is a subtotal.</summary>
    public static bool Is(ReadOnlySpan<byte> payload) => payload.Length > 1 + WriteId.ByteCount && payload[0] == Kind;

    public static Subtotal Of(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        return Read(ref reader);
    }

    public static DotSet ClockOf(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        Read(ref reader);
        return DotSet.Read(ref reader);
    }

    public static bool IsValid(ReadOnlySpan<byte> payload)
    {
        if (!Is(payload)) return false;
        var reader = new WireReader(payload);
        Read(ref reader);
        DotSet.Read(ref reader);
        return reader.AtEnd;
    }

    public bool IsNewerThan(in Subtotal other) => (UpTo, Folds, Sum).CompareTo((other.UpTo, other.Folds, other.Sum)) > 0;

    public void Write(WireWriter writer, DotSet clock)
    {
        writer.WriteByte(Kind);
        WriteId.CopyTo(writer.GetSpan(WriteId.ByteCount), UpTo);
        writer.Advance(WriteId.ByteCount);
        writer.WriteVarint((ulong)Folds);
        writer.WriteSigned(Sum);
        clock.Write(writer);
    }

    private static Subtotal Read(ref WireReader reader)
    {
        reader.ReadByte();
        var upTo = WriteId.NumberOf(reader.ReadBytes(WriteId.ByteCount));
        return new Subtotal(upTo, reader.ReadLong(), reader.ReadSigned());
    }
}
