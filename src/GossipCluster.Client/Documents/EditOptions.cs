namespace GossipCluster.Client;

/// <summary>The behavior of an edit if another client changes the document between its read and its write.</summary>
public enum EditMode
{
    /// <summary>
    /// The edit runs again if something that it replaces has changed meanwhile. A change of a collection other than an append, and an
    /// object in place of null, need a majority of the key's primaries. So two clients never take the same element.
    /// </summary>
    Merge,

    /// <summary>Checks nothing, and needs no majority. Members and elements merge, and the later change of a member wins.</summary>
    LaterWins,

    /// <summary>Needs a majority, and runs again if anything in the document has changed meanwhile.</summary>
    IfUnchanged,

    /// <summary>Like <see cref="Merge"/>, without a majority. Both sides of a split can edit a list, and take the same element.</summary>
    Available,
}

/// <summary>Options of an edit of a document.</summary>
public sealed record EditOptions
{
    internal static readonly EditOptions None = new();

    private readonly EditMode? _mode;

    /// <inheritdoc cref="EditMode"/>
    /// <value>Default: that of <see cref="DocumentType.With(EditMode)"/> or the client, or else <see cref="EditMode.Merge"/>.</value>
    public EditMode Mode
    {
        get => _mode ?? EditMode.Merge;
        init => _mode = value;
    }

    /// <summary>How often the edit runs at most. Then it throws with <see cref="GossipClusterException.IsConditionFailed"/>.</summary>
    /// <remarks>Runs after a failed check that needs no majority do not count.</remarks>
    /// <value>1 or more. Default: 50. One edit wins each round, so that is enough for 50 concurrent edits.</value>
    public int AttemptsMax { get; init; } = 50;

    /// <summary>The options of the read.</summary>
    public ReadOptions Read { get; init; } = ReadOptions.None;

    /// <summary>The options of the write, such as a time to live. If a condition of your own fails, the edit throws.</summary>
    public WriteOptions Write { get; init; } = WriteOptions.None;

    internal EditOptions WithDefault(EditMode? mode) => _mode is null && mode is { } given ? this with { Mode = given } : this;
}
