namespace GossipCluster.Core.Data.Types;

/// <summary>How the writes of a data type are coordinated. The defaults suit a type whose writes need not see each other.</summary>
public sealed record WritePolicy
{
    /// <summary>True if a write waits until its replica has the changes of a majority and of the client's context.</summary>
    public bool WritesAfterBarrier { get; init; }

    /// <summary>True if clients read long values between small writes. A read then waits briefly for a write that is on its way.</summary>
    public bool ReadsAwaitWrites { get; init; }

    /// <summary>True if a remove with a context can run on a replica that lacks a part of the key.</summary>
    public bool RemovesByContext { get; init; } = true;

    /// <summary>True if peers may get a write before it is durable on its coordinator (see <c>EarlyCopies</c>).</summary>
    internal bool AllowsEarlyCopies { get; init; } = true;

    /// <summary>True if a key can have an <see cref="IdRun"/>.</summary>
    public bool HasIncrements { get; init; }

    /// <summary>True if the value is a sum of its items. Without the notes about its removes, it would be wrong.</summary>
    internal bool IsSum { get; init; }

    /// <summary>True for a type whose writers must agree on who the primaries are, so that it needs a census after each new ring.</summary>
    internal bool NeedsCensus { get; init; }
}
