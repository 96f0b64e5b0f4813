namespace GossipCluster.Core.Causality;

/// <summary>The unique name of one item or one event. A dot is assigned once and never reused.</summary>
/// <param name="Replica">The replica id that assigned the dot.</param>
/// <param name="Counter">1 for the first dot that this replica id assigned in this partition, then counting up without gaps.</param>
public readonly record struct Dot(ReplicaId Replica, long Counter) : IComparable<Dot>
{
    /// <inheritdoc/>
    public int CompareTo(Dot other)
    {
        var byReplica = Replica.CompareTo(other.Replica);
        return byReplica != 0 ? byReplica : Counter.CompareTo(other.Counter);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Replica}:{Counter}";

    /// <summary>Orders by replica id, then counter.</summary>
    public static bool operator <(Dot left, Dot right) => left.CompareTo(right) < 0;

    /// <summary>Orders by replica id, then counter.</summary>
    public static bool operator >(Dot left, Dot right) => left.CompareTo(right) > 0;

    /// <summary>Orders by replica id, then counter.</summary>
    public static bool operator <=(Dot left, Dot right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by replica id, then counter.</summary>
    public static bool operator >=(Dot left, Dot right) => left.CompareTo(right) >= 0;
}

/// <summary>Consecutive counters of one replica id, both ends included.</summary>
/// <param name="First">At least 1.</param>
/// <param name="Last">At least <paramref name="First"/>.</param>
public readonly record struct CounterRange(long First, long Last);

/// <summary>Consecutive dots of one replica id, both ends included.</summary>
/// <param name="Replica">The replica id that assigned the dots.</param>
/// <param name="First">At least 1.</param>
/// <param name="Last">At least <paramref name="First"/>.</param>
public readonly record struct DotRange(ReplicaId Replica, long First, long Last)
{
    /// <summary>The number of dots, at least 1.</summary>
    public long Count => Last - First + 1;
}
