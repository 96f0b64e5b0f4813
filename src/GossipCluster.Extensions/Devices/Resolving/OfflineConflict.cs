namespace GossipCluster.Extensions;

/// <summary>One document of a refused change. Each version is an object of its own.</summary>
/// <typeparam name="T">The class of the document.</typeparam>
public sealed class OfflineConflict<T>
    where T : class
{
    private readonly T? _merged;

    internal OfflineConflict(string key, T? start, T mine, T present, T? merged)
    {
        Key = key;
        Start = start;
        Mine = mine;
        Present = present;
        _merged = merged;
    }

    /// <summary>The key of the document.</summary>
    public string Key { get; }

    /// <summary>The document as the device showed it before the change. Null if the device had none.</summary>
    public T? Start { get; }

    /// <summary><see cref="Start"/> with the change. As a result, it undoes all that others have changed meanwhile.</summary>
    public T Mine { get; }

    /// <summary>The document as it is now. As a result, it drops the change of this document.</summary>
    public T Present { get; }

    /// <summary>False if a step has no place in <see cref="Present"/>, a condition has failed, or a migration lies between.</summary>
    public bool CanMerge => _merged is not null;

    /// <summary><see cref="Present"/> with the change. Where both have assigned a member, it has the device's value.</summary>
    /// <exception cref="InvalidOperationException"><see cref="CanMerge"/> is false.</exception>
    public T Merged => _merged ?? throw new InvalidOperationException(
        $"The change does not fit '{Key}', so a merge would lose some of its work. Check CanMerge, and start from Present.");
}
