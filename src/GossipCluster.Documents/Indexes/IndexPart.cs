using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>One member of an index or of an order.</summary>
/// <remarks>Its <i>field</i> in an entry is the kept part of a value and a 0. A descending part inverts all these bits.</remarks>
internal sealed record IndexPart(Operand Operand, bool IsDescending = false)
{
    private byte End => IsDescending ? byte.MaxValue : (byte)0;

    public static List<IndexPart> ReadAll(PartReader reader) =>
        reader.ReadParts(IndexShape.PartsMax, (operand, isDescending) => new IndexPart(operand, isDescending));

    public byte[] FieldOf(ReadOnlySpan<byte> value) => Directed([.. IndexValue.Kept(value), 0]);

    /// <summary>The length of the field with which some bytes begin.</summary>
    public int LengthIn(ReadOnlySpan<byte> fields) => fields.IndexOf(End) + 1;

    /// <summary>The value of the field with which some bytes begin.</summary>
    public ReadOnlySpan<byte> ValueIn(ReadOnlySpan<byte> fields)
    {
        var stored = fields[..fields.IndexOf(End)];
        return IsDescending ? Directed(stored.ToArray()) : stored;
    }

    /// <summary>The bounds of the entries whose field has a value in a range of <see cref="ValueSet.Kept"/>.</summary>
    public (byte[] Low, byte[] High) BoundsOf(byte[] low, byte[] high) => IsDescending ? (After(high), After(low)) : (low, high);

    public override string ToString() => IsDescending ? $"desc({Operand})" : Operand.ToString();

    /// <summary>The least bytes after the inverted fields of all values from a bound on.</summary>
    private byte[] After(byte[] bound)
    {
        var inverted = Directed([.. bound]);
        inverted[^1]++;
        return inverted;
    }

    private byte[] Directed(byte[] bytes)
    {
        for (var i = 0; IsDescending && i < bytes.Length; i++) bytes[i] = (byte)~bytes[i];
        return bytes;
    }
}
