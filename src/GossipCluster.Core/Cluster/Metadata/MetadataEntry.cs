using System.IO.Hashing;
using System.Text;
using System.Text.Unicode;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>One named value of the metadata. An entry is immutable, is replaced as a whole and is never deleted.</summary>
/// <remarks>
/// Of two entries with the same name, the greater one wins: by epoch, then author, then value. That is a total order, so every node ends with the
/// same entry, in whatever order and however often entries arrive. A node that replaces an entry uses the next epoch after the one that it knows.
/// Binary form: varint(length) name, varint epoch, varint(length) author, varint(length) value.
/// </remarks>
public sealed class MetadataEntry : IEquatable<MetadataEntry>
{
    /// <summary>The longest name, in bytes of UTF-8. Leaves room for a prefix, a bucket type and a bucket of 1,024 bytes, at most tripled by escaping.</summary>
    public const int NameBytesMax = 4_096;

    /// <summary>The longest value, in bytes. Metadata is small, and one entry must fit one message.</summary>
    public const int ValueBytesMax = 64 * 1024;

    /// <summary>The greatest epoch. Counting never reaches it, and a hostile epoch cannot cause an overflow.</summary>
    public const long EpochMax = 1L << 62;

    /// <summary>The first byte of <see cref="ToFact"/>.</summary>
    private const byte FactVersion = 1;

    private MetadataEntry(string name, long epoch, NodeName author, ReadOnlyMemory<byte> value)
    {
        (Name, Epoch, Author, Value) = (name, epoch, author, value);
        var writer = new WireWriter(name.Length + value.Length + 32);
        Write(writer);
        Hash = XxHash3.HashToUInt64(writer.Written);
        WrittenLength = writer.Length;
    }

    /// <summary>The name of the entry, see <see cref="MetadataName"/>.</summary>
    public string Name { get; }

    /// <summary>The number of the change of this name, 1 to <see cref="EpochMax"/>.</summary>
    public long Epoch { get; }

    /// <summary>The node that made the change.</summary>
    public NodeName Author { get; }

    /// <summary>The value. Its form depends on the kind of name.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>The XXH3 hash of the binary form, equal on every node.</summary>
    public ulong Hash { get; }

    /// <summary>The size of the binary form, in bytes.</summary>
    public int WrittenLength { get; }

    /// <summary>Creates an entry from parts that are known to be within their limits.</summary>
    /// <exception cref="ArgumentException">A part exceeds its limit. That is a programming error: names that clients send are checked earlier.</exception>
    public static MetadataEntry Of(string name, long epoch, NodeName author, ReadOnlyMemory<byte> value)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (Encoding.UTF8.GetByteCount(name) > NameBytesMax) throw new ArgumentException($"A name can have at most {NameBytesMax} bytes.", nameof(name));
        ArgumentOutOfRangeException.ThrowIfLessThan(epoch, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(epoch, EpochMax);
        if (value.Length > ValueBytesMax) throw new ArgumentException($"A value can have at most {ValueBytesMax} bytes.", nameof(value));
        if (author == default) throw new ArgumentException("An entry needs an author.", nameof(author));
        return new MetadataEntry(name, epoch, author, value);
    }

    /// <summary>Returns true if this entry replaces <paramref name="other"/>, which has the same name or is null.</summary>
    public bool Beats(MetadataEntry? other) => other is null || Order(this, other) > 0;

    /// <summary>The version of the entry. Two nodes compare versions to find out which entries to send.</summary>
    public EntryVersion Version => new(Name, Epoch, Author, Hash);

    /// <summary>Encodes the entry for storage: a version byte, then the entry.</summary>
    public byte[] ToFact()
    {
        var writer = new WireWriter(WrittenLength + 1);
        writer.WriteByte(FactVersion);
        Write(writer);
        return writer.ToArray();
    }

    /// <summary>Reads what <see cref="ToFact"/> wrote.</summary>
    public static bool TryFromFact(ReadOnlySpan<byte> fact, out MetadataEntry? entry, out WireError error)
    {
        var reader = new WireReader(fact);
        if (reader.ReadByte() != FactVersion) reader.Fail("a stored metadata entry of version 1");
        entry = Read(ref reader);
        if (reader.Remaining > 0) reader.Fail("nothing after the entry");
        error = reader.Error;
        if (reader.Failed) entry = null;
        return entry is not null;
    }

    /// <inheritdoc/>
    public bool Equals(MetadataEntry? other) => other is not null && Hash == other.Hash && Name == other.Name && Order(this, other) == 0;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as MetadataEntry);

    /// <inheritdoc/>
    public override int GetHashCode() => Hash.GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => $"{Name} epoch {Epoch} by {Author}, {Value.Length} bytes";

    internal void Write(WireWriter writer)
    {
        WriteText(writer, Name);
        writer.WriteVarint((ulong)Epoch);
        WriteText(writer, Author.Text);
        writer.WritePrefixed(Value.Span);
    }

    /// <summary>Reads an entry; returns null if the reader has failed.</summary>
    internal static MetadataEntry? Read(ref WireReader reader)
    {
        var name = ReadName(ref reader);
        var epoch = ReadEpoch(ref reader);
        var author = ReadNode(ref reader);
        var value = reader.ReadPrefixed(ValueBytesMax);
        return reader.Failed ? null : new MetadataEntry(name, epoch, author, value.ToArray());
    }

    internal static void WriteText(WireWriter writer, string text)
    {
        writer.WriteCount(Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, writer);
    }

    internal static string ReadText(ref WireReader reader, int bytesMax)
    {
        var bytes = reader.ReadPrefixed(bytesMax);
        if (Utf8.IsValid(bytes)) return Encoding.UTF8.GetString(bytes);
        reader.Fail("text in UTF-8");
        return string.Empty;
    }

    internal static string ReadName(ref WireReader reader)
    {
        var name = ReadText(ref reader, NameBytesMax);
        if (name.Length == 0) reader.Fail("the name of an entry");
        return name;
    }

    internal static long ReadEpoch(ref WireReader reader)
    {
        var epoch = reader.ReadLong();
        if (epoch is < 1 or > EpochMax) reader.Fail("an epoch of 1 to 2^62");
        return epoch;
    }

    internal static NodeName ReadNode(ref WireReader reader)
    {
        if (NodeName.TryParse(reader.ReadPrefixed(NodeName.LengthMax), out var node)) return node;
        reader.Fail("the name of a node");
        return default;
    }

    private static int Order(MetadataEntry left, MetadataEntry right)
    {
        var order = left.Epoch.CompareTo(right.Epoch);
        if (order == 0) order = left.Author.CompareTo(right.Author);
        return order != 0 ? order : left.Value.Span.SequenceCompareTo(right.Value.Span);
    }
}

/// <summary>Identifies the content of an entry without its value.</summary>
/// <param name="Name">The name of the entry.</param>
/// <param name="Epoch">The epoch of the entry.</param>
/// <param name="Author">The author of the entry.</param>
/// <param name="Hash">The hash of the entry. It is needed because an author that lost its disk may write the same name and epoch again with another value.</param>
public readonly record struct EntryVersion(string Name, long Epoch, NodeName Author, ulong Hash)
{
    /// <summary>Less than zero if this version is older, greater than zero if it is newer, zero if only the values can decide.</summary>
    public int Against(EntryVersion other)
    {
        var order = Epoch.CompareTo(other.Epoch);
        return order != 0 ? order : Author.CompareTo(other.Author);
    }
}
