using System.Diagnostics.CodeAnalysis;
using System.Text;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The full name of a datum: bucket type, bucket and key, as one sequence of bytes.</summary>
/// <remarks>
/// Flat form: varint length and bytes of the bucket type, the same for the bucket, then the key. The flat form is used on the wire, on disk, in
/// tables, and as input of the hash that decides the partition. Keys are compared by content.
/// <para>In an atomic bucket, the byte FF comes before the key. No text has that byte, so no other key can be mistaken for one.</para>
/// </remarks>
[SuppressMessage("Design", "MA0094", Justification = "The order of the flat form means nothing to users, so keys get no operators.")]
public readonly struct Key : IEquatable<Key>
{
    /// <summary>The longest bucket type, in bytes of UTF-8. The shortest has 1.</summary>
    public const int TypeBytesMax = 128;

    /// <summary>The longest bucket, in bytes of UTF-8. The shortest has 1.</summary>
    public const int BucketBytesMax = 1024;

    /// <summary>The longest key within its bucket, in bytes of UTF-8. The shortest has 1.</summary>
    public const int NameBytesMax = 1024;

    /// <summary>The longest flat form, in bytes.</summary>
    public const int FlatBytesMax = TypeBytesMax + BucketBytesMax + NameBytesMax + 5;

    /// <summary>The key as a field of a message.</summary>
    public static readonly Form<Key> Form = new(
        (ref reader) =>
        {
            if (!TryOfFlat(reader.ReadPrefixed(FlatBytesMax), out var key)) reader.Fail("the flat form of a key");
            return key;
        },
        (writer, key) => writer.WritePrefixed(key.Flat));

    private const byte AtomicMark = 0xFF;

    private readonly byte[]? _flat;

    private Key(byte[] flat) => (_flat, Hash) = (flat, HashOf(flat));

    /// <summary>The flat form.</summary>
    public ReadOnlySpan<byte> Flat => _flat;

    /// <summary>The bucket type.</summary>
    public string Type => Part(0);

    /// <summary>The bucket.</summary>
    public string Bucket => Part(1);

    /// <summary>The key within its bucket.</summary>
    public string Name => Encoding.UTF8.GetString(NameBytes);

    /// <summary>A stable 64-bit hash of the flat form, the same on every node and in every version.</summary>
    /// <remarks>It is stored beside the bytes, so that a table finds a key without reading them.</remarks>
    public ulong Hash { get; }

    /// <summary>True for a key of an atomic bucket. Only decisions change it (docs/design.md#transactions).</summary>
    public bool IsAtomic => AfterBucket is [AtomicMark, ..];

    /// <summary>The hash that decides the partition. All keys of an atomic bucket have the same.</summary>
    public ulong PlacementHash => AfterBucket is [AtomicMark, ..] rest ? HashOf(Flat[..^rest.Length]) : Hash;

    /// <summary>True for what the store keeps in an atomic bucket for itself. Clients never see such a key.</summary>
    public bool IsHidden => IsHiddenName(AfterBucket);

    /// <summary>The key from <see cref="OfAtomicBucket"/>; null for a hidden key, and outside atomic buckets.</summary>
    public Key? AtomicBucket => IsAtomic && !IsHidden ? HiddenSibling([]) : null;

    /// <summary>The key within its bucket, in UTF-8.</summary>
    public ReadOnlySpan<byte> NameBytes => AfterBucket.TrimStart(AtomicMark);

    /// <summary>The part of the flat form that all keys of the bucket share.</summary>
    public ReadOnlySpan<byte> BucketPrefix => Flat[..^AfterBucket.Length];

    /// <summary>The part of the flat form that all keys of the bucket type share.</summary>
    internal ReadOnlySpan<byte> TypePrefix
    {
        get
        {
            var reader = new WireReader(_flat);
            reader.ReadPrefixed();
            return Flat[..reader.Position];
        }
    }

    private ReadOnlySpan<byte> AfterBucket
    {
        get
        {
            var reader = new WireReader(_flat);
            reader.ReadPrefixed();
            reader.ReadPrefixed();
            return Flat[reader.Position..];
        }
    }

    /// <summary>The key of requests that concern a whole atomic bucket. It never has a value.</summary>
    public static Key OfAtomicBucket(string type, string bucket) => Of(type, bucket, "-").HiddenSibling([]);

    /// <summary>The key with the same three names in an atomic bucket.</summary>
    public Key ToAtomic() => AtomicSibling(NameBytes);

    /// <summary>Another key of the same atomic bucket. The name is UTF-8, with 1 to <see cref="NameBytesMax"/> bytes.</summary>
    public Key AtomicSibling(ReadOnlySpan<byte> name) => new([.. BucketPrefix, AtomicMark, .. name]);

    /// <summary>A key of the same atomic bucket that <see cref="IsHidden"/>.</summary>
    public Key HiddenSibling(ReadOnlySpan<byte> name) => new([.. BucketPrefix, AtomicMark, AtomicMark, .. name]);

    /// <summary>Creates a key from parts that are known to be valid.</summary>
    public static Key Of(string type, string bucket, string name) =>
        TryCreate(type, bucket, name, out var key, out var error) ? key : throw new ArgumentException(error, nameof(name));

    /// <summary>Creates a key from parts that may not be valid. On failure, says which part is wrong.</summary>
    public static bool TryCreate(string type, string bucket, string name, out Key key, [NotNullWhen(false)] out string? error)
    {
        key = default;
        error = Complaint("bucket type", type, TypeBytesMax) ?? Complaint("bucket", bucket, BucketBytesMax) ?? Complaint("key", name, NameBytesMax);
        if (error is not null) return false;
        var flat = new byte[PrefixedBytes(type) + PrefixedBytes(bucket) + Encoding.UTF8.GetByteCount(name)];
        Encoding.UTF8.GetBytes(name, WritePrefixed(WritePrefixed(flat, type), bucket));
        key = new Key(flat);
        return true;
    }

    /// <summary>Creates a key from flat bytes that may not be valid. Copies the bytes.</summary>
    public static bool TryOfFlat(ReadOnlySpan<byte> flat, out Key key)
    {
        var isFlat = IsFlat(flat);
        key = isFlat ? OfFlat(flat) : default;
        return isFlat;
    }

    /// <summary>Creates a key from a flat form that was checked before, such as that of a parsed delta. Copies the bytes.</summary>
    public static Key OfFlat(ReadOnlySpan<byte> flat) => new(flat.ToArray());

    /// <summary>Like <see cref="OfFlat"/>, from two parts of the flat form.</summary>
    public static Key OfParts(ReadOnlySpan<byte> start, ReadOnlySpan<byte> rest) => new([.. start, .. rest]);

    /// <summary><see cref="IsHidden"/>, for the part of a flat form that follows the bucket.</summary>
    public static bool IsHiddenName(ReadOnlySpan<byte> afterBucket) => afterBucket is [AtomicMark, AtomicMark, ..];

    /// <summary>Returns true if the bytes are the flat form of a key.</summary>
    internal static bool IsFlat(ReadOnlySpan<byte> flat)
    {
        var reader = new WireReader(flat);
        return reader.ReadPrefixed(TypeBytesMax).Length > 0 && reader.ReadPrefixed(BucketBytesMax).Length > 0 && !reader.Failed
            && reader.Remaining > 0 && reader.Remaining <= NameBytesMax + (flat[reader.Position] == AtomicMark ? 1 : 0);
    }

    /// <inheritdoc/>
    public bool Equals(Key other) => Hash == other.Hash && (_flat == other._flat || Flat.SequenceEqual(other.Flat));

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Key other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Hash;

    /// <inheritdoc/>
    public override string ToString() => _flat is null ? "(no key)" : $"{Type}/{Bucket}/{Name}";

    /// <summary>True if both keys name the same datum.</summary>
    public static bool operator ==(Key left, Key right) => left.Equals(right);

    /// <summary>True if the keys name different data.</summary>
    public static bool operator !=(Key left, Key right) => !left.Equals(right);

    /// <summary>Compares the flat forms byte by byte.</summary>
    public int CompareTo(Key other) => Flat.SequenceCompareTo(other.Flat);

    /// <summary>The name of the bucket type in UTF-8, without an allocation.</summary>
    public ReadOnlySpan<byte> TypeBytes => new WireReader(_flat).ReadPrefixed();

    /// <summary>The hash of the key that has this flat form.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> flat) => Core.Cluster.Placement.KeyHash.Of(flat);

    private static string? Complaint(string what, string text, int bytesMax)
    {
        var bytes = Encoding.UTF8.GetByteCount(text);
        return bytes == 0 ? $"The {what} is empty. It needs at least one byte."
            : bytes > bytesMax ? $"The {what} has {bytes} bytes; at most {bytesMax} are allowed."
            : null;
    }

    private static int PrefixedBytes(string part) => Encoding.UTF8.GetByteCount(part) is var bytes && bytes < 0x80 ? bytes + 1 : bytes + 2;

    /// <summary>Writes a part after its length, which is a varint of one or two bytes. Returns the room that is left.</summary>
    private static Span<byte> WritePrefixed(Span<byte> room, string part)
    {
        var (bytes, at) = (Encoding.UTF8.GetByteCount(part), 0);
        for (; bytes >= 0x80; bytes >>= 7) room[at++] = (byte)(bytes | 0x80);
        room[at++] = (byte)bytes;
        return room[(at + Encoding.UTF8.GetBytes(part, room[at..]))..];
    }

    private string Part(int index)
    {
        var reader = new WireReader(_flat);
        var part = reader.ReadPrefixed();
        if (index > 0) part = reader.ReadPrefixed();
        return Encoding.UTF8.GetString(part);
    }

    /// <summary>Compares keys by content. Also supports lookups with flat bytes, without creating a key.</summary>
    internal sealed class Comparer : IEqualityComparer<Key>, IAlternateEqualityComparer<ReadOnlySpan<byte>, Key>
    {
        public static readonly Comparer Instance = new();

        public bool Equals(Key x, Key y) => x.Equals(y);

        public int GetHashCode(Key obj) => obj.GetHashCode();

        public bool Equals(ReadOnlySpan<byte> alternate, Key other) => alternate.SequenceEqual(other.Flat);

        public int GetHashCode(ReadOnlySpan<byte> alternate) => (int)HashOf(alternate);

        public Key Create(ReadOnlySpan<byte> alternate) => OfFlat(alternate);
    }
}
