namespace GossipCluster.Extensions;

/// <summary>One document of a refused change. Each version is an object of its own.</summary>
/// <typeparam name="T">The class of the document.</typeparam>
public sealed class OfflineConflict<T>
    where T : class
{
    private readonly T? _merged;
    private readonly string _obstacle;

    internal OfflineConflict(string key, T? start, T mine, T present, T? merged, string obstacle)
    {
        Key = key;
        Start = start;
        Mine = mine;
        Present = present;
        _merged = merged;
        _obstacle = obstacle;
    }

    /// <summary>The key of the document.</summary>
    public string Key { get; }

    /// <summary>The document as the device showed it before the change. Null if the device had none.</summary>
    public T? Start { get; }

    /// <summary><see cref="Start"/> with the change. As a result, it undoes all that others have changed meanwhile.</summary>
    public T Mine { get; }

    /// <summary>The document as it is now. As a result, it drops the change of this document.</summary>
    public T Present { get; }

    /// <summary>False if a step has no place, a guard fails, it would undo a later change, or a migration lies between.</summary>
    public bool CanMerge => _merged is not null;

    /// <summary><see cref="Present"/> with the change. Where both have assigned a member, it has the device's value.</summary>
    /// <exception cref="InvalidOperationException"><see cref="CanMerge"/> is false.</exception>
    public T Merged => _merged ?? throw new InvalidOperationException(
        $"The change of '{Key}' cannot be merged, because {_obstacle}. Check CanMerge, and carry its work from Mine over to Present.");
}
