namespace GossipCluster.Client;

/// <summary>What an edit does if another client changes the document between its read and its write.</summary>
public enum EditMode
{
    /// <summary>
    /// Changed members and appended elements merge. Any other change of an array, and an object in place of null, need a
    /// majority of the key's primaries. The edit then runs again if that member has changed meanwhile.
    /// </summary>
    Merge,

    /// <summary>Needs no majority. A changed array replaces what others have done to that array meanwhile.</summary>
    LaterWins,

    /// <summary>Needs a majority, and runs again if anything in the document has changed meanwhile.</summary>
    IfUnchanged,
}

/// <summary>Options of an edit of a document.</summary>
public sealed record EditOptions
{
    internal static readonly EditOptions None = new();

    /// <inheritdoc cref="EditMode"/>
    /// <value>Default: <see cref="EditMode.Merge"/>.</value>
    public EditMode Mode { get; init; }

    /// <summary>How often the edit runs at most. Then it throws with <see cref="GossipClusterException.IsConditionFailed"/>.</summary>
    /// <value>1 or more. Default: 50. One edit wins each round, so that is enough for 50 concurrent edits.</value>
    public int AttemptsMax { get; init; } = 50;

    /// <summary>The options of the read.</summary>
    public ReadOptions Read { get; init; } = ReadOptions.None;

    /// <summary>The options of the write, such as a time to live. With a condition of your own, the edit runs only once.</summary>
    public WriteOptions Write { get; init; } = WriteOptions.None;
}
