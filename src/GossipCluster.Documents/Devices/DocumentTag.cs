using System.Buffers.Binary;
using System.Security.Cryptography;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Devices;

/// <summary>What a <see cref="TagIndex"/> knows about one document.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Tag">A hash of its name, text and identity. It does not depend on dots, which id compactions rename.</param>
/// <param name="TextBytes">The length of its text.</param>
/// <param name="ValidUntil">When the document or a part of it expires, in milliseconds since 1970 UTC.</param>
internal sealed record DocumentTag(Key Key, ulong Tag, int TextBytes, long ValidUntil)
{
    // No name has this byte.
    private const byte Separator = 0xFF;

    public ulong NameHash { get; } = NameRange.HashOf(Key.NameBytes);

    /// <summary>0 in a view without identities.</summary>
    public uint Identity { get; private init; }

    /// <summary>Null if the view has no document with this key at this time.</summary>
    public static async Sliced<DocumentTag?> Of(BucketView view, Key key, ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        var identity = view.HasIdentities ? DocumentIdentity.Of(tree, table, now) : null;
        var (text, validUntil) = await Read(tree, table, now, slicer);
        if (!view.Contains(key, text)) return null;

        return new DocumentTag(key, await TagOf(key, text, identity, slicer), text.Length, validUntil) { Identity = identity ?? 0 };
    }

    /// <summary>The text is empty if the items are no document at this time.</summary>
    public static async Sliced<(ReadOnlyMemory<byte> Text, long ValidUntil)> Read(
        ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        if (tree.IsEmpty) return default;

        var walk = new ValueWalk(tree, table, KeyNotes.Of(tree, table, now));
        await walk.Run(slicer);
        return ValueReader.ValueOf(walk.Value) is DocumentValue document ? (document.Json, walk.ValidUntil) : default;
    }

    private static async Sliced<ulong> TagOf(Key key, ReadOnlyMemory<byte> text, uint? identity, Slicer slicer)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(key.NameBytes);
        hash.AppendData([Separator]);
        while (text.Length > slicer.SliceBytes)
        {
            hash.AppendData(text.Span[..slicer.SliceBytes]);
            text = text[slicer.SliceBytes..];
            await slicer.Visit(slicer.SliceBytes);
        }

        hash.AppendData(text.Span);
        if (identity is { } known) AppendIdentity(hash, known);
        return BinaryPrimitives.ReadUInt64BigEndian(hash.GetHashAndReset());
    }

    private static void AppendIdentity(IncrementalHash hash, uint identity)
    {
        Span<byte> end = [Separator, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32BigEndian(end[1..], identity);
        hash.AppendData(end);
    }
}
