using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;

namespace GossipCluster.Core.Data.Items;

/// <summary>Limits of operations and of what they create. Beyond them, an operation fails with <see cref="OperationProblem.TooLarge"/> or
/// <see cref="OperationProblem.TooDeep"/>. The constants are part of the stored form and must be the same on every node. The properties are settings.</summary>
public sealed record OperationLimits
{
    /// <summary>The deepest nesting of maps: more levels than any schema needs, and few enough for the stack.</summary>
    public const int DepthMax = 32;

    /// <summary>The longest name of a map's field, in bytes of UTF-8. A name may be empty.</summary>
    public const int FieldNameBytesMax = 1024;

    /// <summary>The longest element of a set or HLL, in bytes.</summary>
    public const int ElementBytesMax = 65_536;

    /// <summary>The longest path of an item: the deepest field plus the longest element, and a note that it was removed.</summary>
    public const int PathBytesMax = (DepthMax * (FieldNameBytesMax + 4)) + ElementBytesMax + 3;

    /// <summary>The defaults.</summary>
    public static readonly OperationLimits Default = new();

    /// <summary>The longest value of a register.</summary>
    /// <value>Bytes. Default: 4 MiB, four times the largest recommended value.</value>
    public int RegisterBytesMax { get; init; } = 4 << 20;

    /// <summary>The most elements and fields in one operation.</summary>
    /// <value>Default: 100,000, enough for a large set in one request.</value>
    public int OperationItemsMax { get; init; } = 100_000;

    /// <summary>The most bytes of elements, names and values in one operation.</summary>
    /// <value>Bytes. Default: 8 MiB. This keeps a single operation small compared with a batch.</value>
    public int OperationBytesMax { get; init; } = 8 << 20;

    /// <summary>The most bytes that the live items of a key may take in packed form. An operation that adds to a larger key is refused; removes are allowed.</summary>
    /// <value>Bytes. Default: 64 MiB. A read returns the whole value.</value>
    public int KeyBytesMax { get; init; } = 64 << 20;

    /// <summary>The same for keys whose clients read and write only parts: see <see cref="Catalog.MayBeHuge"/>.</summary>
    /// <value>Bytes. Default: 1 GiB, a million jobs of 1,000 bytes. It must stay below 2 GiB, because sizes have 32 bits.</value>
    public int HugeKeyBytesMax { get; init; } = 1 << 30;

    /// <summary>The largest key that is sent or read in one piece: a full key and one more operation.</summary>
    public long WholeKeyBytesMax => (long)KeyBytesMax + OperationBytesMax;

    /// <summary>The most unsettled ids of increments that one counter keeps. Further increments count, but without their ids.</summary>
    /// <value>Default: 250,000, about 6 MB: seven hours of ten increments a second.</value>
    public int IncrementIdsMax { get; init; } = 250_000;

    /// <summary>True for the result of <see cref="ForReplacement"/>.</summary>
    public bool IsForReplacement { get; private init; }

    /// <summary>The limits of an <see cref="Operation.Replace"/>, which carries a whole value: a full key and one operation.</summary>
    /// <remarks>Only bytes are limited. Its delta has the same limit, because it must fit into one message between nodes.</remarks>
    public OperationLimits ForReplacement() =>
        this with { OperationItemsMax = int.MaxValue, OperationBytesMax = KeyBytesMax + OperationBytesMax, IsForReplacement = true };

    /// <summary>True if a key is beyond <see cref="WholeKeyBytesMax"/>.</summary>
    internal bool IsHuge(ItemTree tree) => tree.ByteCount > WholeKeyBytesMax && tree.Type == DataType.Map;

    /// <summary>The size beyond which a key takes only removes.</summary>
    internal int BytesMaxOf(Key key, DataType type) => Catalog.MayBeHuge(key, type) ? HugeKeyBytesMax : KeyBytesMax;
}
