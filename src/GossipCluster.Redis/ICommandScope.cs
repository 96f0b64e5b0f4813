using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>What a script needs of its request, whether that has one key or a whole bucket.</summary>
internal interface ICommandScope
{
    /// <summary>Null if this node runs no scripts.</summary>
    IScriptEngine? Scripts { get; }

    /// <summary>In milliseconds since 1970 UTC.</summary>
    long Now { get; }

    Slicer Slicer { get; }

    /// <summary>The bytes that commands have replied, rewritten or searched so far.</summary>
    long Work { get; set; }

    /// <summary>By how much the <see cref="Work"/> may exceed its usual limit.</summary>
    long Credit { get; }

    /// <summary>A random number from 0 to <paramref name="count"/> - 1.</summary>
    int Random(int count);
}
