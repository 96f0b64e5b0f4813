namespace GossipCluster.Client;

/// <summary>Somebody else has changed what a form changes too. Nothing was written. Each version is an object of its own.</summary>
/// <remarks>To resolve it, save again with <see cref="Present"/> as the loaded object.</remarks>
/// <typeparam name="T">The class of the document.</typeparam>
public sealed class SaveConflictException<T> : Exception
    where T : class
{
    internal SaveConflictException(string message, T start, T mine, T present, T merged)
        : base(message)
    {
        Start = start;
        Mine = mine;
        Present = present;
        Merged = merged;
    }

    /// <summary>The document that the form has shown.</summary>
    public T Start { get; }

    /// <summary><see cref="Start"/> with the changes of the form.</summary>
    public T Mine { get; }

    /// <summary>The document as it is now.</summary>
    public T Present { get; }

    /// <summary><see cref="Present"/> with the changes of the form, apart from those in objects that are gone.</summary>
    public T Merged { get; }
}
