namespace GossipCluster.Core.Data.Items;

/// <summary>How the items of a data type are nested, packed and split. The defaults suit a small value with a key of its own.</summary>
public sealed record ItemShape
{
    /// <summary>True if a map can have a field of this type.</summary>
    internal bool CanBeField { get; init; }

    /// <summary>How many fields can be inside each other in a key of this type.</summary>
    public int DepthMax { get; init; } = OperationLimits.DepthMax;

    /// <summary>The bytes that follow <see cref="ItemPath.Element"/> in a path; null if they can have any length.</summary>
    public int? ElementBytes { get; init; }

    /// <summary>True if one write usually adds many items. A key of medium size is then kept as a <see cref="PackedLeaf"/>.</summary>
    public bool IsPacked { get; init; }

    /// <summary>True if <see cref="KeyPieces"/> may split a value between its elements or fields.</summary>
    public bool HasParts { get; init; }

    /// <summary>True if a part of a key makes no sense alone. Such a key is read whole, and a full node drops it only whole.</summary>
    public bool PartsNeedEachOther { get; init; }
}
