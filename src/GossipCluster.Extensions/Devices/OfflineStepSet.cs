namespace GossipCluster.Extensions;

/// <summary>The steps that a rule was written for. It never sees others, and others never pass it.</summary>
public enum OfflineStepSet
{
    /// <summary>Paths end at arrays, and amounts are integers. Devices upload a changed array or sum as a set.</summary>
    Basic,

    /// <summary>Also paths into elements, moves, inserts, decimal amounts, whole objects, and the defaults that an edit stores.</summary>
    Extended,
}
