using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>A score with its timestamp, or the share of an older version, which has none.</summary>
internal readonly record struct ScorePart(double Number, long? Timestamp, UInt128 Id = default)
{
    /// <summary>Reads an item of a member that is no <see cref="Share"/>.</summary>
    public static ScorePart Of(in ItemView item)
    {
        var content = WriteId.Skip(item.Payload);
        return new ScorePart(
            BinaryPrimitives.ReadDoubleLittleEndian(content[1..]),
            content[0] == 1 ? BinaryPrimitives.ReadInt64LittleEndian(content[9..]) : null,
            item.Payload[0] == 0 ? WriteId.NumberOf(item.Payload[1..]) : 0);
    }

    public byte[] ToBytes()
    {
        var writer = new WireWriter(17);
        writer.WriteByte(Timestamp is null ? (byte)2 : (byte)1);
        Forms.Real.Write(writer, Number);
        if (Timestamp is { } timestamp) writer.WriteUInt64(unchecked((ulong)timestamp));
        return writer.ToArray();
    }
}

/// <summary>Computes the score of one member from its items: the last score that was set, plus all shares.</summary>
public sealed class Score
{
    private readonly List<ScorePart> _parts = [];
    private ChainedShares _shares;

    /// <inheritdoc cref="ChainedShares.Counting"/>
    internal List<Share>? Shares => _shares.Counting;

    /// <summary>Infinity minus infinity is 0.</summary>
    internal double Sum
    {
        get
        {
            var sum = _parts is [var only] && Shares is null ? only.Number : ScoreSum.Of(Terms());
            return sum is double.NaN or 0 ? 0 : sum;
        }
    }

    internal static Tally TallyOf(long position, (double High, double Low) sum) =>
        new(position, BitConverter.DoubleToInt64Bits(sum.High), BitConverter.DoubleToInt64Bits(sum.Low));

    /// <summary>The numbers whose sum is a tally.</summary>
    internal static List<double> TermsOf(in Tally tally) => tally.Low == 0
        ? [BitConverter.Int64BitsToDouble(tally.High)]
        : [BitConverter.Int64BitsToDouble(tally.High), BitConverter.Int64BitsToDouble(tally.Low)];

    /// <summary>The numbers that take what was reset out of a share.</summary>
    internal static IEnumerable<double> TermsOfBase(in Share share) =>
        share.Base.High == 0 ? [] : TermsOf(share.Base).Select(term => -term);

    /// <summary>True if the total was infinite when it was reset. No later increment has changed it, so nothing is left.</summary>
    internal static bool IsSpent(in Share share) => !double.IsFinite(BitConverter.Int64BitsToDouble(share.Base.High));

    /// <summary>The numbers whose sum is what counts of a share.</summary>
    internal static IEnumerable<double> TermsOf(Share share) => IsSpent(share) ? [] : TermsOf(share.Total).Concat(TermsOfBase(share));

    /// <summary>Adds an item that no note hides.</summary>
    public void Add(in ItemView item, KeyNotes? notes)
    {
        if (Share.Is(item.Payload)) _shares.Add(item, notes);
        else _parts.Add(ScorePart.Of(item));
    }

    internal void Clear()
    {
        _parts.Clear();
        _shares = default;
    }

    /// <summary>The last score, which is 0 if there is none, and the numbers of all shares.</summary>
    /// <param name="without">A chain to leave out.</param>
    public List<double> Terms(Chain? without = null)
    {
        var scores = _parts.Where(part => part.Timestamp is not null && !IsRepetition(part));
        var last = scores.DefaultIfEmpty().MaxBy(part => (part.Timestamp, part.Number));
        List<double> terms = [last.Number, .. _parts.Where(part => part.Timestamp is null).Select(part => part.Number)];
        if (Shares is { } shares) terms.AddRange(shares.Where(share => share.Chain != without).SelectMany(TermsOf));
        return terms;
    }

    private bool IsRepetition(ScorePart part) =>
        part.Id != 0 && _parts.Exists(first => first.Id == part.Id && first.Timestamp < part.Timestamp);
}
