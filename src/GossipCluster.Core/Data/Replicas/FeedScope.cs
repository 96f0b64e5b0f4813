using System.Diagnostics.CodeAnalysis;
using System.Text;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>What a change feed covers: all keys of one bucket, or one key. Compared by content. The flat form of a bucket is the flat form of its
/// keys without their names. A key is therefore in the bucket exactly if its flat form starts with that of the bucket.</summary>
public sealed class FeedScope : IEquatable<FeedScope>
{
    private readonly byte[] _flat;

    private FeedScope(byte[] flat, bool isKey) => (_flat, IsKey) = (flat, isKey);

    /// <summary>True for the feed of one key, false for that of a bucket.</summary>
    public bool IsKey { get; }

    /// <summary>The flat form of the key, or of the bucket.</summary>
    public ReadOnlySpan<byte> Flat => _flat;

    /// <summary>The key. Only valid if <see cref="IsKey"/> is true.</summary>
    public Key Key => Key.TryOfFlat(_flat, out var key) ? key : throw new InvalidOperationException("The feed covers a bucket, not a key.");

    /// <summary>A hash of the scope, the same on every node.</summary>
    public ulong Hash => KeyHash.Of(_flat) ^ (IsKey ? 0x9E37_79B9_7F4A_7C15 : 0);

    /// <summary>Creates the scope of one key.</summary>
    public static FeedScope Of(Key key) => new(key.Flat.ToArray(), isKey: true);

    /// <summary>Creates the scope of a bucket. On failure, says what is wrong with its name.</summary>
    public static bool TryOfBucket(string type, string bucket, [NotNullWhen(true)] out FeedScope? scope, [NotNullWhen(false)] out string? error)
    {
        scope = null;
        if (!Key.TryCreate(type, bucket, "-", out _, out error)) return false;
        var writer = new WireWriter(128);
        writer.WritePrefixed(Encoding.UTF8.GetBytes(type));
        writer.WritePrefixed(Encoding.UTF8.GetBytes(bucket));
        scope = new FeedScope(writer.ToArray(), isKey: false);
        return true;
    }

    /// <summary>Returns true if the feed reports changes of the key.</summary>
    public bool Covers(Key key) => IsKey ? key.Flat.SequenceEqual(_flat) : key.Flat.StartsWith(_flat) && !key.IsHidden;

    /// <summary>Returns true if the name of the key starts with the prefix. The scope must cover the key.</summary>
    public bool HasPrefix(Key key, ReadOnlySpan<byte> prefix) => IsKey || key.NameBytes.StartsWith(prefix);

    /// <summary>Writes a kind byte, which is 1 for a key, and the flat form.</summary>
    public void Write(WireWriter writer)
    {
        writer.WriteByte(IsKey ? (byte)1 : (byte)0);
        writer.WritePrefixed(_flat);
    }

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    public static FeedScope? Read(ref WireReader reader)
    {
        var kind = reader.ReadByte();
        var flat = reader.ReadPrefixed(Key.FlatBytesMax);

        // The flat form of a bucket is valid if it is a key once a name is appended.
        var isGood = kind switch
        {
            1 => Key.TryOfFlat(flat, out _),
            0 => Key.TryOfFlat([.. flat, (byte)'-'], out _) && !Key.TryOfFlat(flat, out _),
            _ => false,
        };
        if (!isGood) reader.Fail("a key or a bucket");
        return reader.Failed ? null : new FeedScope(flat.ToArray(), kind == 1);
    }

    /// <inheritdoc/>
    public bool Equals(FeedScope? other) => other is not null && other.IsKey == IsKey && other._flat.AsSpan().SequenceEqual(_flat);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as FeedScope);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)Hash;
}
