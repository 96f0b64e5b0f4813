using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What a change feed covers: all keys of a bucket type or of a bucket, or one key. Compared by content.</summary>
/// <remarks>A key is in a bucket type or bucket exactly if its flat form starts with the flat form of that scope.</remarks>
public sealed class FeedScope : IEquatable<FeedScope>
{
    private readonly byte[] _flat;
    private readonly Kind _kind;

    private FeedScope(byte[] flat, Kind kind) => (_flat, _kind) = (flat, kind);

    private enum Kind : byte
    {
        Bucket = 0,
        Key = 1,
        Type = 2,
    }

    /// <summary>True for the feed of one key.</summary>
    public bool IsKey => _kind == Kind.Key;

    /// <summary>True for the feed of all buckets of a type.</summary>
    public bool IsType => _kind == Kind.Type;

    /// <summary>The flat form of the key, the bucket or the bucket type.</summary>
    public ReadOnlySpan<byte> Flat => _flat;

    /// <summary>The key. Only valid if <see cref="IsKey"/> is true.</summary>
    public Key Key => Key.TryOfFlat(_flat, out var key) ? key : throw new InvalidOperationException("The feed covers a bucket, not a key.");

    /// <summary>A hash of the scope, the same on every node.</summary>
    public ulong Hash => KeyHash.Of(_flat) ^ (IsKey ? 0x9E37_79B9_7F4A_7C15 : 0);

    /// <summary>Creates the scope of one key.</summary>
    public static FeedScope Of(Key key) => new(key.Flat.ToArray(), Kind.Key);

    /// <summary>Creates the scope of all buckets of a type, whose name is known to be valid.</summary>
    public static FeedScope OfType(string type) => new(Key.Of(type, "-", "-").TypePrefix.ToArray(), Kind.Type);

    /// <summary>Creates the scope of a bucket. On failure, says what is wrong with its name.</summary>
    public static bool TryOfBucket(string type, string bucket, [NotNullWhen(true)] out FeedScope? scope, [NotNullWhen(false)] out string? error)
    {
        scope = null;
        if (!Key.TryCreate(type, bucket, "-", out _, out error)) return false;
        var writer = new WireWriter(128);
        writer.WritePrefixed(Encoding.UTF8.GetBytes(type));
        writer.WritePrefixed(Encoding.UTF8.GetBytes(bucket));
        scope = new FeedScope(writer.ToArray(), Kind.Bucket);
        return true;
    }

    /// <summary>The partitions that can hold keys of the scope. A feed follows no other, because its writes could reset it.</summary>
    public ImmutableArray<int> PartitionsIn(Ring ring, bool isAtomic) => _kind switch
    {
        Kind.Key => [ring.PartitionOf(Key.PlacementHash)],
        Kind.Bucket when isAtomic => [ring.PartitionOf(Key.OfParts(_flat, "-"u8).ToAtomic().PlacementHash)],
        _ => [.. Enumerable.Range(0, ring.PartitionCount)],
    };

    /// <summary>Returns true if the feed reports changes of the key.</summary>
    public bool Covers(Key key) => IsKey ? key.Flat.SequenceEqual(_flat) : key.Flat.StartsWith(_flat) && !key.IsHidden;

    /// <summary>Returns true if the name of the key starts with the prefix. The scope must cover the key.</summary>
    public bool HasPrefix(Key key, ReadOnlySpan<byte> prefix) => IsKey || key.NameBytes.StartsWith(prefix);

    /// <summary>Writes a kind byte and the flat form.</summary>
    public void Write(WireWriter writer)
    {
        writer.WriteByte((byte)_kind);
        writer.WritePrefixed(_flat);
    }

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    public static FeedScope? Read(ref WireReader reader)
    {
        var kind = (Kind)reader.ReadByte();
        var flat = reader.ReadPrefixed(Key.FlatBytesMax);

        // The flat form of a bucket is valid if it is a key once a name is appended.
        var isGood = kind switch
        {
            Kind.Key => Key.TryOfFlat(flat, out _),
            Kind.Bucket => Key.TryOfFlat([.. flat, (byte)'-'], out _) && !Key.TryOfFlat(flat, out _),
            Kind.Type => Key.TryOfFlat([.. flat, 1, .. "--"u8], out var key) && key.TypePrefix.Length == flat.Length,
            _ => false,
        };
        if (!isGood) reader.Fail("a key, a bucket or a bucket type");
        return reader.Failed ? null : new FeedScope(flat.ToArray(), kind);
    }

    /// <inheritdoc/>
    public bool Equals(FeedScope? other) => other is not null && other._kind == _kind && other._flat.AsSpan().SequenceEqual(_flat);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as FeedScope);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Hash;
}
