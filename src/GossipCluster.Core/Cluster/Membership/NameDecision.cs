namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a process does about the name of its node.</summary>
public enum NameStep
{
    /// <summary>No other process uses the name: this process uses it and publishes its address.</summary>
    Take,

    /// <summary>Another process has used the name: this process asks it whether it still runs.</summary>
    Ask,

    /// <summary>Another process uses the name: this process exits.</summary>
    Yield,
}

/// <summary>Decides which of several processes with the same node name is the node.</summary>
/// <remarks>
/// Metadata holds the address of the last process that took the name. A process that starts may take the name from a process that does not answer:
/// that is how a node that hangs is replaced. A process that lost the name takes it back only if nothing listens at the other address: the other
/// process is in service under the name, and a missing answer can just be late.
/// <para>
/// A second process looks like a node that has moved. Members cannot tell the two apart quickly, because a killed process counts as
/// reachable for 2 s, so a start can take that much longer. Preferring the older process would let a machine that hung push out its
/// replacement. A process that takes the name raises the epoch of the node's entry by 1,000, so that late updates from the old process
/// lose. If two processes still get one name, the order of metadata entries picks one.
/// </para>
/// <para>
/// While a node reaches one process under a name, it accepts nothing from another one. That keeps out a clone of a disk that took the name
/// in isolation. Some cases need an operator (docs/operate/operating.md#two-processes-with-one-name).
/// </para>
/// </remarks>
public static class NameDecision
{
    /// <summary>Returns the next step.</summary>
    /// <param name="ownAddress">The address where this process listens.</param>
    /// <param name="holderAddress">The address of the other process that took the name last; null if metadata has none.</param>
    /// <param name="hasAnswered">The other process has answered under the name since it was asked.</param>
    /// <param name="isRefused">Nothing listens at the other address any more.</param>
    /// <param name="hadName">This process had the name before the other one took it.</param>
    /// <param name="waited">The time since the other process was first asked.</param>
    /// <param name="timeout">After this time, a starting process treats a process that does not answer as gone.</param>
    public static NameStep Next(string ownAddress, string? holderAddress, bool hasAnswered, bool isRefused, bool hadName, TimeSpan waited, TimeSpan timeout)
    {
        // Two processes cannot listen on one address, so the other process is gone.
        if (holderAddress is null || holderAddress == ownAddress) return NameStep.Take;
        if (hasAnswered) return NameStep.Yield;
        return isRefused || (!hadName && waited >= timeout) ? NameStep.Take : NameStep.Ask;
    }
}
